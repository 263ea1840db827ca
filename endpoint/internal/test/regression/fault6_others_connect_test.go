package regression

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Somebody replaces the endpoint with one in another subnet between the ownership check and the read
// of the tag update. Their tags stay as they are.
func TestTagUpdateSparesAnEndpointThatTookTheName(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		service, err := privatelink.ParsePrivateLinkServiceID(w.connect(w.Spec).ServiceID)
		check(t, err)
		spec, theirs := w.Spec, w.Spec
		spec.Tags, spec.UpdateTags = map[string]string{"team": "ours"}, true
		theirs.Tags, theirs.SubnetID = map[string]string{"team": "theirs"}, w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		client := w.process(w.on(readsEndpoint(spec), skipping(1)).once().before(func() {
			w.deleteInAzure(spec.EndpointID)
			w.createInAzure(theirs, service)
		}))
		_, connectErr := client.Connect(t.Context(), spec, nil)
		wantCode(t, connectErr, endpoint.CodeMismatch)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
		check(t, err)
		if !now.SubnetID.Equal(theirs.SubnetID) {
			t.Fatal("the endpoint was not replaced")
		}
		if got := now.Tags["team"]; got != "theirs" {
			t.Errorf("the other team's endpoint now has the tag team=%s; Connect gives: %v", got, connectErr)
		}
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

// Terraform has replaced a private endpoint, and the new one
// has another address. Spec.MaxReplacements promises that an endpoint which somebody else has created
// again is kept and registered. A process that did not see the old one must not delete it either.
func TestEndpointThatTerraformMadeAgainIsKept(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		terraform := w.Spec
		terraform.PrivateIPAddress, terraform.Tags = "10.0.7.7", map[string]string{"managed-by": "terraform"}
		theirs := w.createInAzure(terraform, w.ServiceID)
		time.Sleep(time.Hour)
		w.Spec.MaxReplacements = 1
		_, result := w.process().Connect(t.Context(), w.Spec, nil)
		check(t, result)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		if err != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Errorf("Connect has deleted Terraform's endpoint and returns %v; its own has the address %s and the tags %v", result, now.PrivateIPAddress, now.Tags)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A pipeline applies Terraform and then calls Connect. Azure's
// reads lag by 90 seconds, less than ConfirmAfter, and TiDB Cloud already lists the endpoint as
// Discovered. Connect must not create the endpoint over Terraform's.
func TestNewEndpointOfTerraformKeepsItsTags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 90 * time.Second, Steady: true}})
		_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), w.Spec.EndpointID, privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: w.Spec.SubnetID, Service: w.ServiceID, Tags: map[string]string{"managed-by": "terraform"},
		}, nil)
		check(t, err)
		for len(w.Simulator.Snapshot().Connections) == 0 {
			time.Sleep(time.Second)
		}
		w.connect(w.Spec)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		if now.Tags["managed-by"] == "" {
			t.Errorf("Connect has overwritten Terraform's endpoint: its tags are %v", now.Tags)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A neighbor has just accepted an endpoint that has a dynamic address and whose last update failed. Connect
// is called with the same name and another address, and cannot read the network interface. The spec does not
// describe the endpoint, so Connect must report ErrMismatch and neither repair nor replace it.
func TestRepairSparesANeighborWhoseAddressCannotBeRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, c := range map[string]struct {
		denied       bool
		misses       bool
		replacements int
	}{
		"the interface can be read":                           {replacements: 1},
		"the role may not read interfaces":                    {denied: true},
		"the role may not read interfaces, with replacements": {denied: true, replacements: 1},
		"one read misses the interface":                       {misses: true},
		"one read misses the interface, with replacements":    {misses: true, replacements: 1},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs := w.endpointWithAFailedUpdate()
			registration := w.register(w.Spec, theirs.PrivateIPAddress)
			client, mine := w.process(), w.Spec
			mine.PrivateIPAddress, mine.MaxReplacements = "10.0.0.50", c.replacements
			if c.denied {
				client = w.withoutInterfaces()
			}
			if c.misses {
				check(t, w.Simulator.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: theirs.NetworkInterfaceID, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
				}))
			}
			if _, err := client.Connect(t.Context(), mine, nil); !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("got %v, want ErrMismatch", err)
			}
			time.Sleep(time.Hour)
			now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			switch check(t, err); {
			case now.NetworkInterfaceID != theirs.NetworkInterfaceID, w.stateOf(registration) != "ACTIVE":
				t.Errorf("Connect has replaced the neighbor's endpoint, with %d deletions", w.deletions())
			case now.PrivateIPAddress != theirs.PrivateIPAddress:
				t.Errorf("Connect has moved the neighbor's endpoint from its registered address %s to %s", theirs.PrivateIPAddress, now.PrivateIPAddress)
			}
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// Connect uses its only replacement to delete a failed endpoint, and a gateway reports a timeout for that
// deletion. An operator finishes the repair by hand, and that acceptance fails too. Connect must not delete
// a second endpoint.
func TestLostDeletionCountsAsAReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.failAcceptance()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			var theirs string
			repaired := make(chan struct{})
			repair := func() {
				defer close(repaired)
				w.unregister()
				created := w.createInAzure(spec, w.ServiceID)
				theirs = created.NetworkInterfaceID
				w.register(spec, created.PrivateIPAddress)
			}
			client := w.process(
				w.on(toAzure, deletes).enable(lost).once().replace(azureTimeout),
				w.on(toAzure, deletes).once().after(func() { go repair() }),
			)
			_, err := client.Connect(t.Context(), spec, nil)
			<-repaired
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs {
				t.Error("with MaxReplacements 1, Connect has deleted a second private endpoint")
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
			w.wantClouds("tidb: Approved FAILED")
		})
	}
	cases.Run()
}

