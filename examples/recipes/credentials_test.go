package recipes

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// newClient returns a client and a function that replaces its API key.
func newClient(options azcore.ClientOptions) (*endpoint.Client, func(publicKey, privateKey string) error, error) {
	config, err := endpointenv.Load(&endpointenv.LoadOptions{ClientOptions: options})
	if err != nil {
		return nil, nil, err
	}
	client, err := config.NewClient(nil)
	return client, config.TiDBCredential.Update, err
}

func TestRotateAPIKeyDuringConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		sim, account := clouds.Simulator, clouds.Simulator.Account()
		for name, value := range map[string]string{
			"AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential", "AZURE_AUTHORITY_HOST": "", "ARM_ENDPOINT": "",
			"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
			"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
			"TIDBCLOUD_PRIVATE_KEY_FILE": "", "TIDBCLOUD_DEDICATED_ENDPOINT": "",
		} {
			t.Setenv(name, value)
		}
		client, rotate, err := newClient(clouds.ClientOptions)
		if err != nil {
			t.Fatal(err)
		}
		rotated := make(chan error, 1)
		time.AfterFunc(2*time.Minute, func() {
			key := sim.AddAPIKey(simulator.RoleOrganizationOwner)
			rotated <- errors.Join(rotate(key.Public, string(key.Private)), sim.RevokeAPIKey(account.APIKey.Public))
		})
		if _, err := client.Connect(t.Context(), clouds.Spec, nil); errors.Join(err, <-rotated) != nil {
			t.Fatalf("Connect or the rotation failed: %v", err)
		}
		if _, err := clouds.Client.Plan(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrAuthentication) {
			t.Errorf("the old key: got %v, want ErrAuthentication", err)
		}
		if err := rotate("", ""); !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("an empty key: got %v, want ErrInvalidArgument", err)
		}
		if _, err := client.Plan(t.Context(), clouds.Spec, nil); err != nil {
			t.Errorf("the client lost its key: %v", err)
		}
	})
}

func TestOnlyAnUnusedNameChecksTheRoleOfARotatedKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		unused := clouds.Spec
		unused.EndpointID.Name = "unused-name"
		for _, test := range []struct {
			role simulator.Role
			spec endpoint.Spec
			want error
		}{
			{simulator.RoleProjectOwner, unused, nil},
			{simulator.RoleProjectViewer, clouds.Spec, nil},
			{simulator.RoleProjectViewer, unused, endpoint.ErrPermission},
		} {
			key := clouds.Simulator.AddAPIKey(test.role)
			if err := clouds.TiDBCredential.Update(key.Public, string(key.Private)); err != nil {
				t.Fatal(err)
			}
			if _, err := clouds.Client.Plan(t.Context(), test.spec, nil); !errors.Is(err, test.want) {
				t.Errorf("%s, planning %s: got %v, want %v", test.role, test.spec.EndpointID.Name, err, test.want)
			}
		}
		clouds.Simulator.Journal().AssertWrites(t)
	})
}

// secretFile signs in with the client secret that a file contains at that moment.
type secretFile struct {
	tenantID, clientID, path string
	options                  azidentity.ClientSecretCredentialOptions
}

func (s secretFile) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	secret, err := os.ReadFile(s.path)
	if err != nil {
		return azcore.AccessToken{}, err
	}
	credential, err := azidentity.NewClientSecretCredential(s.tenantID, s.clientID, strings.TrimSpace(string(secret)), &s.options)
	if err != nil {
		return azcore.AccessToken{}, err
	}
	return credential.GetToken(ctx, options)
}

func TestRotateClientSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		account := clouds.Simulator.Account()
		credential := secretFile{
			tenantID: account.TenantID, clientID: account.ClientID, path: filepath.Join(t.TempDir(), "secret"),
			options: azidentity.ClientSecretCredentialOptions{ClientOptions: clouds.ClientOptions},
		}
		client, err := endpoint.NewClientWithCredentials(credential, clouds.TiDBCredential, &endpoint.ClientOptions{ClientOptions: clouds.ClientOptions})
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			secret string
			want   endpoint.Code
		}{{"outdated", endpoint.CodeAuthenticationFailed}, {string(account.ClientSecret) + "\n", ""}} {
			if err := os.WriteFile(credential.path, []byte(step.secret), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := client.Connect(t.Context(), clouds.Spec, nil); endpoint.CodeOf(err) != step.want {
				t.Errorf("got %v, want code %q", err, step.want)
			}
		}
	})
}

func TestSeveralSubscriptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		sim := clouds.Simulator
		subnets := []string{
			clouds.Spec.SubnetID.String(),
			sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: sim.AddSubscription(simulator.AzureRoleReader)}),
			sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: sim.AddSubscription(simulator.AzureRoleOwner)}),
		}
		var specs []endpoint.Spec
		for _, subnet := range subnets {
			spec, err := endpoint.ParseSpec(clouds.Spec.NodeGroup.Cluster, subnet, "tidb")
			if err != nil {
				t.Fatal(err)
			}
			specs = append(specs, spec)
		}
		err := connectAll(t.Context(), clouds.Client, specs)
		if n := len(sim.Snapshot().PrivateEndpoints); n != 2 || !errors.Is(err, endpoint.ErrPermission) {
			t.Errorf("got %d endpoints and %v, want 2 and ErrPermission for the read-only subscription", n, err)
		}
	})
}

// tenantClient returns a client that signs in to one tenant. Pass the same tidb client for all tenants.
func tenantClient(tidb *tidbcloud.Client, tenantID, clientID, secret string, options azcore.ClientOptions) (*endpoint.Client, error) {
	credential, err := azidentity.NewClientSecretCredential(tenantID, clientID, secret,
		&azidentity.ClientSecretCredentialOptions{ClientOptions: options})
	if err != nil {
		return nil, err
	}
	azure, err := privatelink.NewClient(credential, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: options}})
	if err != nil {
		return nil, err
	}
	return endpoint.NewClient(azure, tidb, nil)
}

func TestSeveralTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		account := clouds.Simulator.Account()
		// The simulator has one tenant, so the application is unknown in the other.
		for tenantID, want := range map[string]endpoint.Code{account.TenantID: "", "99999999-2222-3333-4444-555555555555": endpoint.CodeAuthenticationFailed} {
			client, err := tenantClient(clouds.TiDB, tenantID, account.ClientID, string(account.ClientSecret), clouds.ClientOptions)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := client.Connect(t.Context(), clouds.Spec, nil); endpoint.CodeOf(err) != want {
				t.Errorf("tenant %s: got %v, want code %q", tenantID, err, want)
			}
		}
	})
}
