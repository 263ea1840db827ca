package base

import (
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

const noAzureFlag = "no-azure"

// NoAzureFlag registers --no-azure, for a command that can work with only the TiDB Cloud API key.
func (a *App) NoAzureFlag(flags *pflag.FlagSet) {
	flags.BoolVar(&a.NoAzure, noAzureFlag, false, "Use only the TiDB Cloud API key, without signing in to Azure or checking the private endpoint there")
}

// azurePlaceholders replace the user's Azure variables, so that [endpointenv.Load] does not search for a
// credential or reject a setting. The resulting credential is never asked for a token.
var azurePlaceholders = map[string]string{
	"AZURE_TENANT_ID": "unused", "AZURE_CLIENT_ID": "unused", "AZURE_CLIENT_SECRET": "unused",
	"AZURE_AUTHORITY_HOST": "https://unused.invalid", "AZURE_TOKEN_CREDENTIALS": "", EnvResourceManager: "",
}

// loadConfig reads the environment variables, except those that overrides replaces.
func (a *App) loadConfig(overrides map[string]string) (*endpointenv.Config, error) {
	load := func(noAzure bool) (*endpointenv.Config, error) {
		if noAzure {
			maps.Copy(overrides, azurePlaceholders)
		}
		return endpointenv.Load(&endpointenv.LoadOptions{ClientOptions: a.observed(azcore.ClientOptions{Transport: a.Transport}), Getenv: func(name string) string {
			if value, ok := overrides[name]; ok {
				return value
			}
			return a.Getenv(name)
		}})
	}
	config, err := load(a.NoAzure)
	var invalid *endpoint.Error
	if errors.As(err, &invalid) {
		if _, other := load(true); other == nil { // only an Azure setting is invalid
			invalid.Remedy = a.words.OrWithoutAzure(invalid.Remedy)
		}
	}
	return config, err
}

// azureOptions returns the options of the Azure client. With --no-azure, that client cannot send a request.
func (a *App) azureOptions(options azcore.ClientOptions) azcore.ClientOptions {
	if a.NoAzure {
		options.PerCallPolicies = append(slices.Clone(options.PerCallPolicies), skipAzure{})
	}
	return options
}

// skipAzure is a pipeline policy that ends each request before the sign-in.
type skipAzure struct{}

// Do implements [policy.Policy].
func (skipAzure) Do(*policy.Request) (*http.Response, error) {
	return nil, &endpoint.Error{Op: "read Azure", Found: "--" + noAzureFlag + " is set", Err: failure.AzureSkipped}
}
