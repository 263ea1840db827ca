package regression

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Disconnect deletes a leftover registration, loses the response, and so confirms again that everything
// is gone. Meanwhile a neighbor connects the name with another IP address. The caller may not
// read network interfaces, but the neighbor's registration shows that address, so its endpoint must stay.
func TestDisconnectOfALeftoverSparesANeighborWithAnotherAddress(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for delay := time.Duration(0); delay <= 90*time.Second; delay += 45 * time.Second {
		addBubble(cases, fmt.Sprint("the neighbor starts after ", delay), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.PrivateIPAddress = "10.0.0.50"
			leftover := w.connect(spec).Connection.ID
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(time.Hour)

			client := w.process(w.on(readsInterface).respond(azureDenied), w.on(toTiDB, deletes).once().replace(connectionReset))
			done := make(chan error, 1)
			go func() { done <- client.Disconnect(t.Context(), spec, nil) }()
			for w.stateOf(leftover) == "ACTIVE" || w.stateOf(leftover) == "DELETING" {
				time.Sleep(time.Second)
			}
			time.Sleep(delay)
			theirs := w.connect(w.Spec)
			wantCode(t, <-done, endpoint.CodeMismatch)
			w.wantWorking(theirs)
		})
	}
	cases.Run()
}

// A neighbor reuses a name that has long been free, with another IP address, and replaces the leftover
// registration. The former owner, who may not read network interfaces, then calls Disconnect while TiDB
// Cloud's reads still show the leftover. Its address must not count as that of the neighbor's endpoint.
func TestStaleLeftoverDoesNotProveTheAddressOfAnApprovedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Approval: 10 * time.Second}})
		spec, neighbor := w.Spec, w.Spec
		spec.PrivateIPAddress, neighbor.MaxReplacements = "10.0.0.50", 1
		leftover := w.connect(spec).Connection.ID
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)
		replica := w.remember(func(client *endpoint.Client) {
			_, err := client.PlanDisconnect(t.Context(), spec, nil)
			check(t, err)
		})

		done := make(chan error, 1)
		go func() {
			_, err := w.process().Connect(t.Context(), neighbor, nil)
			done <- err
		}()
		for w.stateOf(leftover) == "ACTIVE" {
			time.Sleep(time.Second)
		}
		stale := replica.serve(toTiDB).enableFor(110 * time.Second)
		for w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus != "Approved" {
			time.Sleep(time.Second)
		}
		err := w.process(w.on(readsInterface).respond(azureDenied), stale).Disconnect(t.Context(), spec, nil)
		neighborErr := <-done
		if check(t, neighborErr); !errors.Is(err, endpoint.ErrMismatch) {
			t.Error("Disconnect did not report a mismatch:", err)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A registration is left over, and another team's rejected endpoint has its name, with another IP address in
// the same subnet. The credential may not read network interfaces. The leftover's address proves nothing
// about that endpoint, so Disconnect must spare it.
func TestLeftoverDoesNotProveTheAddressOfARejectedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ours, filler := w.Spec, w.Spec
		ours.PrivateIPAddress, filler.EndpointID.Name = w.connect(w.Spec).PrivateIPAddress, "filler"
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(filler, w.ServiceID)
		if w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress == ours.PrivateIPAddress {
			t.Fatal("the other team's endpoint has the same address")
		}
		w.reject(ours)
		time.Sleep(time.Hour)
		wantCode(t, w.withoutInterfaces().Disconnect(t.Context(), ours, nil), endpoint.CodeMismatch)
		w.wantClouds("filler: Pending DISCOVERED; tidb: Rejected ACTIVE")
	})
}

// A member that was rejected has never owned the endpoint of its name, whichever property differs.
func TestRemoveLeavesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for property, change := range mismatches() {
		for name, remove := range removers() {
			addBubble(cases, property+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				theirs, ours := w.connect(w.Spec), w.Spec
				change(w, &ours)
				fleet := fleetOf(t, ours)
				finishSaved(t, w.Client, fleet)
				if _, err := w.Client.PlanDisconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("PlanDisconnect: %v, want ErrMismatch", err)
				}
				if err := remove(t, w.Client, fleet); !errors.Is(err, endpoint.ErrMismatch) || !w.works(theirs) {
					t.Errorf("error %v after %d deletions, want ErrMismatch and none", err, w.deletions())
				}
			})
		}
	}
	cases.Run()
}

