package runner_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint that Azure failed to provision is created again under its name.
func TestCreateRepairsAFailedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		puts, failing := 0, true
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			rewriting := fixture.Rewrite(fixture.AzureHost, `"provisioningState":"Succeeded"`, `"provisioningState":"Failed"`)(sim)
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPut {
					puts++
					failing = puts < 5
				}
				if failing && r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/privateEndpoints/") {
					return rewriting.Do(r)
				}
				return sim.Do(r)
			})
		}})
		_, err := w.Service(t).CreateEndpoint(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrTemporary) || puts != 4 {
			t.Errorf("error %v after %d requests to create, want ErrTemporary after 4", err, puts)
		}
		if w.Connect(t); puts != 5 {
			t.Errorf("%d requests to create, want 5", puts)
		}
		w.WantConnected(t)
	})
}

func TestEndpointWithoutAddressIsNotAccepted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.AzureHost, `"privateIPAddress":"10.0.0.4"`, `"privateIPAddress":""`)})
		if _, err := w.Service(t).CreateEndpoint(t.Context(), w.Spec, nil); err == nil || !strings.Contains(err.Error(), "has no IP address") {
			t.Errorf("creating: %v", err)
		}
		if err := w.Existing(t).Accept(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "has no IP address") {
			t.Errorf("accepting: %v", err)
		}
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); err == nil || !strings.Contains(err.Error(), "has no IP address") {
			t.Errorf("connecting: %v", err)
		}
	})
}

func TestRegistrationOfAnotherAddressIsUnusable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"privateIpAddress":"10.0.0.4"`, `"privateIpAddress":"10.0.0.9"`)})
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), "the registered IP address is 10.0.0.9, but the endpoint has 10.0.0.4") {
			t.Errorf("error %v, want ErrUnusable", err)
		}
	})
}
