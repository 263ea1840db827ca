package regression

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A connected endpoint is deleted in both clouds and re-created for the cluster's second node group. The caller names
// only the cluster, and gets the endpoint while a stale list of the default node group still shows the deleted
// registration. An hour later, Unregister must report the mismatch instead of succeeding while the connection works.
func TestUnregisterThroughTheFormerNodeGroupAfterAStaleRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		moved := w.Spec
		moved.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		second, err := w.process().Service(t.Context(), moved.NodeGroup, nil)
		check(t, err)
		target, err := privatelink.ParsePrivateLinkServiceID(second.Snapshot().ResourceID)
		check(t, err)
		old := w.connect(w.Spec).Connection.ID
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.unregister()
		w.createInAzure(moved, target)
		if w.stateOf(old) != "" {
			t.Fatal("the old registration is not gone")
		}
		ep := w.handle(w.Client)
		seen := w.connect(moved)
		time.Sleep(time.Hour)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.works(seen) {
			t.Error("Unregister succeeds, but the registration is ACTIVE and the connection works")
		}
	})
}

// Two endpoint services have the same name, and an endpoint connects to the second by alias. The caller gets it from
// the first, which has never listed it, while the connection is not Approved. Unregister must not succeed while the
// registration remains.
func TestUnregisterOfAnUnapprovedAliasThroughAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	for _, status := range []string{"Pending", "Rejected"} {
		bubble(t, status, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			second, ids := w.another(simulator.Cluster{})
			alias := w.alias(ids.ServiceID)
			registration := w.register(second, w.createInAzure(second, alias).PrivateIPAddress)
			if status == "Rejected" {
				time.Sleep(time.Hour)
				check(t, w.Simulator.RejectConnection(second.EndpointID.String(), "no"))
			}
			ep := w.handle(w.clientSeeing(w.alias(w.ServiceID.String()).Name, alias.Name))
			time.Sleep(time.Hour)
			err := ep.Unregister(t.Context(), nil)
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
				t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
			}
		})
	}
}

// An endpoint is connected to a cluster's second node group. The caller names only the cluster, and so gets the
// endpoint from the service of the default node group. Like Delete and Disconnect, Unregister must report the
// mismatch. It must not succeed while TiDB Cloud lists the registration and the connection works.
func TestUnregisterThroughTheServiceOfAnotherNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		seen := w.connect(spec)
		service, err := w.Client.Service(t.Context(), endpoint.NodeGroupID{Cluster: spec.NodeGroup.Cluster}, nil)
		check(t, err)
		ep, err := service.Endpoint(t.Context(), spec.EndpointID.String(), nil)
		check(t, err)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.works(seen) {
			t.Error("Unregister succeeds, but the registration is ACTIVE and the connection works")
		}
	})
}

// An endpoint is registered with a cluster's second node group, and its connection is then rejected. The caller
// names only the cluster, and so gets the endpoint from the service of the default node group. As for a working
// endpoint, Unregister must report the mismatch instead of succeeding while the registration remains.
func TestUnregisterOfARejectedEndpointThroughTheServiceOfAnotherNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		registration := w.connect(spec).Connection.ID
		check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		service, err := w.Client.Service(t.Context(), endpoint.NodeGroupID{Cluster: spec.NodeGroup.Cluster}, nil)
		check(t, err)
		ep, err := service.Endpoint(t.Context(), spec.EndpointID.String(), nil)
		check(t, err)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
			t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
		}
	})
}

// The caller gets a working endpoint from the service of another cluster, which is still being created and has no
// resource ID. Unregister must not succeed while the endpoint stays registered and Approved.
func TestUnregisterThroughAServiceThatIsStillBeingCreated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		seen := w.connect(w.Spec)
		other, _ := w.another(simulator.Cluster{JustCreated: true})
		service, err := w.Client.Service(t.Context(), other.NodeGroup, nil)
		check(t, err)
		ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
		check(t, err)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady)
		if time.Sleep(time.Hour); err == nil && w.works(seen) {
			t.Error("Unregister succeeds, but the registration is ACTIVE and the connection works")
		}
	})
}

