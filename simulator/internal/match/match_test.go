package match

import (
	"strings"
	"testing"
)

const endpointID = "/subscriptions/1/resourceGroups/g/providers/Microsoft.Network/privateEndpoints/web"

func TestPathMatch(t *testing.T) {
	t.Parallel()
	for want, patterns := range map[bool][]string{
		true: {
			"", "web", "w?b", "privateEndpoints/*", " /PrivateEndpoints/*/ ", "/subscriptions/**", "*/subscriptions/**", endpointID,
			"/providers/Microsoft.Network/privateEndpoints/*", "https://[::1]:8443" + endpointID + "?api-version=2024-05-01",
		},
		false: {"/", "/*", "/*/web", "/providers/**", "/subscriptions/*", "privateEndpoints", "https://localhost"},
	} {
		for _, pattern := range patterns {
			if got := ParsePath(pattern).Match(endpointID); got != want {
				t.Errorf("%q: got %v, want %v", pattern, got, want)
			}
			if mistakes := (Selection{Method: "PUT", Path: pattern}).Mistakes(); want && mistakes != nil {
				t.Errorf("%q matches, but has the mistakes %q", pattern, mistakes)
			}
		}
	}
}

func TestValidationPatternDoesNotMatchARegistration(t *testing.T) {
	t.Parallel()
	const registration = "/v1beta1/clusters/1/tidbNodeGroups/2/privateEndpointConnections"
	if ParsePath("privateEndpointConnections?validateOnly=true").Match(registration) {
		t.Error("the pattern matches a registration")
	}
}

func TestMistakes(t *testing.T) {
	t.Parallel()
	for selection, want := range map[Selection]string{
		{Method: "put, Delete"}:                                           "",
		{Path: "resourceGroups/**", Later: true}:                          "",
		{Path: "deployments/*"}:                                           "",
		{Method: "ANY"}:                                                   "",
		{Path: "networkInterfaces/orders.*"}:                              "",
		{Path: "subnet1"}:                                                 "",
		{Path: "subnets/subnet"}:                                          "",
		{Path: "Microsoft.*/**"}:                                          "",
		{Path: "/adfs/**"}:                                                "",
		{Path: "/adfs/oauth2/v2.0/token"}:                                 "",
		{Path: "/common/oauth2/v2.0/token"}:                               "",
		{Method: "POST", Path: "*:pauseCluster"}:                          "",
		{Method: "PUT,DELTE"}:                                             `"DELTE" is not an HTTP method (did you mean "DELETE"?)`,
		{Method: "GET", Later: true}:                                      "never matches a read",
		{Path: "privateEndpoint/*"}:                                       `did you mean "privateEndpoints/*"`,
		{Path: "/v1beta1"}:                                                `did you mean "/v1beta1/**"`,
		{Path: "/v1beta2/**"}:                                             `did you mean "/v1beta1/**"`,
		{Path: "/subscriptions/*/privateEndpoints/*"}:                     `did you mean "/subscriptions/**/privateEndpoints/*"`,
		{Method: "DELETE", Path: "privateEndpoints"}:                      `did you mean "privateEndpoints/*"`,
		{Operation: "registration", Path: "privateEndpointConnections/*"}: `did you mean "privateEndpointConnections"`,
		{Cloud: "azure", Path: "/v1beta1/**"}:                             "with this cloud",
		{Method: "PUT", Path: "*privateEndpoints*"}:                       `did you mean "privateEndpoints/*"`,
		{Path: "PUT privateEndpoints/*"}:                                  "begins with a method",
		{Path: "/"}:                                                       "matches no simulated route",
		{Path: "privateEndpoints/.*"}:                                     "not a regular expression",
		{Path: "privateEndpoints.*"}:                                      "not a regular expression",
		{Path: "privateEndpoints/{name}"}:                                 "can never match",
		{Path: "privateEndpointConnections?validateOnly=true"}:            "has a query",
	} {
		got := strings.Join(selection.Mistakes(), "; ")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%+v: got %q, want %q", selection, got, want)
		}
	}
}

func FuzzSelection(f *testing.F) {
	f.Add("PUT", "https://host/a/%2f/**?b=c")
	f.Add("*", "*/")
	f.Fuzz(func(t *testing.T, method, pattern string) {
		for _, mistake := range (Selection{Method: method, Path: pattern}).Mistakes() {
			if strings.ContainsAny(mistake, "\r\n") {
				t.Errorf("%q would forge a line in the log", mistake)
			}
		}
	})
}
