package coverage

import "strings"

// Saved states replay their requests, so checking a body differently needs a replay rule. The
// following tables keep the simulator's checks at an earlier api-version than that of a module.

// pinnedVersions has the last api-version in which the simulator rejects undescribed fields, by namespace.
var pinnedVersions = map[string]string{"Microsoft.Resources": "2021-04-01", "Microsoft.Storage": "2024-01-01"}

// laterFields are the fields that a type gained after its pinned api-version.
var laterFields = map[string]string{
	"AccountCreateParameters":               "placement zones",
	"AccountPropertiesCreateParameters":     "dualStackEndpointPreference",
	"AccountPropertiesUpdateParameters":     "dualStackEndpointPreference",
	"AccountUpdateParameters":               "placement zones",
	"AzureFilesIdentityBasedAuthentication": "smbOAuthSettings",
	"Deployment":                            "identity",
	"DeploymentProperties":                  "extensionConfigs externalInputDefinitions externalInputs validationLevel",
	"NetworkRuleSet":                        "ipv6Rules",
	"ResourceGroup":                         "systemData",
}

// laterTyped are the fields that accept any value in the pinned api-version.
var laterTyped = map[string]string{"DeploymentProperties": "parameters"}

// pin changes a shape and its parts to what the pinned api-versions describe.
func pin(s *shape, seen map[*shape]bool) {
	if s == nil || seen[s] {
		return
	}
	seen[s] = true
	for name := range strings.FieldsSeq(laterFields[s.name]) {
		delete(s.fields, name)
	}
	for name := range strings.FieldsSeq(laterTyped[s.name]) {
		s.fields[name] = &field{shape: &shape{kind: anything}}
	}
	pin(s.of, seen)
	for _, f := range s.fields {
		pin(f.shape, seen)
	}
}
