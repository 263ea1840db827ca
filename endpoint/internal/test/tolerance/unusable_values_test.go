package tolerance

import (
	"context"
	"errors"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func wantError(t *testing.T, err error, code endpoint.Code, texts ...string) {
	t.Helper()
	if endpoint.CodeOf(err) != code {
		t.Fatalf("code = %q, want %q; error: %v", endpoint.CodeOf(err), code, err)
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("the error lacks %q: %v", text, err)
		}
	}
}

// No call can delete a registration without its ID, so each call must report that it remains.
func TestRegistrationWithoutID(t *testing.T) {
	t.Parallel()
	hideIDs := func(w *world) { w.cloud.change = omit(idField) }
	removeMember := func(w *world, fleet *endpoint.Fleet) error {
		time.Sleep(10 * time.Minute) // the fleet reuses a recent list of registrations
		fleet.Remove(w.Spec.ID())
		return w.settleAll(fleet)
	}
	for name, test := range map[string]struct {
		state  simulator.EndpointState
		remove func(*world) error
	}{
		"Disconnect": {simulator.EndpointStateActive, func(w *world) error {
			hideIDs(w)
			return w.disconnect()
		}},
		"Unregister": {simulator.EndpointStateActive, func(w *world) error {
			hideIDs(w)
			e, err := w.find(w.Client)
			check(w.t, err)
			return w.call("Unregister", func(ctx context.Context) error { return e.Unregister(ctx, nil) })
		}},
		"DeleteFindings": {simulator.EndpointStateGone, func(w *world) error {
			hideIDs(w)
			return w.call("DeleteFindings", func(ctx context.Context) (all error) {
				audit, err := w.audit(ctx, w.Spec.NodeGroup.Cluster)
				check(w.t, err)
				for _, f := range audit.Findings {
					if strings.EqualFold(f.EndpointID, w.Spec.ID().String()) {
						for result := range w.Client.DeleteFindings(ctx, []endpoint.Finding{f}, hostNamesUnused) {
							all = errors.Join(all, result.Err)
						}
					}
				}
				return all
			})
		}},
		"ReconcileDisconnect": {simulator.EndpointStateActive, func(w *world) error {
			var state string
			check(w.t, w.repeat("Reconcile", w.Client.Reconcile, w.Spec, &state))
			hideIDs(w)
			return w.repeat("ReconcileDisconnect", w.Client.ReconcileDisconnect, w.Spec, &state)
		}},
		"a fleet that has seen the ID": {simulator.EndpointStateActive, func(w *world) error {
			var fleet endpoint.Fleet
			check(w.t, fleet.Set(w.Spec))
			check(w.t, w.settleAll(&fleet))
			hideIDs(w)
			return removeMember(w, &fleet)
		}},
		"a fleet that has never seen the ID": {simulator.EndpointStateActive, func(w *world) error {
			hideIDs(w)
			var fleet endpoint.Fleet
			check(w.t, fleet.Set(w.Spec))
			check(w.t, w.settleAll(&fleet))
			return removeMember(w, &fleet)
		}},
		"a fleet file": {simulator.EndpointStateActive, func(w *world) error {
			check(w.t, w.applyFile([]endpoint.Spec{w.Spec}, &fleetfile.PlanOptions{Adopt: true}))
			hideIDs(w)
			return w.applyFile([]endpoint.Spec{w.Spec}, &fleetfile.PlanOptions{Delete: true})
		}},
		"a replacement": {simulator.EndpointStateFailed, func(w *world) error {
			hideIDs(w)
			w.Spec.MaxReplacements = 1
			return w.connect()
		}},
	} {
		inWorld(t, name, test.state, func(t *testing.T, w *world) {
			registration := w.truth(w.Spec).registration
			wantError(t, test.remove(w), endpoint.CodeNotReady, "but without the ID that a deletion requires", "in the TiDB Cloud console")

			group := w.Simulator.Snapshot().Clusters[0].NodeGroups[0].ID
			_, err := w.cloud.direct.BeginDeletePrivateEndpointConnection(t.Context(), w.Spec.NodeGroup.Cluster, group, registration, nil)
			check(t, err)
			check(t, w.disconnect())
		})
	}
}

// A call that must delete the registration first, or cannot finish without that, keeps the private endpoint.
func TestRegistrationWithoutIDStopsBeforeAzure(t *testing.T) {
	t.Parallel()
	for state, call := range map[simulator.EndpointState]func(*world) error{
		simulator.EndpointStateWrongAddress: (*world).connect,
		simulator.EndpointStateDisconnected: (*world).disconnect,
	} {
		inWorld(t, string(state), state, func(t *testing.T, w *world) {
			w.cloud.change, w.Spec.MaxReplacements = omit(idField), 1
			before := w.truth(w.Spec)
			wantError(t, call(w), endpoint.CodeNotReady, "but without the ID that a deletion requires")
			if after := w.truth(w.Spec); after != before {
				t.Errorf("the endpoint went from %v to %v", before, after)
			}
		})
	}
}