// An endpoint is connected to a cluster's second node group. The caller names only the cluster, so its Endpoint
// shows a private endpoint of another service. That private endpoint is then deleted in Azure, as the error of
// Delete advises. Neither removal must succeed while TiDB Cloud still has the registration.
func TestRemovalThroughAnotherNodeGroupAfterADeletionInAzure(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Unregister", "Delete"} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.NodeGroup.ID = w.addNodeGroup()
			time.Sleep(time.Hour)
			registration := w.connect(spec).Connection.ID
			service, err := w.Client.Service(t.Context(), endpoint.NodeGroupID{Cluster: spec.NodeGroup.Cluster}, nil)
			check(t, err)
			ep, err := service.Endpoint(t.Context(), spec.EndpointID.String(), nil)
			check(t, err)
			w.deleteInAzure(spec.EndpointID)
			if method == "Delete" {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			} else {
				err = ep.Unregister(t.Context(), nil)
			}
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
				t.Error("the call succeeds, and the registration is", w.stateOf(registration))
			}
		})
	}
}

// An endpoint is moved to a cluster's second node group. The caller names only the cluster, and gets the endpoint
// while a stale list of the default node group still shows it as DISCOVERED. An hour later that node group has no
// registration, so Unregister must report the mismatch instead of succeeding while the connection works.
func TestUnregisterThroughTheFormerNodeGroupAfterAStaleList(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		moved := w.Spec
		moved.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		second, err := w.process().Service(t.Context(), moved.NodeGroup, nil)
		check(t, err)
		target, err := privatelink.ParsePrivateLinkServiceID(second.Snapshot().ResourceID)
		check(t, err)
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		w.deleteInAzure(w.Spec.EndpointID)
		w.createInAzure(moved, target)
		ep := w.handle(w.Client)
		seen := w.connect(moved)
		time.Sleep(time.Hour)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.works(seen) {
			t.Error("Unregister succeeds, but the registration is ACTIVE and the connection works")
		}
	})
}

// Two endpoint services have the same name, and an endpoint connects to the second by alias. The caller gets it from
// the first, which has never listed it. Unregister must not succeed while the connection works.
func TestUnregisterOfAnAliasThroughAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		registration := w.connect(second).Connection.ID
		ep := w.handle(w.clientSeeing(w.alias(w.ServiceID.String()).Name, alias.Name))
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady)
		if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
			t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
		}
	})
}

// An endpoint that was never accepted is moved to a cluster's second node group and accepted there. The caller names
// only the cluster, and a stale list of the default node group still shows the endpoint as DISCOVERED. TiDB Cloud
// responds to one deletion with status 503. No read shows a registration in this node group and nothing is
// deleted, so Unregister must report the mismatch, as it does without the 503.
func TestUnregisterThroughTheFormerNodeGroupAfterAFailedDeletion(t *testing.T) {
	t.Parallel()
	for _, outage := range []bool{false, true} {
		bubble(t, fmt.Sprint("outage ", outage), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
			moved := w.Spec
			moved.NodeGroup.ID = w.addNodeGroup()
			time.Sleep(time.Hour)
			second, err := w.process().Service(t.Context(), moved.NodeGroup, nil)
			check(t, err)
			target, err := privatelink.ParsePrivateLinkServiceID(second.Snapshot().ResourceID)
			check(t, err)
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			w.deleteInAzure(w.Spec.EndpointID)
			registration := w.register(moved, w.createInAzure(moved, target).PrivateIPAddress)
			ep := w.handle(w.Client)
			if status := ep.Snapshot().Connection.Status; status != endpoint.StatusDiscovered {
				t.Fatal("the stale list shows the endpoint as", status)
			}
			if outage {
				w.failNextUnregistration()
			}
			err = ep.Unregister(t.Context(), nil)
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
				t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
			}
		})
	}
}
