package main

import (
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// fixture is the simulator of one case, and the handles that an application has before its call.
type fixture struct {
	*endpointtest.Clouds
	t         *testing.T
	transport *transport

	service  *endpoint.EndpointService
	endpoint *endpoint.Endpoint // only for a method of Endpoint
	listed   []endpoint.Listed  // only in the state "80 endpoints"
}

// change is a step of a case's setup.
type change func(*fixture)

func newFixture(t *testing.T, options endpointtest.Options) *fixture {
	f := &fixture{t: t, transport: &transport{}}
	options.Simulator.Seed, options.ClientOptions.Transport = 1, f.transport
	clouds, err := endpointtest.New(&options)
	check(t, err)
	f.Clouds, f.transport.simulator = clouds, clouds.Simulator
	return f
}

func (f *fixture) apply(changes ...change) {
	for _, change := range changes {
		if change != nil {
			change(f)
		}
	}
}

// getHandles uses a new client, which knows nothing about the setup.
func (f *fixture) getHandles(withoutAzure, needsEndpoint bool) (err error) {
	f.transport.routes = nil
	f.Client, err = f.NewClient()
	check(f.t, err)
	if withoutAzure {
		f.Client, err = endpoint.NewClientWithoutAzure(f.Client.TiDB(), &f.EndpointOptions)
		check(f.t, err)
	}
	f.service, err = f.Client.Service(f.t.Context(), f.Spec.NodeGroup, nil)
	if err == nil && needsEndpoint {
		f.endpoint, err = f.service.Endpoint(f.t.Context(), f.endpointID(), nil)
	}
	return err
}

func (f *fixture) endpointID() string { return f.Spec.EndpointID.String() }

func (f *fixture) networkID() string { return path.Dir(path.Dir(f.Spec.SubnetID.String())) }

func (f *fixture) addEndpoint(name string, state simulator.EndpointState) {
	_, err := f.AddEndpoint(name, state)
	check(f.t, err)
}

// sendToAzure makes a change with a request, so that it takes time and read lag applies to it.
func (f *fixture) sendToAzure(method, id, body string) {
	token, err := f.AzureCredential.GetToken(f.t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	check(f.t, err)
	request, err := http.NewRequest(method, "https://management.azure.com"+id+"?api-version=2025-05-01", strings.NewReader(body))
	check(f.t, err)
	request.Header.Set("Authorization", "Bearer "+token.Token)
	request.Header.Set("Content-Type", "application/json")
	response, err := f.Simulator.Do(request)
	check(f.t, err)
	check(f.t, response.Body.Close())
	if response.StatusCode >= http.StatusMultipleChoices {
		f.t.Fatalf("%s %s: %s", method, id, response.Status)
	}
}
