package regression

import (
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An acceptance failed, the private endpoint was deleted, and its name now serves a second cluster. One response
// gives the first cluster's service the resource ID of the second. The audit must not call the working
// private endpoint safe to delete because of that single read.
func TestAuditSparesASuccessorAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		second, other := w.another(simulator.Cluster{})
		seen := w.connect(second)
		client := w.process(w.wrongServiceID(other.ServiceID))
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		w.wantWorking(seen)
		wantFindings(t, audit, "tidb: Dead")
	})
}

// Another team uses the name of a disconnected endpoint in another subnet. One response, from either cloud, has a
// wrong resource ID for the endpoint service. Unregister on the first team's Endpoint must spare the working connection.
func TestUnregisterSparesANeighborAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for cloud, path := range map[string]string{"Azure": "/privateEndpoints/", "TiDB Cloud": "/privateLinkService"} {
		addBubble(cases, cloud, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			_, other := w.another(simulator.Cluster{})
			wrong := w.on(pathHas(path)).later().once().rewrite(w.ServiceID.String(), other.ServiceID)
			client := w.process(wrong)
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
			check(t, err)
			check(t, client.Disconnect(t.Context(), w.Spec, nil))
			time.Sleep(time.Hour)
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			seen := w.connect(theirs)
			wrong.enable(true)
			check(t, service.Refresh(t.Context(), nil))
			wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
			w.wantWorking(seen)
		})
	}
	cases.Run()
}

// Another team uses the name of a disconnected endpoint in another subnet, and one response of Azure omits the
// subnet. The first team's Endpoint must neither delete nor adopt that endpoint, so a later Delete must spare it too.
func TestOneReadWithoutASubnetAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, method := range []string{"Accept", "WaitUntilActive", "Unregister"} {
		addBubble(cases, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			client, omit := w.clientOmittingOnce()
			ep, theirs := w.handleOfAReusedName(client)
			seen := w.connect(theirs)
			omit("subnet")
			wantCode(t, w.call(ep, method), endpoint.CodeMismatch)
			time.Sleep(time.Hour)
			wantCode(t, w.call(ep, "Delete"), endpoint.CodeMismatch)
			w.wantWorking(seen)
		})
	}
	cases.Run()
}

// A new endpoint is refreshed, and that response omits the subnet. The endpoint is later disconnected, and another
// team uses the name in another subnet. The Endpoint must remember its subnet, so Delete must spare that connection.
func TestRefreshWithoutASubnetKeepsTheKnownSubnet(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		client, omit := w.clientOmittingOnce()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		omit("subnet")
		check(t, ep.Refresh(t.Context(), nil))
		_, theirs := w.handleOfAReusedName(w.process())
		seen := w.connect(theirs)
		wantCode(t, w.call(ep, "Delete"), endpoint.CodeMismatch)
		w.wantWorking(seen)
	})
}

// Another team's working endpoint has the spec's name. One response of Azure omits the property in which
// it differs from the spec. Disconnect must keep the endpoint and report ErrMismatch.
func TestDisconnectSparesANeighborAfterOneIncompleteRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, omitted := range []string{"subnet", "networkInterfaces"} {
		addBubble(cases, omitted, func(t *testing.T) {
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
			w.wantWorking(theirs)
			wantCode(t, err, endpoint.CodeMismatch)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// An acceptance failed, the private endpoint was deleted in Azure, and its name now serves a second cluster in the
// same subnet. One response gives the first cluster's service the resource ID of the second. Removing the first
// cluster's endpoint must not delete the working one because of that single read.
func TestRemovalSparesASuccessorAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, call := range []string{"Delete", "Disconnect"} {
		addBubble(cases, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.failAcceptance()
			second, other := w.another(simulator.Cluster{})
			wrong := w.wrongServiceID(other.ServiceID).later()
			client := w.process(wrong)
			ep := w.handle(client)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			seen := w.connect(second)
			wrong.enable(true)
			var err error
			if call == "Delete" {
				err = ep.Delete(t.Context(), nil)
			} else {
				err = client.Disconnect(t.Context(), w.Spec, nil)
			}
			wantCode(t, err, endpoint.CodeMismatch)
			w.wantWorking(seen)
			w.wantClouds("tidb: Approved FAILED ACTIVE")
		})
	}
	cases.Run()
}

// Another team has connected an endpoint in another subnet with the name of a disconnected one. One read of
// Azure misses it, and a proxy then responds instead of Azure. Unregister must spare that team's registration.
func TestProxyDoesNotConfirmThatANeighborsEndpointIsGone(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ep, theirs := w.disconnectedHandle()
		seen := w.connect(theirs)
		time.Sleep(time.Hour)
		w.missOnce(theirs)
		w.proxyAfterOneRead("azure")
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeUnavailable)
		time.Sleep(time.Hour)
		w.wantWorking(seen)
	})
}

// A neighbor's endpoint has a dynamic address, is not accepted yet, and its last update failed. Connect is
// called with the same name and another address, and one read misses the network interface. Connect must
// report ErrMismatch and leave the address as it is.
func TestRepairKeepsTheAddressOfAnUnregisteredNeighborAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs, mine := w.endpointWithAFailedUpdate(), w.Spec
		mine.PrivateIPAddress = "10.0.0.50"
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: theirs.NetworkInterfaceID, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
		}))
		_, err := w.process().Connect(t.Context(), mine, nil)
		wantCode(t, err, endpoint.CodeMismatch)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		if check(t, err); now.PrivateIPAddress != theirs.PrivateIPAddress {
			t.Errorf("Connect has moved the neighbor's endpoint from %s to %s", theirs.PrivateIPAddress, now.PrivateIPAddress)
		}
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// Terraform has re-created an endpoint at another address, so Connect deletes only the old registration.
// The next read of Azure wrongly shows the connection as Disconnected. Connect must keep the endpoint.
func TestReplacementKeepsASuccessorAfterOneWrongConnectionStatus(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec, old, theirs := w.recreateAtAnotherAddress()
		client := w.process(w.on(readsEndpoint(spec), w.whileState(old, "")).once().rewrite(`"Pending"`, `"Disconnected"`))
		connected, err := client.Connect(t.Context(), spec, nil)
		if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Error("Connect has deleted Terraform's endpoint because of one read")
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A neighbor's rejected endpoint connects by alias to another service with the same name, and is registered
// there. One list of the project's connections is incomplete. Disconnect must keep the endpoint.
func TestDisconnectSparesADeadAliasAfterOneIncompleteList(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, omissions := range map[string]int{"complete lists": 0, "one incomplete list": 1} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs, ids := w.another(simulator.Cluster{})
			mine, alias := w.alias(w.ServiceID.String()), w.alias(ids.ServiceID)
			w.register(theirs, w.createInAzure(theirs, alias).PrivateIPAddress)
			time.Sleep(time.Hour)
			w.reject(theirs)
			time.Sleep(time.Hour)
			client := w.process(
				w.on().rewrite(alias.Name, mine.Name),
				w.on(pathHas("/clusters/-/")).enable(omissions > 0).once().replace(noRegistrations),
			)
			err := client.Disconnect(t.Context(), w.Spec, nil)
			if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Fatal("Disconnect has deleted the neighbor's endpoint, and returns", err)
			}
			wantCode(t, err, endpoint.CodeMismatch)
			w.wantClouds("tidb: Rejected ACTIVE")
		})
	}
	cases.Run()
}
