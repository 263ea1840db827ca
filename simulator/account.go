package simulator

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/common/secret"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// Secret is a string whose methods String, GoString, Format, MarshalText and LogValue give
// "REDACTED", so that package fmt, log/slog and encoders do not show it. Convert it to a
// string to use it. It is also the type of tidbcloud.Password.
type Secret = secret.Text

// Account is what a program needs to sign in to both clouds.
type Account struct {
	// TenantID, ClientID and ClientSecret are those of an application in Entra ID,
	// which is Owner of the subscription.
	TenantID, ClientID string
	ClientSecret       Secret
	// SubscriptionID is the customer's subscription in Azure.
	SubscriptionID string

	// ProjectID is the organization's default project in TiDB Cloud.
	ProjectID string
	// APIKey is a key of the role Organization Owner.
	APIKey APIKey
}

// APIKey is a key of the TiDB Cloud API. Public is the user name, Private the
// password of HTTP Digest.
type APIKey struct {
	Public  string
	Private Secret
}

// Role is the role of a TiDB Cloud API key. Only an Organization Owner or a Project
// Owner may create and delete private endpoint connections (documented: TiDB Cloud's
// page on Azure private endpoints); the other roles may only read.
type Role string

// The roles of TiDB Cloud. Project Viewer stands for all project roles below
// Project Owner. TiDB Cloud has renamed Organization Member to Organization Viewer
// (documented: its release notes of January 2025). RoleOrganizationMember stands for that role.
const (
	RoleOrganizationOwner  Role = "Organization Owner"
	RoleProjectOwner       Role = "Project Owner"
	RoleOrganizationMember Role = "Organization Member"
	RoleProjectViewer      Role = "Project Viewer"
)

// PossibleRoles returns all roles.
func PossibleRoles() []Role {
	return []Role{RoleOrganizationOwner, RoleProjectOwner, RoleOrganizationMember, RoleProjectViewer}
}

// AzureRole is the role of an application in a subscription.
type AzureRole string

// The roles of Azure that exist from the start, each with the actions that Azure documents
// for it; [Simulator.DefineAzureRole] adds others.
const (
	// AzureRoleOwner may do all that is simulated.
	AzureRoleOwner AzureRole = "Owner"
	// AzureRoleContributor may do the same but for locks.
	AzureRoleContributor AzureRole = "Contributor"
	// AzureRoleReader may only read.
	AzureRoleReader AzureRole = "Reader"
	// AzureRoleNetworkContributor may do everything to what belongs to networks.
	AzureRoleNetworkContributor AzureRole = "Network Contributor"
	// AzureRolePrivateEndpointDeployer is the custom role that Microsoft's page on
	// permissions for Private Link has for private endpoints, where it has no name. It may
	// create an endpoint, but neither delete it nor read its network interface.
	AzureRolePrivateEndpointDeployer AzureRole = "Private Endpoint Deployer"
)

// PossibleAzureRoles returns the roles that exist from the start and cannot be redefined.
// Azure's built-in role "Private DNS Zone Contributor" also exists, but a custom role with that
// name replaces it.
func PossibleAzureRoles() []AzureRole {
	return []AzureRole{AzureRoleOwner, AzureRoleContributor, AzureRoleReader, AzureRoleNetworkContributor, AzureRolePrivateEndpointDeployer}
}

// DefineAzureRole defines a role for AssignRole and AddSubscription, or changes it. It allows
// the actions that match one of actions and none of notActions, such as
// Microsoft.Network/privateEndpoints/delete or Microsoft.Network/*/read: * matches any text,
// and case does not count. What it does not allow is refused with 403 AuthorizationFailed. The
// error is a [*CommandError] if the role is one of [PossibleAzureRoles] or an action is malformed.
func (s *Simulator) DefineAzureRole(role AzureRole, actions, notActions []string) error {
	return s.do("DefineAzureRole", world.DefineRoleArguments{Role: entra.AzureRole(role), Actions: slices.Clone(actions), NotActions: slices.Clone(notActions)})
}

// Account returns the credentials and IDs of the customer that every simulator
// starts with.
func (s *Simulator) Account() Account { return s.account }

// Format writes a fixed text whatever the verb, because a simulator holds secrets.
func (s *Simulator) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "simulator.Simulator") }

// AddAPIKey makes an API key of TiDB Cloud. With projects, a key of a role other than
// Organization Owner is limited to them. It panics if there is no such role: a
// defect of the test.
func (s *Simulator) AddAPIKey(role Role, projectIDs ...string) APIKey {
	key := must[world.KeyPair](s, "AddAPIKey", world.APIKeyArguments{Role: tidbcloud.Role(role), ProjectIDs: slices.Clone(projectIDs)})
	return APIKey{key.Public, Secret(key.Private)}
}

// AddProject adds a project to the organization in TiDB Cloud and returns its ID.
func (s *Simulator) AddProject(name string) string {
	return must[world.ProjectResult](s, "AddProject", world.ProjectArguments{Name: name}).ProjectID
}

// AddSubscription adds an Azure subscription, in which the account's
// application has the given role, or none if role is "", and returns its ID. It
// panics if there is no such role: a defect of the test.
func (s *Simulator) AddSubscription(role AzureRole) string {
	return must[world.SubscriptionResult](s, "AddSubscription", world.RoleArguments{Role: entra.AzureRole(role)}).SubscriptionID
}

// AssignRole gives the account's application a role in a subscription in place of
// its role there, or none if role is "". Applications that were adopted share it.
// The error is a [*CommandError] if there is no such subscription or role.
func (s *Simulator) AssignRole(subscriptionID string, role AzureRole) error {
	return s.do("AssignRole", world.AssignRoleArguments{SubscriptionID: subscriptionID, Role: entra.AzureRole(role)})
}

// Credential returns a credential that signs in as the account's application
// without a request to Entra ID. A program's own azidentity credential works as
// well, because the simulator answers Entra ID's token endpoint. A token is for the
// audience of the first scope, or for Azure Resource Manager if there is no scope;
// Azure Resource Manager refuses tokens for other audiences. Safe for concurrent use.
func (s *Simulator) Credential() azcore.TokenCredential { return credential{s} }

type credential struct{ s *Simulator }

// Format writes a fixed text whatever the verb.
func (credential) Format(f fmt.State, _ rune) {
	_, _ = io.WriteString(f, "simulator.Credential(REDACTED)")
}

// GetToken implements azcore.TokenCredential.
func (c credential) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if err := ctx.Err(); err != nil {
		return azcore.AccessToken{}, err
	}
	audience := "https://management.azure.com"
	if len(options.Scopes) > 0 {
		audience = strings.TrimSuffix(options.Scopes[0], "/.default")
	}
	var token azcore.AccessToken
	c.s.locked(func(now time.Time) {
		value, lifetime, ok := c.s.state.IssueToken(now, c.s.account.ClientID, audience)
		if ok {
			token = azcore.AccessToken{Token: value, ExpiresOn: time.Now().Add(lifetime)}
		}
	})
	if token.Token == "" {
		return token, fmt.Errorf("simulator: no application %s", c.s.account.ClientID)
	}
	return token, nil
}

// Seed returns Options.Seed, or the seed of the saved world. The account's credentials
// derive from it: whoever knows the seed knows them.
func (s *Simulator) Seed() uint64 { return s.seed }
