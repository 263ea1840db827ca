package regression

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Another team uses the name of a disconnected endpoint in another subnet. WaitUntilActive on the first
// team's Endpoint reads TiDB Cloud, and then fails because Azure is unavailable. Without a Refresh,
// ConnectionString must not return the other team's host.
func TestConnectionStringAfterHalfARead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ep, theirs := w.disconnectedHandle()
		host := w.connect(theirs).Connection.Host
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
		if err := ep.WaitUntilActive(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("WaitUntilActive does not report the outage:", err)
		}
		text, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		wantCode(t, err, endpoint.CodeNotReady)
		if strings.Contains(text, host) {
			t.Error("the deleted endpoint has a connection string with the host name of another subnet's endpoint")
		}
	})
}

// Another team creates an endpoint in another subnet with the name of a disconnected one, and has not
// accepted it yet. Azure does not show it to Unregister on the first team's Endpoint, which must not
// reject the other team's connection.
func TestUnregisterSparesADiscoveredNeighbor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"one read misses it", "reads lag"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			ep, theirs := w.disconnectedHandle()
			if name == "reads lag" {
				check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
				time.Sleep(20 * time.Minute)
				w.startCreating(theirs)
				time.Sleep(55 * time.Second)
			} else {
				w.createInAzure(theirs, w.ServiceID)
				time.Sleep(time.Hour)
				w.missOnce(theirs)
			}
			err := ep.Unregister(t.Context(), nil)
			wantCode(t, err, endpoint.CodeMismatch)
			time.Sleep(time.Hour)
			if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
				t.Errorf("Unregister returns %v, and has left the neighbor's endpoint %s", err, status)
			}
			w.wantClouds("tidb: Pending DISCOVERED")
		})
	}
	cases.Run()
}

// An Endpoint is obtained for a registration whose private endpoint is gone. Another team then creates an
// endpoint with that name in another subnet, while the registration remains. Delete must spare it.
func TestDeleteOfALeftoverSparesANeighborsNewEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		ep, theirs := w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		w.createInAzure(theirs, w.ServiceID)
		time.Sleep(time.Hour)
		err := ep.Delete(t.Context(), nil)
		wantCode(t, err, endpoint.CodeMismatch)
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

// An Endpoint is obtained while TiDB Cloud still shows the registration of a deleted endpoint as PENDING. Another
// team then uses the name in another subnet. Delete must spare that team's endpoint.
func TestDeleteSparesTheSuccessorOfAPendingRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connectByHand(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		ep, theirs := w.handle(w.clientSeeing("PENDING", "FAILED")), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(theirs, w.ServiceID)
		err := ep.Delete(t.Context(), nil)
		if !errors.Is(err, endpoint.ErrMismatch) || len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("got %v, want a mismatch that keeps the other team's endpoint", err)
		}
		w.wantClouds("tidb: Pending FAILED")
	})
}

// An Endpoint is obtained for a FAILED registration whose private endpoint was deleted an hour ago. Another team
// replaces the registration with that of its own endpoint in another subnet, which TiDB Cloud does quickly.
// TiDB Cloud's reads lag by 100 seconds and still show the old registration. Delete must spare the new endpoint.
func TestDeleteOfALeftoverSparesANeighborWhileTiDBCloudLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{ConnectionDeletion: 10 * time.Second}})
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		replica := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		ep, old, theirs := w.handle(replica.process()), w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		created := w.createInAzure(theirs, w.ServiceID)
		time.Sleep(time.Hour)
		start := time.Now()
		replica.lagFor(100 * time.Second)
		check(t, old.Unregister(t.Context(), nil))
		w.register(theirs, created.PrivateIPAddress)
		time.Sleep(95*time.Second - time.Since(start))
		err := ep.Delete(t.Context(), nil)
		wantCode(t, err, endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// An Endpoint is obtained while TiDB Cloud still shows the registration of a deleted endpoint as PENDING.
// Over two minutes later, another team uses the name in another subnet. Accept must not make
// that team's endpoint the caller's, so a Delete that rolls back must spare it.
func TestAcceptOfAPendingLeftoverAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connectByHand(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		ep, theirs := w.handle(w.clientSeeing("PENDING", "FAILED")), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(130 * time.Second)
		w.createInAzure(theirs, w.ServiceID)
		check(t, ep.Accept(t.Context(), nil))
		err := ep.Delete(t.Context(), nil)
		wantCode(t, err, endpoint.CodeMismatch)
		w.wantClouds("tidb: Pending FAILED")
	})
}

