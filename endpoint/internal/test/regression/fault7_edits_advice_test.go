package regression

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// mayBeInUse is part of the advice about a live endpoint that may be somebody else's.
const mayBeInUse = "Make sure that the endpoint is yours, because it may be in use and a deletion drops its connections"

// removals returns each call that deletes the endpoint of a spec, or previews that.
func removals() map[string]func(testbed, endpoint.Spec) error {
	return map[string]func(testbed, endpoint.Spec) error{
		"Disconnect": func(w testbed, spec endpoint.Spec) error { return w.process().Disconnect(w.t.Context(), spec, nil) },
		"PlanDisconnect": func(w testbed, spec endpoint.Spec) error {
			_, err := w.process().PlanDisconnect(w.t.Context(), spec, nil)
			return err
		},
		"ReconcileDisconnect": func(w testbed, spec endpoint.Spec) error {
			_, err := w.finalized(spec, "")
			return err
		},
		"Fleet.Remove": func(w testbed, spec endpoint.Spec) error {
			fleet := fleetOf(w.t, spec)
			finishSaved(w.t, w.process(), fleet)
			fleet.Remove(spec.ID())
			finishSaved(w.t, w.process(), fleet)
			return fleet.Members()[0].Err
		},
	}
}

// The ownership check protects a working endpoint from a wrong spec. The remedy warns of the loss, and neither
// bypasses the check nor calls the registration a leftover.
func TestAdviceForAProtectedEndpointKeepsTheCheck(t *testing.T) {
	t.Parallel()
	for mistake, edit := range mismatches() {
		for name, remove := range removals() {
			bubble(t, mistake+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				working, spec := w.connect(w.Spec), w.Spec
				edit(w, &spec)
				err := remove(w, spec)
				wantCode(t, err, endpoint.CodeMismatch)
				var got *endpoint.Error
				if want := "check the cluster, the node group, the subnet and the endpoint name. " + mayBeInUse; !errors.As(err, &got) || got.Remedy != want {
					t.Errorf("got %v, want the remedy %q", err, want)
				}
				w.wantWorking(working)
			})
		}
	}
}

// The spec is right, but the caller lacks the access that the ownership check needs. The remedy names that
// access, and the deletion succeeds with it.
func TestAdviceForAnUnverifiedEndpointNamesTheMissingAccess(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		state  simulator.EndpointState
		client func(testbed) *endpoint.Client
		remedy string
	}{
		"request":       {simulator.EndpointStateDiscovered, testbed.withoutInterfaces, "permission to read network interfaces"},
		"wrong address": {simulator.EndpointStateWrongAddress, testbed.withoutInterfaces, "permission to read network interfaces"},
		"other key":     {simulator.EndpointStateActive, testbed.inAnotherOrganization, "the API key has access to the cluster"},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, err := w.AddEndpoint("orders", test.state)
			check(t, err)
			spec.PrivateIPAddress = "10.0.0.4"
			err = test.client(w).Disconnect(t.Context(), spec, nil)
			wantCode(t, err, endpoint.CodeMismatch)
			wantText(t, err, test.remedy)
			w.wantDeletions(0)

			w.disconnect(spec)
			w.wantNothingLeft()
		})
	}
}

// An object never created an endpoint, and Azure denies access. Another team's endpoint has its name.
func TestFinalizerWarnsThatAnUncheckedEndpointMayBeInUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		neighbor, _ := w.another(simulator.Cluster{})
		theirs := w.connect(neighbor)
		denied := w.process(w.on(toAzure).respond(azureDenied))
		result, _ := denied.Reconcile(t.Context(), w.Spec, nil) // the state matters, and the error does not
		result, err := w.finalizedBy(func() *endpoint.Client { return denied }, w.Spec, result.State)
		check(t, err)
		if !strings.HasSuffix(result.Message, "If it exists, it may belong to somebody else and be in use, so delete it only if it is yours") {
			t.Errorf("got the warning %q, want one that the endpoint may be in use", result.Message)
		}
		w.wantWorking(theirs)
	})
}