// Connect uses its only replacement to delete a rejected endpoint, and the response takes 50 seconds.
// Meanwhile, Terraform creates the endpoint again, and that connection is rejected too. Connect must keep the
// second endpoint and report ErrUnusable, whether or not the response is a gateway's timeout.
func TestRejectedSuccessorNeedsAnotherReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.connect(spec)
			w.reject(spec)
			time.Sleep(time.Hour)
			deletions := w.on(toAzure, deletes)
			recreation := w.on(toAzure, deletes).once().after(func() {
				time.Sleep(15 * time.Second)
				w.startCreating(spec)
				time.Sleep(35 * time.Second)
				w.reject(spec)
			})
			client := w.process(deletions, w.on(toAzure, deletes).enable(lost).once().replace(azureTimeout), recreation)
			_, err := client.Connect(t.Context(), spec, nil)
			if n := deletions.fired(); n != 1 {
				t.Errorf("Azure received %d deletions, want 1", n)
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
			w.wantClouds("tidb: Rejected DISCOVERED")
		})
	}
	cases.Run()
}

// Terraform has re-created an endpoint at another address, and Connect uses its only replacement to delete the
// old registration. While TiDB Cloud deletes it, the new endpoint's connection is rejected. Deleting that
// endpoint would be a second replacement, so Connect must keep it and report ErrUnusable.
func TestRejectionDuringAnUnregistrationNeedsAnotherReplacement(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec, old, theirs := w.recreateAtAnotherAddress()
		client := w.process(w.on(w.whileState(old, "DELETING")).once().before(func() {
			w.reject(spec)
		}))
		_, err := client.Connect(t.Context(), spec, nil)
		if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Error("Connect has deleted Terraform's endpoint in a second replacement")
		}
		if !errors.Is(err, endpoint.ErrUnusable) {
			t.Errorf("got %v, want ErrUnusable", err)
		}
		w.wantClouds("tidb: Rejected DISCOVERED")
	})
}

