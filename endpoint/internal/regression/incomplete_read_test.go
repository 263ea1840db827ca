package regression

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// clientOmittingOnce returns a client, and a function that removes a property from its next read of the
// testbed's private endpoint.
func (w testbed) clientOmittingOnce() (*endpoint.Client, func(property string)) {
	var next atomic.Pointer[string] // an audit sends requests concurrently
	client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || !readsEndpoint(r, w.Spec) || response.StatusCode != http.StatusOK {
			return response, err
		}
		omitted := next.Swap(nil)
		if omitted == nil {
			return response, nil
		}
		var resource map[string]any
		check(w.t, json.NewDecoder(response.Body).Decode(&resource))
		properties, _ := resource["properties"].(map[string]any)
		delete(properties, *omitted)
		body, err := json.Marshal(resource)
		response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		return response, err
	})
	return client, func(property string) { next.Store(&property) }
}

// handleOfAReusedName returns the Endpoint of a connection that was removed an hour ago, and a spec with its
// name in another subnet.
func (w testbed) handleOfAReusedName(client *endpoint.Client) (*endpoint.Endpoint, endpoint.Spec) {
	ep, err := client.Connect(w.t.Context(), w.Spec, nil)
	check(w.t, err)
	check(w.t, w.process().Disconnect(w.t.Context(), w.Spec, nil))
	time.Sleep(time.Hour)
	theirs := w.Spec
	theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
	return ep, theirs
}

// Another team uses the name of a disconnected endpoint in another subnet, and one response of Azure omits the
// subnet. Unregister on the first team's Endpoint must spare the working connection.
func TestUnregisterSparesANeighborAfterOneReadWithoutASubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		client, omit := w.clientOmittingOnce()
		ep, theirs := w.handleOfAReusedName(client)
		seen := w.connect(theirs)
		omit("subnet")
		err := ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// Another team uses the name of a disconnected endpoint in another subnet, and one response of Azure omits the
// subnet. That read must not make the endpoint the first team's, so a Delete an hour later must spare it.
func TestOneReadWithoutASubnetAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Accept", "WaitUntilActive"} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			client, omit := w.clientOmittingOnce()
			ep, theirs := w.handleOfAReusedName(client)
			seen := w.connect(theirs)
			if omit("subnet"); method == "Accept" {
				wantNilOr(t, ep.Accept(t.Context(), nil), endpoint.ErrMismatch)
			} else {
				wantNilOr(t, ep.WaitUntilActive(t.Context(), nil), endpoint.ErrMismatch)
			}
			time.Sleep(time.Hour)
			err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("Delete returns %v, and has removed the working connection of another subnet", err)
			}
		})
	}
}

// A new endpoint is refreshed, and that response omits the subnet. The endpoint is later disconnected, and another
// team uses the name in another subnet. The Endpoint must remember its subnet, so Delete must spare that connection.
func TestRefreshWithoutASubnetKeepsTheKnownSubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		client, omit := w.clientOmittingOnce()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		omit("subnet")
		check(t, ep.Refresh(t.Context(), nil))
		_, theirs := w.handleOfAReusedName(w.process())
		seen := w.connect(theirs)
		err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Delete returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// Another team's working endpoint has the spec's name. One response of Azure omits the property in which
// it differs from the spec. Disconnect must keep the endpoint and report ErrMismatch.
func TestDisconnectSparesANeighborAfterOneIncompleteRead(t *testing.T) {
	t.Parallel()
	for _, omitted := range []string{"subnet", "networkInterfaces"} {
		bubble(t, omitted, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, neighbor := w.Spec, w.Spec
			if omitted == "subnet" {
				neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			} else {
				spec.CustomNetworkInterfaceName = "orders-nic"
			}
			theirs := w.connect(neighbor)
			time.Sleep(time.Hour)
			client, omit := w.clientOmittingOnce()
			omit(omitted)
			err := client.Disconnect(t.Context(), spec, nil)
			if !w.works(theirs) {
				t.Error("Disconnect has deleted the other team's endpoint")
			}
			if !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("got %v, want ErrMismatch", err)
			}
		})
	}
}

// The read that ends a creation omits the subnet. Nobody has reused the name, so Accept must accept the endpoint
// that CreateEndpoint has just returned.
func TestAcceptAfterACreationWhoseLastReadOmitsTheSubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		client, omit := w.clientOmittingOnce()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		omit("subnet")
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		if err := ep.Accept(t.Context(), nil); err != nil {
			t.Error("Accept rejects the caller's own endpoint:", err)
		}
	})
}
