package regression

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const (
	nameIsTaken = "another endpoint name, because the existing endpoint may be in use"
	callRelease = ". To drop this member, call Release"
)

func remedyOf(t *testing.T, err error) string {
	t.Helper()
	wantCode(t, err, endpoint.CodeMismatch)
	var got *endpoint.Error
	if !errors.As(err, &got) {
		t.Fatalf("got %v, want an *endpoint.Error", err)
	}
	return got.Remedy
}

// untilError calls Reconcile until it fails.
func (w testbed) untilError(spec endpoint.Spec, state string) error {
	for range 100 {
		result, err := w.process().Reconcile(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if err != nil {
			return err
		}
		state = result.State
		time.Sleep(result.After)
	}
	return nil
}

// A fleet or a controller deletes what it adopts, so it is not told how to match another team's endpoint.
func TestAdviceForATakenNameOffersNoAdoption(t *testing.T) {
	t.Parallel()
	for mistake, edit := range mismatches() {
		want := "check the spec. If it is correct, use " + nameIsTaken
		if mistake == "cluster" {
			want = "check the cluster and the node group (set with Spec.NodeGroup). If they are correct, " +
				"create a private endpoint under another name, because the existing endpoint may be in use"
		}
		bubble(t, mistake+"/fleet", func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs, spec := w.connect(w.Spec), w.Spec
			edit(w, &spec)
			fleet := fleetOf(t, spec)
			finishSaved(t, w.process(), fleet)
			if got := remedyOf(t, fleet.Members()[0].Err); got != want+callRelease {
				t.Errorf("got the remedy %q, want %q", got, want+callRelease)
			}

			fleet.Release(spec.ID())
			check(t, fleet.Set(withAnotherName(spec)))
			finishSaved(t, w.process(), fleet)
			if members := fleet.Members(); len(members) != 1 || !members[0].Ready {
				t.Errorf("got the members %v, want one that is ready", members)
			}
			w.wantWorking(theirs)
		})
		bubble(t, mistake+"/Reconcile", func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs, spec := w.connect(w.Spec), w.Spec
			edit(w, &spec)
			if got := remedyOf(t, w.untilError(spec, "")); got != want {
				t.Errorf("got the remedy %q, want %q", got, want)
			}
			w.reconciled(withAnotherName(spec), "")
			w.wantWorking(theirs)
		})
	}
}

// Another team takes the name of a member's endpoint, which was deleted or is being replaced.
func TestAdviceForASuccessorOffersNoAdoption(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(testbed) *endpoint.Fleet{
		"deleted": func(w testbed) *endpoint.Fleet {
			fleet := fleetOf(w.t, w.Spec)
			finishSaved(w.t, w.process(), fleet)
			return fleet
		},
		"half replaced": func(w testbed) *endpoint.Fleet {
			fleet, _ := w.halfReplaced()
			return fleet
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := prepare(w)
			w.disconnect(w.Spec)
			theirs := w.connect(w.inAnotherNetwork())
			fleet.LookNow()
			finishSaved(t, w.process(), fleet)
			if got := remedyOf(t, fleet.Members()[0].Err); !strings.HasSuffix(got, nameIsTaken+callRelease) {
				t.Errorf("got the remedy %q, want one that ends with %q", got, nameIsTaken+callRelease)
			}
			w.wantWorking(theirs)
		})
	}
}

// The successor differs only in its cluster, so only its network interface shows that it is not the caller's.
func TestAdviceForASuccessorInTheSameSubnet(t *testing.T) {
	t.Parallel()
	bubble(t, "fleet and Reconcile", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.process(), fleet)
		state := w.reconciled(w.Spec, "")
		w.disconnect(w.Spec)
		neighbor, _ := w.another(simulator.Cluster{})
		w.connect(neighbor)
		fleet.LookNow()
		finishSaved(t, w.process(), fleet)
		wantText(t, fleet.Members()[0].Err, "because the existing endpoint may be in use"+callRelease)
		wantText(t, w.untilError(w.Spec, state), "because the existing endpoint may be in use")
	})
}

// Release would abandon the caller's own endpoint, and restoring its subnet is safe.
func TestAdviceForTheCallersOwnEndpointOffersItsSubnet(t *testing.T) {
	t.Parallel()
	bubble(t, "fleet and Reconcile", func(t *testing.T) {
		const want = "use another endpoint name, or specify this endpoint's subnet with Spec.SubnetID"
		w := newTestbed(t, simulator.Options{})
		fleet, edited := fleetOf(t, w.Spec), w.inAnotherNetwork()
		finishSaved(t, w.process(), fleet)
		state := w.reconciled(w.Spec, "")
		check(t, fleet.Set(edited))
		finishSaved(t, w.process(), fleet)
		for _, err := range []error{fleet.Members()[0].Err, w.untilError(edited, state)} {
			if got := remedyOf(t, err); got != want {
				t.Errorf("got the remedy %q, want %q", got, want)
			}
		}
	})
}

// A fleet that was not saved has no record of the endpoint of a deleted cluster, so Remove would fail.
func TestAdviceForAnUnrecordedEndpointDoesNotOfferRemove(t *testing.T) {
	t.Parallel()
	bubble(t, "fleet", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		moved, _ := w.another(simulator.Cluster{})
		fleet := fleetOf(t, moved)
		finishSaved(t, w.process(), fleet)
		if got := remedyOf(t, fleet.Members()[0].Err); !strings.Contains(got, "delete the endpoint through an audit or with that cluster's ID") {
			t.Errorf("got the remedy %q, want an audit or the former cluster's ID", got)
		}
	})
}