// An Endpoint is obtained for a registration whose private endpoint is gone, and another team then uses the name.
// Delete spares that endpoint. Like Disconnect, its error must say that the caller's registration remains.
func TestDeleteOfALeftoverReportsThatTheRegistrationRemains(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		left := w.connect(w.Spec).Connection.ID
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		ep, theirs := w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(theirs, w.ServiceID)
		err := ep.Delete(t.Context(), nil)
		if !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("got %v, want a mismatch", err)
		}
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "still has") {
			t.Fatal("Disconnect does not report the registration:", err)
		}
		if w.stateOf(left) != "ACTIVE" || !strings.Contains(err.Error(), "still has") {
			t.Error("the error does not say that the registration remains:", err)
		}
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

// An Endpoint is obtained for a leftover registration whose name now belongs to a rejected endpoint of another
// cluster. Delete spares that endpoint. It must still do so after the Endpoint's own cluster has been deleted.
func TestDeleteSparesAnEndpointThatItHasSeenAtAnotherCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(theirs, w.activeService(theirs))
		w.reject(theirs)
		time.Sleep(time.Hour)
		ep := w.handle(w.Client)
		if err := ep.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatal("the first Delete returns", err)
		}
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		err = ep.Delete(t.Context(), nil)
		wantCode(t, err, endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected DISCOVERED")
	})
}

// An Endpoint is obtained for a leftover registration whose name belongs to another team's endpoint, in another subnet
// and for another cluster. After the leftover has been unregistered, that team moves its endpoint to the first cluster.
// The caller has never had an endpoint in that subnet, so a repeated removal must spare the working connection.
func TestHandleOfALeftoverAdoptsNoSubnetFromAnotherCluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, method := range []string{"Unregister", "Delete"} {
		addBubble(cases, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			theirs, _ := w.another(simulator.Cluster{})
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			w.connect(theirs)
			ep := w.handle(w.Client)
			check(t, ep.Unregister(t.Context(), nil))
			check(t, w.process().Disconnect(t.Context(), theirs, nil))
			time.Sleep(time.Hour)
			theirs.NodeGroup = w.Spec.NodeGroup
			seen := w.connect(theirs)
			wantCode(t, w.call(ep, method), endpoint.CodeMismatch)
			w.wantWorking(seen)
		})
	}
	cases.Run()
}

// Another team has just registered an endpoint with the name of a disconnected one, and Azure's reads lag
// by 90 seconds. Unregister on the first team's Endpoint must spare the new registration.
func TestUnregisterSparesANeighborWhileAzureLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 90 * time.Second, Steady: true}})
		ep, theirs := w.disconnectedHandle()
		theirs.PrivateIPAddress = "10.0.0.9"
		poller, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), theirs.EndpointID, privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: theirs.SubnetID, Service: w.ServiceID, PrivateIPAddress: theirs.PrivateIPAddress,
		}, nil)
		check(t, err)
		for !poller.Done() {
			time.Sleep(5 * time.Second)
			_, err := poller.Poll(t.Context())
			check(t, err)
		}
		group := ep.Snapshot().Connection.NodeGroup
		registered, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
			EndpointID: theirs.EndpointID.String(), PrivateIPAddress: theirs.PrivateIPAddress,
		}, nil)
		check(t, err)
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		time.Sleep(time.Hour)
		w.wantActive(registered.PrivateEndpointConnectionID)
	})
}