// An endpoint was deleted in the portal, which leaves its
// registration, and re-created under its name with the alias of another cluster's service. Cleaning up
// the first cluster must not touch the connection to the second.
func TestDisconnectLeavesAnAliasOfAnotherCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		second, ids := w.another(simulator.Cluster{})
		w.createInAzure(second, w.alias(ids.ServiceID))
		working := w.connect(second)
		wantCode(t, w.Client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
		w.wantWorking(working)
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
}

// Two teams share a resource group and choose the same name.
// Connect rejects the second spec, since the endpoint is in another subnet. The second program then
// cleans up after itself with the same spec. The first team's connection must keep working.
func TestDisconnectLeavesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs, ours := w.connect(w.Spec), w.Spec
		ours.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		if _, err := w.Client.Connect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("Connect gives %v, want ErrMismatch", err)
		}
		wantCode(t, w.Client.Disconnect(t.Context(), ours, nil), endpoint.CodeMismatch)
		w.wantWorking(theirs)
	})
}

// Two endpoint services have the same name. A leftover registration at the first is no evidence that
// an alias with this name refers to it.
func TestLeftoverRegistrationDoesNotClaimAnAlias(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		first := w.alias(w.connect(w.Spec).ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		working := w.connect(second)
		client := w.clientSeeing(first.Name, alias.Name)
		wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
		w.wantWorking(working)
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
}

// Disconnect deletes a leftover registration, whose endpoint was deleted an hour ago. Meanwhile a neighbor
// creates an endpoint with that name and another address, and its connection is rejected. The caller may not
// read network interfaces. Deleting the leftover proves nothing about that endpoint, so it must stay.
func TestDisconnectOfALeftoverSparesARejectedNeighborWithAnotherAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		leftover := w.connect(ours).Connection.ID
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		done := make(chan error, 1)
		go func() { done <- w.withoutInterfaces().Disconnect(t.Context(), ours, nil) }()
		for w.stateOf(leftover) == "ACTIVE" {
			time.Sleep(time.Second)
		}
		w.createInAzure(w.Spec, w.ServiceID)
		w.reject(ours)
		wantCode(t, <-done, endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected DISCOVERED")
	})
}

// Disconnect waits while TiDB Cloud slowly deletes a leftover registration. Meanwhile, another team uses
// the name for a second cluster whose service has the same name, by alias, and registers it. That connection
// is rejected. The endpoint is registered with the other service, so it must stay.
func TestDisconnectSparesADeadAliasThatAppearsWhileItWaitsForTiDBCloud(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{ConnectionDeletion: 30 * time.Minute}})
		first := w.alias(w.connect(w.Spec).ServiceID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		done := make(chan error, 1)
		go func() { done <- w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(10 * time.Minute)
		w.register(second, w.createInAzure(second, alias).PrivateIPAddress)
		time.Sleep(10 * time.Minute)
		w.reject(second)
		wantCode(t, <-done, endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// An endpoint is deleted in Azure during its acceptance, and a neighbor reuses the name with another IP
// address. TiDB Cloud has not noticed yet, and the caller may not read network interfaces. The PENDING
// registration shows only the address of the deleted endpoint, so Disconnect must keep the new one.
func TestPendingLeftoverDoesNotProveTheAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		spec := w.Spec
		spec.PrivateIPAddress = "10.0.0.50"
		w.register(spec, w.createInAzure(spec, w.ServiceID).PrivateIPAddress)
		time.Sleep(2 * time.Minute)
		w.deleteInAzure(spec.EndpointID)
		w.createInAzure(w.Spec, w.ServiceID)
		err := w.withoutInterfaces().Disconnect(t.Context(), spec, nil)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Fatal("Disconnect has deleted the neighbor's endpoint, and returns", err)
		}
		if !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
		w.wantClouds("tidb: Pending FAILED")
	})
}

