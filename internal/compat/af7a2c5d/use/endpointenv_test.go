package use

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

func TestEnvironment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		account := clouds.Simulator.Account()
		variables := map[string]string{
			"AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential",
			"AZURE_TENANT_ID":         account.TenantID,
			"AZURE_CLIENT_ID":         account.ClientID,
			"AZURE_CLIENT_SECRET":     string(account.ClientSecret),
			"TIDBCLOUD_PUBLIC_KEY":    account.APIKey.Public,
			"TIDBCLOUD_PRIVATE_KEY":   string(account.APIKey.Private),
		}
		config, err := endpointenv.Load(&endpointenv.LoadOptions{
			ClientOptions: clouds.ClientOptions,
			Getenv:        func(name string) string { return variables[name] },
		})
		check(t, err)
		client, err := config.NewClient(nil)
		check(t, err)
		ep, err := client.Connect(t.Context(), clouds.Spec, nil)
		check(t, err)
		equal(t, "status", ep.Status(), endpoint.StatusActive)
	})
}

func TestMissingVariable(t *testing.T) {
	t.Setenv("TIDBCLOUD_PUBLIC_KEY", "")
	t.Setenv("TIDBCLOUD_PRIVATE_KEY_FILE", "")
	_, err := endpointenv.NewClient(nil)
	equal(t, "matches ErrInvalidArgument", errors.Is(err, endpoint.ErrInvalidArgument), true)
}
