package regression

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A saved removal is canceled at a restart. The resumed step sees a working endpoint. Another Remove
// is canceled before any step. No deletion was ever sent.
func TestSecondCanceledRemovalDeletesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		reload(t, fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		if w.deletions() != 0 {
			t.Fatal("a deletion has begun")
		}
		if finishSaved(t, w.Client, fleet); !w.works(mine) {
			t.Errorf("the working endpoint was deleted, although both removals were canceled before any deletion")
		}
	})
}

// Terraform replaces a member's endpoint. A removal is canceled before any step.
func TestCanceledRemovalSparesTerraformsEndpoint(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"seen missing", "restart"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(spec.EndpointID)
			if name == "seen missing" {
				fleet.LookNow()
				finishSaved(t, w.Client, fleet)
			}
			theirs := w.createInAzure(spec, w.ServiceID)
			time.Sleep(time.Hour)
			fleet.Remove(spec.EndpointID)
			if name == "restart" {
				reload(t, fleet)
			}
			check(t, fleet.Set(spec))
			if name == "restart" {
				w.resume(fleet)
			}
			finishSaved(t, w.Client, fleet)
			now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			if err != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Errorf("Terraform's endpoint was deleted, although the removal was canceled before any step (%v)", err)
			}
		})
	}
}

// Only a registration is left. Remove and Set move the member to a node group that was just added.
func TestRemovalIsRememberedWhileTheServiceIsCreated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		short, named := w.Spec, w.Spec
		short.NodeGroup.ID = ""
		old := w.connect(short).Connection
		w.deleteInAzure(short.EndpointID)
		time.Sleep(15 * time.Minute)
		named.NodeGroup.ID = w.addNodeGroup()
		fleet := fleetOf(t, short)
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(named))
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; m.Err == nil && m.Message == "" && w.stateOf(old.ID) != "" {
			t.Errorf("the member is ready at %s, and the registration that was to be removed is still %s at %s", m.Endpoint.PrivateIPAddress, w.stateOf(old.ID), old.PrivateIPAddress)
		}
	})
}

// The spec follows an endpoint that was moved by hand. While the fleet cleans up at the former cluster,
// the endpoint is deleted in Azure and the member is removed.
func TestRemoveCleansUpAtBothClusters(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 12} {
		bubble(t, fmt.Sprint(n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			other, _ := w.another(simulator.Cluster{})
			w.connect(other)
			check(t, fleet.Set(other))
			for range n {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.deleteInAzure(w.Spec.EndpointID)
			fleet.Remove(other.EndpointID)
			if finishSaved(t, w.Client, fleet); fleet.Len() == 0 && w.remains() != "" {
				t.Errorf("remains: %s", w.remains())
			}
		})
	}
}
