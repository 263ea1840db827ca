package runner_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// listWithoutAzure returns the only entry of a list during an outage of Azure.
func listWithoutAzure(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	t.Helper()
	fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusServiceUnavailable, Times: -1}))
	all, _ := w.Client.List(t.Context(), nil) // the entry has the error
	w.Sim.ClearFaults()
	if len(all) != 1 || all[0].Err == nil {
		t.Fatalf("got %+v, want one entry with an error", all)
	}
	time.Sleep(time.Hour)
	return all[0].Endpoint
}

func TestDeleteKeepsASuccessorUntilRefresh(t *testing.T) {
	t.Parallel()
	for name, obtain := range map[string]func(*testing.T, *fixture.Clouds) *endpoint.Endpoint{
		"rejected endpoint": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			addBroken(t, w, "rejected", privatelink.PrivateEndpointParameters{})
			return w.Existing(t)
		},
		"custom interface name and a failed registration": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			addBroken(t, w, "failed", privatelink.PrivateEndpointParameters{CustomNetworkInterfaceName: "tidb-nic"})
			return w.Existing(t)
		},
		"custom interface name and no registration": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			addBroken(t, w, "disconnected", privatelink.PrivateEndpointParameters{CustomNetworkInterfaceName: "tidb-nic"})
			return w.Existing(t)
		},
		"another static IP address": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			w.Spec.CustomNetworkInterfaceName, w.Spec.PrivateIPAddress = "tidb-nic", "10.0.0.50"
			ep := w.Connect(t)
			fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
			w.Spec.PrivateIPAddress = "10.0.0.51"
			return ep
		},
		"entry for which Azure was not read": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			w.Connect(t)
			ep := listWithoutAzure(t, w)
			fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
			return ep
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				ep := obtain(t, w)
				time.Sleep(time.Hour)
				w.Connect(t)
				if err := ep.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "read it with Endpoint.Refresh") {
					t.Errorf("got the error %v, want ErrMismatch with the advice to refresh", err)
				}
				w.WantConnected(t)

				var deleted endpoint.Deleted
				fixture.Check(t, ep.Refresh(t.Context(), nil))
				fixture.Check(t, ep.Delete(t.Context(), &endpoint.DisconnectOptions{Deleted: &deleted}))
				if w.WantDisconnected(t); !deleted.PrivateEndpoint || !deleted.Registration {
					t.Errorf("Delete reports %+v, want both sides", deleted)
				}
			})
		})
	}
}

func TestDeleteRemovesAnEntryForWhichAzureWasNotRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		fixture.Check(t, listWithoutAzure(t, w).Delete(t.Context(), nil))
		w.WantDisconnected(t)
	})
}

func TestUnfinishedDeleteDoesNotRecommendDisconnect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		ep := w.Connect(t)
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Path: "privateEndpointConnections/*", Status: http.StatusInternalServerError, Times: -1}))
		var failed *endpoint.Error
		if err := ep.Delete(t.Context(), nil); !errors.As(err, &failed) || !strings.HasSuffix(failed.Remedy, "then delete the endpoint again") {
			t.Errorf("got the error %v, want a remedy that names no other call", err)
		}
		w.Sim.ClearFaults()
		fixture.Check(t, ep.Delete(t.Context(), nil))
		w.WantDisconnected(t)
	})
}

func TestDeleteContinuesAcrossShortDeadlines(t *testing.T) {
	t.Parallel()
	for _, state := range []simulator.EndpointState{simulator.EndpointStateActive, simulator.EndpointStateRejected, simulator.EndpointStateGone} {
		t.Run(string(state), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: w.Spec.EndpointID.Name, SubnetID: w.Spec.SubnetID.String(), State: state})
				fixture.Check(t, err)
				ep := w.Existing(t)
				for range 20 {
					ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
					err = ep.Delete(ctx, nil)
					if cancel(); err == nil {
						break
					}
				}
				fixture.Check(t, err)
				w.WantDisconnected(t)
			})
		})
	}
}

func TestFullSpecOutlivesItsPrivateEndpoint(t *testing.T) {
	t.Parallel()
	for name, address := range map[string]string{"static IP address": "10.0.0.50", "dynamic IP address": ""} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Spec.NodeGroup.ID, w.Spec.PrivateIPAddress, w.Spec.Tags = w.Cluster.NodeGroupID, address, map[string]string{"team": "billing"}
				ep := w.Connect(t)
				w.DeleteInAzure(t, true)
				fixture.Check(t, ep.Refresh(t.Context(), nil))
				if diff := cmp.Diff(w.Spec, ep.FullSpec()); diff != "" {
					t.Errorf("FullSpec (-want +got):\n%s", diff)
				}
			})
		})
	}
}