// The cluster of an Endpoint is deleted, and another team uses the name in the same subnet for its own
// cluster. Delete must spare that endpoint, even if its connection is Rejected.
func TestDeleteSparesARejectedEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs, _ := w.another(simulator.Cluster{})
		ep, _ := w.disconnectedHandle()
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		w.connect(theirs)
		w.reject(theirs)
		time.Sleep(time.Hour)
		if err := ep.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Errorf("the error is %v and %s remain, want ErrMismatch and the other team's endpoint", err, w.remains())
		}
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// An endpoint has been unregistered. Another team deletes it, creates one with its name in another subnet and
// registers that. Azure's reads still show the Disconnected endpoint. A repeated Unregister on the first
// Endpoint must spare the new registration.
func TestUnregisterSparesANeighborWhileAzureShowsThePredecessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		ep, theirs := w.handle(w.Client), w.Spec
		check(t, ep.Unregister(t.Context(), nil))
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		time.Sleep(30 * time.Second)
		w.connectByHand(theirs)
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// An Endpoint knows no registration, because it was refreshed after Unregister or was never accepted. Another team
// deletes the private endpoint, creates one with its name in another subnet and registers that with another IP
// address. Azure's reads still show the old endpoint. Unregister must spare the new registration.
func TestUnregisterWithoutAKnownRegistrationSparesANeighborWhileAzureLags(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"refreshed after Unregister", "never accepted"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			var ep *endpoint.Endpoint
			if name == "never accepted" {
				w.createInAzure(w.Spec, w.ServiceID)
				ep = w.handle(w.Client)
			} else {
				w.connect(w.Spec)
				ep = w.handle(w.Client)
				check(t, ep.Unregister(t.Context(), nil))
				check(t, ep.Refresh(t.Context(), nil))
			}
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
			time.Sleep(time.Hour)
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(30 * time.Second)
			registration := w.connectByHand(theirs)
			wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
			time.Sleep(time.Hour)
			w.wantActive(registration)
		})
	}
	cases.Run()
}

// An endpoint is removed, and an hour later another team uses its name in another subnet. However the
// first team obtained its Endpoint, every method reports the mismatch and changes nothing.
func TestOldHandleSparesANeighbor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		obtain       func(testbed) (*endpoint.Endpoint, endpoint.Spec)
		leftover     bool // only a registration exists, which the Endpoint unregisters
		otherProcess bool // another client disconnects the endpoint
		missed       bool // one read misses the neighbor's endpoint
	}{
		"Connect":                        {obtain: testbed.connectedHandle},
		"Connect, one missed read":       {obtain: testbed.connectedHandle, missed: true},
		"service that was being created": {obtain: testbed.earlyHandle},
		"Connect with a lost acceptance": {obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			return w.connectWithALostAcceptance(false), w.Spec
		}},
		"ConnectAll with a lost acceptance": {obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			return w.connectWithALostAcceptance(true), w.Spec
		}},
		"missed by its first read": {obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			w.connect(w.Spec)
			w.missOnce(w.Spec)
			ep := w.handle(w.Client)
			check(w.t, w.call(ep, "WaitUntilActive"))
			return ep, w.Spec
		}},
		"DISCOVERED entry without an ID": {otherProcess: true, obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Minute)
			w.missOnce(w.Spec)
			return w.handle(w.clientSeeing("", w.Simulator.Snapshot().Connections[0].ID)), w.Spec
		}},
		"deleted in Azure": {leftover: true, obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			w.deleteInAzure(w.connect(w.Spec).ID)
			return w.handle(w.Client), w.Spec
		}},
		"half disconnected": {leftover: true, obtain: func(w testbed) (*endpoint.Endpoint, endpoint.Spec) {
			w.connect(w.Spec)
			w.disconnectHalfway(w.Client, w.Spec)
			return w.handle(w.Client), w.Spec
		}},
	} {
		for _, method := range []string{"Accept", "WaitUntilActive", "Unregister", "Delete"} {
			addBubble(cases, name+"/"+method, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{Record: true})
				ep, spec := test.obtain(w)
				switch {
				case test.leftover:
					check(t, ep.Unregister(t.Context(), nil))
				case test.otherProcess:
					check(t, w.process().Disconnect(t.Context(), spec, nil))
				default:
					check(t, w.Client.Disconnect(t.Context(), spec, nil))
				}
				time.Sleep(time.Hour)
				spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
				clouds := "tidb: Approved ACTIVE"
				if method == "Accept" {
					w.createInAzure(spec, w.activeService(spec))
					clouds = "tidb: Pending DISCOVERED"
				} else {
					w.connect(spec)
				}
				if test.missed {
					w.missOnce(spec)
				}
				wantCode(t, w.call(ep, method), endpoint.CodeMismatch)
				if method == "WaitUntilActive" {
					_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
					if test.leftover || test.otherProcess { // these Endpoints were never ready
						wantCode(t, err, endpoint.CodeNotReady)
					} else {
						wantCode(t, err, endpoint.CodeMismatch)
					}
				}
				w.wantClouds(clouds)
			})
		}
	}
	cases.Run()
}

