package endpointenv

import (
	"os"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// signInTransport returns the transport for azidentity, which sends no secret to the target of a redirect.
func signInTransport(transport policy.Transporter) policy.Transporter {
	guarded := pipeline.WithoutResending(transport)
	if onServiceFabric() {
		// azidentity pins the node's certificate in a copy of the transport, so it accepts only an *http.Client.
		// With another type, DefaultAzureCredential skips the managed identity and can sign in as somebody else.
		return pipeline.Frozen(guarded)
	}
	return guarded
}

// onServiceFabric reports whether azidentity takes the managed identity from Service Fabric. Like azidentity,
// it ignores [LoadOptions].Getenv.
func onServiceFabric() bool {
	for _, name := range []string{"IDENTITY_ENDPOINT", "IDENTITY_HEADER", "IDENTITY_SERVER_THUMBPRINT"} {
		if os.Getenv(name) == "" {
			return false
		}
	}
	return true
}