// Terraform has re-created an endpoint at another address. Connect uses its only replacement to delete the
// old registration. While TiDB Cloud's reads lag, somebody accepts the endpoint in the console, and that
// acceptance fails. Connect must keep the endpoint and report ErrUnusable, as it does after its own acceptance.
func TestReplacementEndsWhenSomebodyElseAcceptsTheEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, byHand := range map[string]bool{"Connect accepts": false, "the console accepts": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
			spec, old, _ := w.recreateAtAnotherAddress()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			client := w.process(w.on(w.whileState(old, "")).enable(byHand).once().before(func() { w.register(spec, recreatedAddress) }))
			_, err := client.Connect(t.Context(), spec, nil)
			w.wantClouds("tidb: Approved FAILED")
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
	cases.Run()
}

// A FAILED registration has outlived its endpoint by an hour. Terraform starts to create the endpoint again,
// at another address, just before Connect begins. Azure names the network interface at once, but creates it
// only at the end of the operation, and reads of it lag by less than ConfirmAfter. The address shows that the
// endpoint is newer than the registration, so Connect must keep the endpoint and register it.
func TestReplacementKeepsASuccessorWhoseInterfaceAppearsLate(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, c := range map[string]struct{ creation, lag time.Duration }{
		"usual creation, short lag": {20 * time.Second, 60 * time.Second},
		"usual creation, long lag":  {20 * time.Second, 110 * time.Second},
		"slow creation, short lag":  {90 * time.Second, 45 * time.Second},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Durations: simulator.Durations{PrivateEndpoint: c.creation}})
			spec := w.failAcceptance()
			w.deleteInAzure(spec.EndpointID)
			w.createInAzure(withAnotherName(spec), w.ServiceID) // takes the registered address
			time.Sleep(time.Hour)
			w.startCreating(spec)
			visible := time.Now().Add(c.creation + c.lag)
			theirs, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			check(t, err)
			client := w.process(w.on(reads(theirs.NetworkInterfaceID), until(visible)).respond(azureNotFound))
			connected, err := client.Connect(t.Context(), spec, nil)
			if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted the endpoint that Terraform had created at another address")
			}
			w.wantClouds("renamed: Pending DISCOVERED; tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// Terraform re-creates the private endpoint at the same address while Connect waits or confirms a failure.
// Connect may make one replacement, and must use it to register the new endpoint instead of deleting it.
func TestReplacementKeepsAnEndpointThatIsRecreatedDuringTheCall(t *testing.T) {
	t.Parallel()
	type steps = []func(testbed)
	var (
		create  = func(w testbed) { w.createInAzure(w.Spec, w.ServiceID) }
		accept  = func(w testbed) { w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress) }
		fail    = func(w testbed) { w.failAcceptance() }
		reject  = func(w testbed) { w.reject(w.Spec) }
		remove  = func(w testbed) { w.deleteInAzure(w.Spec.EndpointID) }
		approve = func(testbed) { time.Sleep(150 * time.Second) }
		wait    = func(testbed) { time.Sleep(time.Hour) }
	)
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare steps
		delay   time.Duration
	}{
		"new":                        {nil, 65 * time.Second},
		"pending":                    {steps{accept}, 35 * time.Second},
		"approved and still pending": {steps{accept, approve}, 35 * time.Second},
		"rejected":                   {steps{accept, reject}, 35 * time.Second},
		"rejected and failed":        {steps{accept, reject, wait}, 35 * time.Second},
		"failed":                     {steps{fail, wait}, 35 * time.Second},
		"failed and deleted":         {steps{fail, remove, wait}, 20 * time.Second},
		"failed and re-created":      {steps{fail, remove, create, wait}, 65 * time.Second},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			for _, step := range test.prepare {
				step(w)
			}
			spec, recreated := w.Spec, make(chan privatelink.PrivateEndpoint, 1)
			spec.MaxReplacements = 1
			time.AfterFunc(test.delay, func() {
				remove(w)
				recreated <- w.createInAzure(spec, w.ServiceID)
			})
			connected := w.connect(spec)
			w.wantWorking(connected)
			if theirs := <-recreated; connected.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect replaced the re-created endpoint")
			}
		})
	}
	cases.Run()
}