// An endpoint that was never accepted has just been deleted in Azure, and TiDB Cloud's reads still show it as
// DISCOVERED. While Disconnect confirms that, a neighbor creates an endpoint with the same name in another
// subnet, which Azure's reads show 110 seconds late. Reads of the old record confirm nothing about the
// neighbor's record, so Disconnect must not delete it.
func TestReadsOfADiscoveredEndpointConfirmNothingAboutItsSuccessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "neighbor"})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		stale := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		w.deleteInAzure(w.Spec.EndpointID)
		client := w.process(
			w.on(readsEndpoint(w.Spec)).enableFor(130*time.Second).respond(azureNotFound),
			stale.serve(toTiDB).enableFor(70*time.Second),
		)
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(20 * time.Second)
		w.createInAzure(theirs, w.ServiceID)
		if err := <-done; !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
		time.Sleep(time.Hour)
		if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
			t.Errorf("the neighbor's connection is %s, want Pending", status)
		}
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// Our endpoint was deleted in Azure, and its registration is left. Another team has created an endpoint
// with the same name and another address. Our role may not read network interfaces.
func TestLeftoverRegistrationDoesNotProveTheAddress(t *testing.T) {
	cases := testsize.Table(t)
	for _, verb := range []string{"Disconnect", "Remove"} {
		addBubble(cases, verb, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ours, client := w.Spec, w.withoutInterfaces()
			ours.PrivateIPAddress = "10.0.0.99"
			fleet := fleetOf(t, ours)
			if finishSaved(t, client, fleet); !fleet.Members()[0].Ready {
				t.Fatal(fleet.Members()[0].Err)
			}
			w.deleteInAzure(ours.EndpointID)
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			if err := w.process().Disconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatalf("with the full role: %v", err)
			}
			var err error
			if verb == "Disconnect" {
				err = client.Disconnect(t.Context(), ours, nil)
			} else {
				err = removers()["saved fleet"](t, client, fleet)
			}
			wantCode(t, err, endpoint.CodeMismatch)
			w.wantClouds("tidb: Pending ACTIVE")
		})
	}
	cases.Run()
}

// Two endpoint services have the same name, and the first has a leftover registration. An endpoint
// that connects to the second by its alias must survive a removal at the first.
func TestRemovalSparesAnAliasOfAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	setUp := func(t *testing.T) (testbed, *endpoint.Client, endpoint.Spec) {
		w := newTestbed(t, simulator.Options{})
		first := w.alias(w.connect(w.Spec).ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		return w, w.clientSeeing(first.Name, alias.Name), second
	}
	cases := testsize.Table(t)
	addBubble(cases, "Delete of a working endpoint", func(t *testing.T) {
		w, client, second := setUp(t)
		working := w.connect(second)
		err := w.handle(client).Delete(t.Context(), nil)
		if !errors.Is(err, endpoint.ErrMismatch) || !w.works(working) {
			t.Errorf("Delete returns %v, and the other cluster's endpoint works: %t", err, w.works(working))
		}
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
	addBubble(cases, "Disconnect during the acceptance", func(t *testing.T) {
		w, client, second := setUp(t)
		w.callUntil((*endpoint.Client).Reconcile, second, "", endpoint.ActionAccept)
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if left := len(w.Simulator.Snapshot().PrivateEndpoints); !errors.Is(err, endpoint.ErrMismatch) || left != 1 {
			t.Errorf("Disconnect returns %v, and %d private endpoints remain, want the other cluster's", err, left)
		}
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
	cases.Run()
}

// Two clusters have services with the same name. An endpoint connects to the second by its alias, is
// registered there and is then rejected. Disconnect for the first cluster must not delete it.
func TestDisconnectSparesADeadAliasOfAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		first := w.alias(w.ServiceID.String())
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		time.Sleep(time.Hour)
		w.connect(second)
		w.reject(second)
		time.Sleep(time.Hour)
		wantCode(t, w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// Two endpoint services have the same name. Another team's endpoint has just been registered with the
// second, which TiDB Cloud does not list yet. Disconnect of a leftover at the first must spare it.
func TestDisconnectSparesAnAliasWhoseRegistrationIsNotListedYet(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, lag := range []time.Duration{0, 30 * time.Second} {
		addBubble(cases, fmt.Sprint("lag ", lag), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: lag, Steady: true}})
			client := w.aliasOverALeftover()
			wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
			w.wantClouds("tidb: Approved FAILED ACTIVE")
		})
	}
	cases.Run()
}

// Two endpoint services have the same name, and the first has a leftover registration. Another team's
// endpoint connects to the second by its alias, is registered there and is then rejected. Disconnect for
// the first cluster must not delete it.
func TestDisconnectOfALeftoverSparesADeadAliasThatIsRegisteredElsewhere(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		client := w.aliasOverALeftover()
		time.Sleep(time.Hour)
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected FAILED ACTIVE")
	})
}

