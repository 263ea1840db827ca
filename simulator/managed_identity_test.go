package simulator_test

import (
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The Azure SDK has one cache of managed identity tokens for the whole process.
func TestSimulatorsShareNoManagedIdentityToken(t *testing.T) {
	t.Parallel()
	for range 2 {
		sim := simulator.ForTest(t, nil)
		credential, err := azidentity.NewManagedIdentityCredential(&azidentity.ManagedIdentityCredentialOptions{
			Transport: sim,
		})
		if err != nil {
			t.Fatal(err)
		}
		token, err := credential.GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{managementScope}})
		if err != nil {
			t.Fatal(err)
		}
		opens(t, sim, token.Token)
	}
}
