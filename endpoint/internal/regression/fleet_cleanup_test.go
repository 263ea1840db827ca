package regression

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A member's creation over a leftover registration gets server errors, and a later read confirms that
// it had no effect. The member moves to another cluster and starts to clean up the leftover. A neighbor
// then connects an endpoint that matches the former spec. The member never had it, so Remove keeps it.
func TestRemoveDuringACleanupDoesNotUseAnExpiredSpec(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the cleanup", "during the cleanup", "after a failed cleanup"} {
		bubble(t, when, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			w.connect(spec)
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(time.Hour)

			w.refuseCreations()
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)
			check(t, fleet.Set(w.Spec)) // without replacements, the member only reads
			finishSaved(t, w.Client, fleet)
			if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrUnusable) {
				t.Fatalf("the error is %v, want ErrUnusable", err)
			}

			check(t, fleet.Set(moved))
			switch when {
			case "during the cleanup":
				w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
			case "after a failed cleanup":
				w.refuseUnregistrations()
				finishSaved(t, w.Client, fleet)
				w.Simulator.ClearFaults()
				time.Sleep(24 * time.Hour)
			}
			theirs := w.connect(spec)
			fleet.Remove(moved.ID())
			finishSaved(t, w.Client, fleet)
			if !w.works(theirs) {
				t.Error("Remove deleted the neighbor's working endpoint")
			}
		})
	}
}

// A member's creation gets server errors, and the member moves to another cluster. While the fleet
// checks the first cluster for a registration, its owner connects the new spec by hand. No spec has
// matched an endpoint yet, so Remove deletes the endpoint of the current spec, or reports it.
func TestRemoveDuringACleanupStillRemovesTheCurrentSpec(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the cleanup", "during the cleanup", "after the cleanup"} {
		bubble(t, when, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			w.refuseCreations()
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)

			check(t, fleet.Set(moved))
			stepOnce(t, w.Client, fleet)
			if when != "before the cleanup" {
				w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
			}
			if when == "after the cleanup" {
				w.stepUntil(fleet, func() bool { return !fleet.Members()[0].Removing })
			}
			w.connect(moved)
			fleet.Remove(moved.ID())
			finishSaved(t, w.Client, fleet)
			if left := w.remains(); fleet.Len() == 0 && left != "" {
				t.Errorf("the removal reported success, but %s remain", left)
			}
		})
	}
}

// Azure fails every creation. The spec then moves to another cluster and to a subnet that does not exist.
// A neighbor connects the name to the first cluster from another subnet. TiDB Cloud shows that cluster's
// service without its resource ID during the cleanup, which must leave the neighbor's connection alone.
func TestCleanupWithoutTheServiceIDSparesAWorkingNeighbor(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T) (w testbed, moved, neighbor endpoint.Spec) {
		w = newTestbed(t, simulator.Options{})
		moved, _ = w.another(simulator.Cluster{})
		w.activeService(moved)
		moved.SubnetID.Name = "missing"
		neighbor = w.Spec
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.refuseCreations()
		return w, moved, neighbor
	}
	bubble(t, "finalizer", func(t *testing.T) {
		w, moved, neighbor := start(t)
		state := w.callUntilError((*endpoint.Client).Reconcile, w.Spec, "")
		w.Simulator.ClearFaults()
		for range 3 {
			state = w.callUntilError((*endpoint.Client).Reconcile, moved, state)
			time.Sleep(time.Hour)
		}
		theirs := w.connect(neighbor)
		client := w.clientWithoutTheServiceID(theirs.ServiceID)
		for range 100 {
			result, err := client.ReconcileDisconnect(t.Context(), moved, &endpoint.ReconcileOptions{State: state})
			if errors.Is(err, endpoint.CodeNotReady) {
				break
			}
			if check(t, err); result.Action == endpoint.ActionNone {
				break
			}
			state = result.State
			time.Sleep(result.After)
		}
		if !w.works(theirs) {
			t.Error("the finalizer has deleted the registration of a neighbor's working endpoint")
		}
	})
	bubble(t, "fleet", func(t *testing.T) {
		w, moved, neighbor := start(t)
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		check(t, fleet.Set(moved))
		finishSaved(t, w.Client, fleet)
		theirs := w.connect(neighbor)
		fleet.LookNow()
		finishSaved(t, w.clientWithoutTheServiceID(theirs.ServiceID), fleet)
		if !w.works(theirs) {
			t.Error("the fleet has deleted the registration of a neighbor's working endpoint")
		}
	})
}

// clientWithoutTheServiceID returns a client to which TiDB Cloud does not show the resource ID of a service.
func (w testbed) clientWithoutTheServiceID(id string) *endpoint.Client {
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || !strings.HasSuffix(r.URL.Path, "/privateLinkService") {
			return response, err
		}
		body, err := io.ReadAll(response.Body)
		body = bytes.ReplaceAll(body, []byte(id), nil)
		response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		return response, err
	})
}