// An endpoint with a static IP address fails its acceptance and is deleted in Azure. Another team uses the
// name with another address, and is rejected. The role may not read network interfaces. The Failed
// registration does not prove the address, so Disconnect must keep the other team's endpoint.
func TestFailedLeftoverDoesNotProveTheAddressOfARejectedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs := w.Spec
		w.Spec.PrivateIPAddress = "10.0.0.99"
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(theirs, w.ServiceID)
		w.reject(theirs)
		time.Sleep(time.Hour)
		wantCode(t, w.withoutInterfaces().Disconnect(t.Context(), w.Spec, nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Rejected FAILED")
	})
}

// An endpoint was deleted in Azure an hour ago, and its registration is left. Another team uses the name and
// the IP address for an endpoint that connects by alias to another service with the same name, and registers
// it there. The client does not see that registration. Disconnect must keep the other team's endpoint.
func TestDisconnectOfALeftoverSparesAnApprovedAliasWithTheSameAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		first := w.alias(w.connect(ours).ServiceID)
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		theirs, ids := w.another(simulator.Cluster{})
		theirs.PrivateIPAddress = ours.PrivateIPAddress
		alias := w.alias(ids.ServiceID)
		w.createInAzure(theirs, alias)
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}))
		w.register(theirs, theirs.PrivateIPAddress)
		time.Sleep(65 * time.Second)
		wantCode(t, w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), ours, nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
}

// The spec names a cluster whose service is still being created, and the endpoint is another cluster's.
func TestRemovalForANewClusterLeavesAnothersDeadEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, remove := range removers() {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			w.reject(w.Spec)
			ours, _ := w.another(simulator.Cluster{JustCreated: true})
			wantCode(t, remove(t, w.Client, fleetOf(t, ours)), endpoint.CodeMismatch)
			w.wantDeletions(0)
			w.wantClouds("tidb: Rejected ACTIVE")
		})
	}
	cases.Run()
}

// The role may not read network interfaces, so the address of the neighbor's endpoint cannot be read.
func TestDisconnectComparesTheAddressWithoutTheInterface(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		ours := w.Spec
		w.reject(w.Spec)
		ours.PrivateIPAddress = "10.0.0.99"
		if err := w.Client.Disconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("with the full role: %v", err)
		}
		client := w.withoutInterfaces()
		wantCode(t, client.Disconnect(t.Context(), ours, nil), endpoint.CodeMismatch)
		w.wantDeletions(0)
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// Disconnect removes a registration without an endpoint. Meanwhile a neighbor uses the free name for
// another cluster, and Azure's reads lag by 30 seconds.
func TestRemovalOfALeftoverSparesANewEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		theirs, _ := w.another(simulator.Cluster{})
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		done := make(chan error)
		go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(95 * time.Second)
		_, connectErr := w.process().Connect(t.Context(), theirs, nil)
		wantCode(t, <-done, endpoint.CodeMismatch)
		check(t, connectErr)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}