func TestThrottledReplacementSparesASuccessor(t *testing.T) {
	t.Parallel()
	for name, readFails := range map[string]bool{"the next read shows it": false, "the next read fails": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ours := w.failAcceptance()
			theirs, _ := w.another(simulator.Cluster{})
			connected := make(chan endpoint.EndpointSnapshot, 1)
			recheck, throttled := w.throttleRecheck(func() {
				defer close(connected)
				w.deleteInAzure(ours.EndpointID)
				connected <- w.connect(theirs)
			})
			failedRead := w.on(readsEndpoint(ours), recheck.hasFired).enable(readFails).times(2).respond(azureDenied) // a denied read is repeated
			wantCode(t, w.connectBy("Connect", w.process(recheck, throttled, failedRead), ours), endpoint.CodeMismatch)
			w.wantWorking(<-connected)
		})
	}
}

func TestThrottledRepairDoesNotOverwriteASuccessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 20 * time.Minute}}, func(t *testing.T, w testbed) {
		w.connectByHand(w.Spec)
		w.failUpdate()
		time.Sleep(time.Minute) // until Azure shows the approval
		recheck, throttled := w.throttleRecheck(func() {
			time.Sleep(4 * time.Minute)
			w.deleteInAzure(w.Spec.EndpointID)
			w.createInAzure(ofTeam("theirs", w.Spec), w.ServiceID)
		})
		stale := w.on(aboutRegistrations).once().rewrite(`"FAILED"`, `"PENDING"`)
		slowRoleCheck := w.on(validates).once().respond(retryAfter(55)) // makes the run read again before the repair
		wantCode(t, w.connectBy("Connect", w.process(recheck, throttled, stale, slowRoleCheck), ofTeam("ours", w.Spec)), endpoint.CodeUnusable)
		w.wantTag("team", "theirs")
	})
}

func TestCreationAfterThrottledReadsDoesNotOverwriteANewEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		// The first read is fast. The next two are each throttled for three minutes, and the last of them is stale.
		read := readsEndpoint(w.Spec)
		client := w.process(
			w.on(read, skipping(1)).times(3).respond(retryAfter(60)),
			w.on(read, skipping(2)).times(3).respond(retryAfter(60)),
			w.on(read, skipping(2)).once().respond(azureNotFound),
		)
		done := w.startConnect(client, ofTeam("ours", w.Spec))
		time.Sleep(5 * time.Minute)
		w.createInAzure(ofTeam("theirs", w.Spec), w.ServiceID)
		check(t, <-done)
		w.wantTag("team", "theirs")
	})
}

func TestConfirmationOfADeniedCreationDoesNotOverwriteANewEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		o := w.newObject()
		o.spec = ofTeam("ours", w.replaceable(simulator.EndpointStateGone))
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy"}))
		o.callUntilError(reconcileCall, endpoint.CodePolicyDenied)
		w.unregister()
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		w.startCreating(ofTeam("theirs", w.Spec))
		time.Sleep(90 * time.Second) // TiDB Cloud has discovered the endpoint, which Azure does not show yet
		o.reconcile()
		w.wantTag("team", "theirs")
	})
}

func TestRetriedReplacementKeepsARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.replaceable(simulator.EndpointStateFailed)
		client := w.process(w.on(toTiDB, deletes).lasting(time.Minute).respond(tidbUnavailable))
		wantCode(t, w.connectBy("Connect", client, w.Spec), endpoint.CodeUnusable)
		w.deleteInAzure(spec.EndpointID)
		recreated := w.createInAzure(spec, w.ServiceID)
		time.Sleep(10 * time.Minute)
		check(t, w.connectBy("Connect", client, spec))
		w.wantKept(recreated)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}
