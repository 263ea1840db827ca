package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/events"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An object has two endpoints after a move to another resource group, and the finalizer gives up on
// both. The events name each endpoint that remains.
func TestEventsNameEveryEndpointThatRemains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		first := object.Status.EndpointID
		object.Spec.SubnetID = o.clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "other", Name: "other", AddressPrefix: "10.1.0.0/16"})
		check(t, o.kube.Update(t.Context(), object))
		o.connected(object)
		second := object.Status.EndpointID
		o.hideCluster()
		o.deleted(object)

		var told string
		for len(o.recorder.Events) > 0 {
			told += <-o.recorder.Events
		}
		for _, id := range []string{first, second} {
			if o.exists(id) && (!strings.Contains(told, id) || !strings.Contains(o.log.String(), id)) {
				t.Errorf("%s remains, but is missing from the events or the log:\n%s\n%s", id, told, &o.log)
			}
		}
	})
}

// An object loses its status, and its spec gets another subnet. The finalizer keeps the working endpoint, and
// its event does not advise deleting that endpoint in Azure.
func TestEventWarnsThatAKeptEndpointMayBeInUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		id := object.Status.EndpointID
		object.Status = PrivateEndpointStatus{}
		check(t, o.kube.Status().Update(t.Context(), object))
		var err error
		object.Spec.SubnetID, err = o.clouds.Simulator.AddSubnet(object.Spec.SubnetID, "other", "")
		check(t, err)
		check(t, o.kube.Update(t.Context(), object))
		o.deleted(object)

		const want = "; check the cluster, the node group, the subnet and the endpoint name. " +
			"Make sure that the endpoint is yours, because it may be in use and a deletion drops its connections"
		if n := len(o.recorder.Events); n != 1 {
			t.Fatalf("got %d events, want 1", n)
		}
		if event := <-o.recorder.Events; !strings.HasSuffix(event, want) || !o.exists(id) {
			t.Errorf("got the event %q, want the endpoint to remain and the remedy %q", event, want)
		}
	})
}

// The API server limits the length of a note, and the recorder merges similar events.
func TestLongMessageReachesTheAPIServer(t *testing.T) {
	b := newTestbed(t)
	options, err := managerOptions()
	check(t, err)
	clientset, err := kubernetes.NewForConfig(b.account)
	check(t, err)
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: clientset.EventsV1()})
	check(t, broadcaster.StartRecordingToSinkWithContext(t.Context()))
	defer broadcaster.Shutdown()
	check(t, b.kube.Create(t.Context(), b.sample))

	const words = 300
	r := &reconciler{events: broadcaster.NewRecorder(options.Scheme, "test")}
	r.reportLeftovers(t.Context(), b.sample, strings.Repeat("é-endpoint ", words)+strings.Repeat("x", 2*maxNote))
	await(t, "the whole message", func(ctx context.Context) bool {
		list, notes := &corev1.EventList{}, ""
		check(t, b.kube.List(ctx, list))
		for _, event := range list.Items {
			if event.Reason == "NotFullyDeleted" {
				notes += event.Message + "\n"
			}
		}
		return strings.Count(notes, "é-endpoint") == words && strings.Count(notes, "x") == 2*maxNote
	})
}
