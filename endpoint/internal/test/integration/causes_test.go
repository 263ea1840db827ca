package integration

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// freeze is a caller's policy that rejects the requests whose path has a prefix.
type freeze string

var errFrozen = errors.New("change freeze until Monday")

func (f freeze) Do(r *policy.Request) (*http.Response, error) {
	if strings.HasPrefix(r.Raw().URL.Path, string(f)) {
		return nil, errFrozen
	}
	return r.Next()
}

func wantRemedy(t *testing.T, err error, want string) {
	t.Helper()
	var got *endpoint.Error
	if !errors.As(err, &got) || !strings.Contains(got.Remedy, want) {
		t.Errorf("got %v, want a remedy with %q", err, want)
	}
}

func TestCallersPolicyIsNotBlamedOnTheNetwork(t *testing.T) {
	t.Parallel()
	for _, prefix := range []freeze{"/subscriptions/", "/v1beta1/"} {
		synctest.Test(t, func(t *testing.T) {
			clouds := endpointtest.ForTest(t, &endpointtest.Options{ClientOptions: azcore.ClientOptions{PerCallPolicies: []policy.Policy{prefix}}})
			_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
			wantRemedy(t, err, "in Go, check whether a custom policy returned this error")
			if !errors.Is(err, errFrozen) {
				t.Errorf("%s: got %v, want the policy's error", prefix, err)
			}
		})
	}
}

// Each remedy names the setting to change, and the call succeeds after that change.
func TestWrongAzureURLIsNotBlamedOnTheNetwork(t *testing.T) {
	t.Parallel()
	clouds, err := endpointtest.New(nil) // ForTest would report the request that is not simulated
	check(t, err)
	read := func(url string, allowHTTP bool) error {
		options := &privatelink.ClientOptions{}
		options.Transport, options.InsecureAllowCredentialWithHTTP = clouds.Simulator, allowHTTP
		options.Cloud.Services = map[cloud.ServiceName]cloud.ServiceConfiguration{cloud.ResourceManager: {Endpoint: url, Audience: "https://management.azure.com"}}
		azure, err := privatelink.NewClient(clouds.AzureCredential, options)
		check(t, err)
		_, err = azure.GetSubnet(t.Context(), clouds.Spec.SubnetID, nil)
		return err
	}
	wantRemedy(t, read("http://localhost", false), "use an https URL for Azure Resource Manager, or set InsecureAllowCredentialWithHTTP")
	check(t, read("http://localhost", true))
	wantRemedy(t, read("https://localhost/prefix", false), string(endpoint.TermAzureAddress))
	check(t, read("https://localhost", false))
}

func TestTiDBCloudURLWithAPathNamesItsSetting(t *testing.T) {
	t.Parallel()
	_, err := tidbcloud.NewClient(endpointtest.ForTest(t, nil).TiDBCredential, &tidbcloud.ClientOptions{Endpoint: "https://localhost/v1beta1"})
	wantRemedy(t, err, "use a URL with only a scheme and a host in "+string(endpoint.TermTiDBCloudAddress))
}