// Disconnect deletes only the private endpoint, and its name and IP address are then used for another
// cluster. The old Endpoint must not become ready again or give a connection string.
func TestOldHandleRejectsAnEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, obtain := range map[string]func(testbed) (*endpoint.Endpoint, endpoint.Spec){
		"Connect": testbed.connectedHandle, "service that was being created": testbed.earlyHandle,
	} {
		for method, code := range map[string]endpoint.Code{"Refresh": "", "WaitUntilActive": endpoint.CodeMismatch} {
			addBubble(cases, name+"/"+method, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				ep, spec := obtain(w)
				w.disconnectHalfway(w.Client, spec)
				time.Sleep(time.Hour)
				other, _ := w.another(simulator.Cluster{})
				w.connect(other)
				wantCode(t, w.call(ep, method), code)
				_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
				wantCode(t, err, endpoint.CodeMismatch)
			})
		}
	}
	cases.Run()
}

// A private endpoint was re-created after it was registered, so the caller unregisters it in order to accept
// it again. Unregister times out and is repeated. It must keep the DISCOVERED entry of the new endpoint,
// whose deletion would disconnect that endpoint permanently.
func TestResumedUnregisterSparesTheRecreatedEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		pause   time.Duration
		refresh bool
	}{
		"at once":                        {},
		"ten minutes later":              {pause: 10 * time.Minute},
		"refreshed before the discovery": {pause: time.Minute, refresh: true},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.leaveRegistration()
			createAndWait(w, w.Spec)
			ep := w.handle(w.Client)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			wantCode(t, ep.Unregister(ctx, nil), endpoint.CodeTimeout)
			time.Sleep(test.pause)
			if test.refresh {
				if check(t, ep.Refresh(t.Context(), nil)); ep.Snapshot().Connection.Status != "" {
					t.Fatal("TiDB Cloud already lists the endpoint")
				}
			}
			check(t, ep.Unregister(t.Context(), nil))
			w.wantClouds("tidb: Pending DISCOVERED")
		})
	}
	cases.Run()
}

func TestCreateEndpointDoesNotReturnWhatWasDeletedWhileReadsFailed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		failedReads int // before the deletion
		reused      bool
	}{
		"deleted before the first read":    {0, false},
		"name reused before the last read": {5, true},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.replaceable(simulator.EndpointStateRejected)
			failing := startingIn(time.Second)
			deletion := w.on(readsService, failing, skipping(test.failedReads)).once().before(func() {
				w.deleteInAzure(w.Spec.EndpointID)
				if test.reused {
					w.startCreating(w.inAnotherNetwork())
				}
			})
			service, err := w.process(deletion, w.on(readsService, failing).respond(tidbDenied)).Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
			wantCode(t, err, endpoint.CodePermissionDenied)
			w.wantDeletions(1)
		})
	}
}

func TestRejectDoesNotResendItsDeletionAfterAnAcceptance(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		address := w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress
		time.Sleep(time.Hour)
		client := w.process(w.on(deletes).once().respond(func(r *http.Request) (*http.Response, error) {
			w.register(w.Spec, address)
			return tidbUnavailable(r)
		}))
		wantCode(t, w.handle(client).Reject(t.Context(), nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}
