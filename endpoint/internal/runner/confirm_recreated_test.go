package runner_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// A private endpoint that was created again is kept and registered anew, if the spec allows that.
// Otherwise the error's remedy works.
func TestEndpointThatWasCreatedAgain(t *testing.T) {
	t.Parallel()
	for verb, connect := range fixture.Connectors() {
		for _, allowed := range []bool{true, false} {
			if verb == "Plan" {
				continue
			}
			name := verb
			if !allowed {
				name += " without replacements"
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					registered := w.Connect(t)
					w.Recreate(t)
					remedy := endpoint.TermUnregister
					if verb == "Reconcile" {
						remedy = endpoint.TermMaxReplacements
					}
					if !allowed {
						if err := connect(t.Context(), w); !errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), string(remedy)) {
							t.Errorf("error %v, want ErrUnusable and %s", err, remedy)
						}
					}
					if allowed || remedy == endpoint.TermMaxReplacements {
						w.Spec.MaxReplacements = 1
					} else {
						fixture.Check(t, registered.Unregister(t.Context(), nil))
					}
					before := len(w.Sim.Journal())
					if err := connect(t.Context(), w); err != nil {
						t.Error(err)
					}
					w.WantConnected(t)
					if done := w.ChangesSince(before); slices.Contains(done, endpoint.ActionDeleteEndpoint) {
						t.Errorf("deleted somebody's new endpoint: %v", done)
					}
				})
			})
		}
	}
}

// A process that never saw the old endpoint cannot tell a new one from an old picture. It touches
// nothing, and its remedy works.
func TestEndpointThatMayHaveBeenCreatedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		w.Recreate(t)
		w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{})
		w.Spec.MaxReplacements = 1
		before := len(w.Sim.Journal())
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if err == nil || errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), "If the connection is still Pending, the private endpoint was re-created") {
			t.Errorf("error %v, want one with a remedy that condemns nothing", err)
		}
		if n := w.Writes(before); n != 0 {
			t.Errorf("wrote %d times", n)
		}
		if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
			t.Fatal(err)
		}
		w.Connect(t)
		w.WantConnected(t)
	})
}

// As long as Azure shows a connection as it was before the approval, no verb touches it, whatever
// the spec allows, and Audit calls nothing of it safe to delete.
func TestOldPictureOfAzureCondemnsNothing(t *testing.T) {
	t.Parallel()
	for verb, connect := range fixture.Connectors() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				old := false
				w := fixture.New(t, fixture.Options{Transport: oddities()["connection Pending"].transport(func() bool { return old })})
				w.Connect(t)
				w.Spec.MaxReplacements, old = 2, true
				before := len(w.Sim.Journal())
				for range 3 {
					if err := connect(t.Context(), w); err == nil || errors.Is(err, endpoint.ErrUnusable) {
						t.Errorf("error %v, want one that condemns nothing", err)
					}
				}
				audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{
					SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID},
				}, nil)
				if err != nil {
					t.Fatal(err)
				}
				for _, finding := range audit.Findings {
					if finding.SafeToDelete != nil {
						t.Errorf("safe to delete: %+v", finding)
					}
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("wrote %d times", n)
				}
				old = false
				if err := connect(t.Context(), w); err != nil {
					t.Error(err)
				}
				w.WantConnected(t)
			})
		})
	}
}

// What TiDB Cloud does not show any more, or shows with another service, is no reason to delete
// one side: Disconnect refuses before it changes anything.
func TestDisconnectThatTiDBCloudMisleads(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"another target", "not listed"} {
		for verb, remove := range fixture.Removers() {
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					odd := false
					w := fixture.New(t, fixture.Options{Transport: oddities()[name].transport(func() bool { return odd })})
					w.Connect(t)
					before := len(w.Sim.Journal())
					odd = true
					for range 2 {
						if err := remove(t.Context(), w); err == nil {
							t.Error("no error")
						}
					}
					if n := w.Writes(before); n != 0 {
						t.Errorf("wrote %d times", n)
					}
					w.WantConnected(t)
					odd = false
					if err := remove(t.Context(), w); err != nil {
						t.Error(err)
					}
					w.WantDisconnected(t)
				})
			})
		}
	}
}

// Azure's 404 may be a picture from before the creation, however long it lasts. No verb cuts a
// connection because of it, whatever the spec allows.
func TestPictureFromBeforeTheCreationCutsNothing(t *testing.T) {
	t.Parallel()
	for verb, connect := range fixture.Connectors() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				old := false
				w := fixture.New(t, fixture.Options{Transport: oddities()["no private endpoint"].transport(func() bool { return old })})
				w.Connect(t)
				w.Spec.MaxReplacements, old = 2, true
				before := len(w.Sim.Journal())
				for range 3 {
					if err := connect(t.Context(), w); err == nil && verb != "Plan" {
						t.Error("no error about an endpoint that Azure does not show")
					}
				}
				if done := w.ChangesSince(before); slices.Contains(done, endpoint.ActionUnregister) || slices.Contains(done, endpoint.ActionDeleteEndpoint) {
					t.Errorf("did %v", done)
				}
				w.WantConnected(t)
				old = false
				if err := connect(t.Context(), w); err != nil {
					t.Error(err)
				}
				w.WantConnected(t)
			})
		})
	}
}

// Disconnect deletes a private endpoint that Azure does not show, if TiDB Cloud shows it as
// registered.
func TestDisconnectOfAnEndpointThatAzureHides(t *testing.T) {
	t.Parallel()
	for verb, remove := range fixture.Removers() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				old := false
				w := fixture.New(t, fixture.Options{Transport: oddities()["no private endpoint"].transport(func() bool { return old })})
				w.Connect(t)
				old = true
				if err := remove(t.Context(), w); err != nil {
					t.Error(err)
				}
				w.WantDisconnected(t)
			})
		})
	}
}