// The endpoint connects by an alias that fits two services, and the handle comes from the wrong service.
func TestRegistrationWithoutIDIsFoundUnderAnAlias(t *testing.T) {
	t.Parallel()
	inWorld(t, "Unregister", simulator.EndpointStateDisconnected, func(t *testing.T, w *world) {
		name, cluster := path.Base(w.Simulator.Snapshot().PrivateLinkServices[0].ID), w.Spec.NodeGroup.Cluster
		w.cloud.change = all(spell(azureTarget, alias), spell(serviceName, rewrite(`[^/]+$`, name)), omit(idField))
		w.Spec.NodeGroup.Cluster = w.Simulator.AddCluster(simulator.Cluster{}).ClusterID
		e, err := w.find(w.Client)
		check(t, err)
		err = w.call("Unregister", func(ctx context.Context) error { return e.Unregister(ctx, nil) })
		wantError(t, err, endpoint.CodeMismatch, "the endpoint is registered with clusters/"+cluster)
	})
}

func TestDiscoveredEntryNeedsNoID(t *testing.T) {
	t.Parallel()
	inWorld(t, "Disconnect", simulator.EndpointStateDiscovered, func(t *testing.T, w *world) {
		w.cloud.change = omit(idField)
		check(t, w.call("Disconnect", func(ctx context.Context) error { return w.Client.Disconnect(ctx, w.Spec, nil) }))
		time.Sleep(time.Minute)
		w.require(truth.gone, "Disconnect", w.Spec)
	})
}

// With a mistyped cluster, only the registration at the real cluster protects a dead endpoint.
func TestRegistrationWithoutIDProtectsItsEndpoint(t *testing.T) {
	t.Parallel()
	inWorld(t, "Disconnect", simulator.EndpointStateDisconnected, func(t *testing.T, w *world) {
		w.cloud.change = omit(idField)
		before, cluster := w.truth(w.Spec), w.Spec.NodeGroup.Cluster
		w.Spec.NodeGroup.Cluster = "404"
		wantError(t, w.disconnect(), endpoint.CodeMismatch, "the endpoint is registered with", cluster)
		if after := w.truth(w.Spec); after != before {
			t.Errorf("the endpoint went from %v to %v", before, after)
		}
	})
}

func TestServiceShownAsAlias(t *testing.T) {
	t.Parallel()
	for _, job := range jobs {
		inWorld(t, job.name, "", func(t *testing.T, w *world) {
			w.cloud.change = spell(serviceName, to(w.Simulator.Snapshot().PrivateLinkServices[0].Alias))
			check(t, job.run(w))
		})
	}
}

func TestUnusableService(t *testing.T) {
	t.Parallel()
	const lasts = "if this lasts for much longer than 5 minutes"
	for name, test := range map[string]struct {
		change change
		code   endpoint.Code
		want   []string
	}{
		"a name": {spell(serviceName, to("pls-orders")), endpoint.CodeInvalidArgument, []string{
			`tidbcloud: connect endpoint`, `TiDB Cloud shows the endpoint service as "pls-orders", which is neither the resource ID nor the alias`, "support",
		}},
		"no name":  {omit(serviceName), endpoint.CodeTimeout, []string{"the endpoint service was Active but had no resource ID", lasts}},
		"no state": {serviceRead.then(omit("state")), endpoint.CodeTimeout, []string{"the endpoint service was in an unknown state", lasts}},
	} {
		inWorld(t, name, "", func(t *testing.T, w *world) {
			w.cloud.change = test.change
			wantError(t, w.connect(), test.code, test.want...)
		})
	}
}

// Only the spelling of the endpoint's own address is harmless.
func TestWrongAddressInAnySpelling(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"10.0.0.9/32", "10.0.0.9 ", "10.0.0.256", "10.0.0.0/24", "db.example.com", "fd00:db8::4"} {
		inWorld(t, address, simulator.EndpointStateActive, func(t *testing.T, w *world) {
			w.cloud.change = spell(registeredAddress, to(address))
			wantError(t, w.connect(), endpoint.CodeUnusable, "the registered IP address is")
		})
	}
}

// The jobs also compare the registered address without Azure, and send it back in later requests.
func TestJobsWithAPastedAddress(t *testing.T) {
	t.Parallel()
	for _, job := range jobs {
		inWorld(t, job.name, "", func(t *testing.T, w *world) {
			w.cloud.change = spell(registeredAddress, suffix("/32"))
			check(t, job.run(w))
		})
	}
}

// The CLI reads the registrations of other endpoints itself.
func TestCLIFindsASharedAddressInAnySpelling(t *testing.T) {
	t.Parallel()
	inWorld(t, "verify", simulator.EndpointStateDiscovered, func(t *testing.T, w *world) {
		w.cloud.change = spell(registeredAddress, to("10.0.0.9/32"))
		printed, _ := w.runCLI("verify", w.Spec.ID().String(), "--cluster", w.Spec.NodeGroup.Cluster, "--no-azure", "--ip", "10.0.0.9")
		if want := "the IP address 10.0.0.9 is also registered for"; !strings.Contains(printed, want) {
			t.Errorf("the output lacks %q:\n%s", want, printed)
		}
	})
}
