package regression

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An object is renamed, and its former endpoint is deleted in Azure. A neighbor reuses the former name in
// another subnet. The finalizer reports the old registration.
func TestFinalizerReportsTheRegistrationOfAReusedName(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, connect := range map[string]func(*object){
		"every result is stored":               (*object).reconcile,
		"the result of the acceptance is lost": (*object).loseAcceptance,
		"the result of a replacement's acceptance is lost": func(o *object) {
			o.spec.MaxReplacements = 1
			o.reconcile()
			o.w.reject(o.spec)
			o.loseAcceptance()
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o := w.newObject()
			connect(o)
			o.rename()
			w.deleteInAzure(w.Spec.EndpointID)
			w.createInAzure(w.inAnotherNetwork(), w.ServiceID)
			o.finalize("", warnNameReused)
			w.wantClouds("tidb: Pending ACTIVE")
		})
	}
	cases.Run()
}

// A neighbor uses a former name in another subnet. Its connection is rejected while the finalizer
// confirms that the object's registration is outdated. The registration is reported.
func TestFinalizerReportsARegistrationWhoseCleanupItGivesUp(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		calls          int // of the finalizer before the rejection
		lostAcceptance bool
		address        string // of the neighbor
	}{
		"after call 6":                         {calls: 6},
		"after call 10":                        {calls: 10},
		"the result of the acceptance is lost": {calls: 8, lostAcceptance: true, address: "10.9.0.9"},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o := w.newObject()
			if test.lostAcceptance {
				o.loseAcceptance()
				time.Sleep(time.Hour)
			} else {
				o.reconcile()
			}
			o.spec = withAnotherName(o.spec)
			w.deleteInAzure(w.Spec.EndpointID)
			theirs := w.inAnotherNetwork()
			theirs.PrivateIPAddress = test.address
			w.createInAzure(theirs, w.ServiceID)
			for range test.calls {
				time.Sleep(o.callOnce(finalizerCall, w.process()).After)
			}
			w.reject(theirs)
			o.finalize("", warnNameReused)
			w.wantClouds("tidb: Rejected ACTIVE")
		})
	}
	cases.Run()
}

// An object is renamed, and its former endpoint is gone. A day later, a neighbor connects the former name
// in the same subnet. The finalizer leaves that endpoint alone.
func TestFinalizerSparesTheSuccessorOfAFormerEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		history func(testbed, *object)
		warning string
	}{
		"the object was renamed right after the creation": {warning: warnRecreated, history: func(w testbed, o *object) {
			o.callUntil(reconcileCall, endpoint.ActionCreateEndpoint)
			o.rename()
			w.deleteInAzure(w.Spec.EndpointID) // as the audit advises
		}},
		"Azure failed to re-create the endpoint": {warning: warnRecreated, history: func(w testbed, o *object) {
			o.reconcile()
			w.disconnect(w.Spec)
			o.failCreations()
			o.rename()
		}},
		"a finalizer read and deleted the endpoint of a lost creation": {warning: warnRecreated, history: func(w testbed, o *object) {
			time.Sleep(time.Hour)
			check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 5 * time.Second, Steady: true}))
			check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
			o.callOnce(reconcileCall, w.process())
			time.Sleep(time.Minute)
			o.callUntil(finalizerCall, endpoint.ActionDeleteEndpoint)
			o.rename()
		}},
		"a finalizer began to delete a leftover registration": {history: func(w testbed, o *object) {
			w.deleteInAzure(w.connect(w.Spec).ID)
			o.callUntilError(reconcileCall, endpoint.CodeUnusable)
			o.callUntil(finalizerCall, endpoint.ActionUnregister)
			o.rename()
		}},
		// Only the registration shows that the neighbor's endpoint is not the one that the object adopted.
		"both endpoints have the same interface name": {warning: warnRegisteredAgain, history: func(w testbed, o *object) {
			w.Spec.CustomNetworkInterfaceName = w.Spec.EndpointID.Name + "-nic"
			w.connect(w.Spec)
			o.reconcile()
			o.rename()
			w.disconnect(w.Spec)
		}},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			o := w.newObject()
			test.history(w, o)
			time.Sleep(24 * time.Hour)
			o.wantFinalizerToSpare(w.connect(w.Spec), "", test.warning)
		})
	}
	cases.Run()
}

// The endpoint is deleted and created again in another subnet. The response is lost, and one stale read
// shows the predecessor. Later calls read the new endpoint and accept it. The object is then renamed.
func TestNewRecordGetsItsInterfaceDespiteAnOldOne(t *testing.T) {
	cases := testsize.Table(t)
	for _, stale := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("stale ", stale), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o, moved := w.newObject(), w.inAnotherNetwork()
			o.reconcile()
			old, lost := w.newReplica(), w.on(puts).replace(connectionReset)
			client := w.process(lost, old.serve(readsEndpoint(moved), lost.hasFired).once().enable(stale), old.record())
			check(t, client.Disconnect(t.Context(), w.Spec, nil))
			o.spec = moved
			o.callOnce(reconcileCall, client)
			o.callUntil(reconcileCall, endpoint.ActionAccept)
			o.rename()
			w.disconnect(moved)
			time.Sleep(24 * time.Hour)
			o.wantFinalizerToSpare(w.connect(moved), "", warnRecreated)
		})
	}
	cases.Run()
}

// The subnet is edited just after the creation, and Reconcile reads its endpoint until it reports the
// mismatch. The operator deletes that endpoint and renames the spec, and a neighbor takes the old name.
// The finalizer spares the neighbor's endpoint, because it has another network interface.
func TestFinalizerSparesTheSuccessorOfAnEndpointReadUnderAnEditedSpec(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o, client := w.newObject(), w.process()
			if lost {
				client = w.clientWithLostCreations()
			}
			o.callOnce(reconcileCall, client)
			o.spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "other"})
			time.Sleep(time.Minute)
			o.callUntilError(reconcileCall, endpoint.CodeMismatch)
			w.deleteInAzure(w.Spec.EndpointID)
			o.rename()
			time.Sleep(time.Hour)
			o.wantFinalizerToSpare(w.connect(w.Spec), "", warnRecreated)
		})
	}
	cases.Run()
}

// The node group or the cluster of a spec is edited, so that the spec no longer describes its endpoint. A
// neighbor then replaces that endpoint. The finalizer leaves the neighbor's endpoint alone.
func TestFinalizerSparesASuccessorAtTheFormerNodeGroup(t *testing.T) {
	t.Parallel()
	const mismatch = endpoint.CodeMismatch
	type group = endpoint.NodeGroupID
	secondGroup := func(w testbed) group { return w.inSecondNodeGroup(w.Spec).NodeGroup }
	defaultByID := func(w testbed) group { return w.Spec.NodeGroup }
	defaultGroup := func(w testbed) group { return group{Cluster: w.Spec.NodeGroup.Cluster} }
	unknownCluster := func(testbed) group { return group{Cluster: "1"} }
	noCluster := func(testbed) group { return group{} }
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		from, to             func(testbed) group
		reconcile, finalizer endpoint.Code
		warning              string
	}{
		"default group by ID": {secondGroup, defaultByID, mismatch, mismatch, ""},
		"default group":       {secondGroup, defaultGroup, mismatch, mismatch, ""},
		"unknown cluster":     {defaultGroup, unknownCluster, endpoint.CodeNotFound, mismatch, ""},
		"no cluster":          {defaultGroup, noCluster, endpoint.CodeInvalidArgument, "", warnRecreated},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o := w.newObject()
			o.spec.NodeGroup = test.from(w)
			o.reconcile()
			former := o.spec
			o.spec.NodeGroup = test.to(w)
			o.callUntilError(reconcileCall, test.reconcile)
			w.disconnect(former)
			time.Sleep(24 * time.Hour)
			o.wantFinalizerToSpare(w.connect(former), test.finalizer, test.warning)
		})
	}
	cases.Run()
}

// Azure fails every creation. The spec then gets a subnet that does not exist, and hours of reads show no
// endpoint. A neighbor then connects the name in the first subnet. The finalizer leaves that endpoint alone.
func TestFinalizerSparesANeighborAfterACreationWithoutEffect(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		leftover bool
		hours    int
	}{"unused name": {hours: 24}, "leftover registration": {leftover: true, hours: 6}} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			if test.leftover {
				w.deleteInAzure(w.connect(w.Spec).ID)
				w.Spec.MaxReplacements = 1
			}
			o := w.newObject()
			o.failCreations()
			o.spec.SubnetID.Name = "missing"
			o.failHourly(test.hours, endpoint.CodeNotFound)
			theirs := w.connect(w.Spec)
			o.callUntilError(reconcileCall, endpoint.CodeMismatch)
			o.wantFinalizerToSpare(theirs, endpoint.CodeMismatch, "")
		})
	}
	cases.Run()
}

// A creation gets a server error and has no effect. Reconcile sees for hours that there is no endpoint, but
// fails because the new subnet is in another region. The finalizer spares a neighbor in the first subnet.
func TestFinalizerSparesANeighborAfterReadsThatEndedWithAnError(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		o := w.newObject()
		w.activeService(w.Spec)
		w.refuseCreations()
		o.callUntil(reconcileCall, endpoint.ActionConfirm)
		w.clearFaults()
		o.spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "west", AddressPrefix: "10.9.0.0/16", Location: "westus2"})
		o.failHourly(3, endpoint.CodeMismatch)
		o.wantFinalizerToSpare(w.connect(w.Spec), endpoint.CodeMismatch, "")
	})
}

// A creation gets a server error, and a neighbor takes the name for another cluster. The object is then
// renamed. The finalizer does not report the neighbor's endpoint as the object's own.
func TestFinalizerDoesNotRecordTheEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		other, _ := w.another(simulator.Cluster{})
		o := w.newObject()
		o.failCreations()
		theirs := w.connect(other)
		o.callUntilError(reconcileCall, endpoint.CodeMismatch)
		o.rename()
		o.wantFinalizerToSpare(theirs, "", "")
	})
}

// An object is renamed, and somebody deletes its former endpoint in both clouds. A neighbor then registers
// the former name in another subnet, and loses its private endpoint. The finalizer keeps that registration.
func TestFinalizerSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		history         func(testbed, *object)
		successor       bool // the neighbor then connects the name to another cluster
		warning, clouds string
	}{
		"a day later": {warning: warnRegisteredAgain, clouds: "tidb: ACTIVE", history: func(w testbed, o *object) {
			o.rename()
			w.disconnect(w.Spec)
			time.Sleep(24 * time.Hour)
		}},
		"with a successor": {successor: true, warning: warnNameReused, clouds: "tidb: Approved ACTIVE ACTIVE", history: func(w testbed, o *object) {
			o.rename()
			w.disconnect(w.Spec)
		}},
		"after a failed cleanup": {clouds: "tidb: ACTIVE", history: func(w testbed, o *object) {
			o.spec = withAnotherName(o.spec)
			w.deleteInAzure(w.Spec.EndpointID)
			other, _ := w.another(simulator.Cluster{})
			w.connect(other)
			o.failUnregistrations(finalizerCall)
			w.disconnect(other)
			w.disconnect(w.Spec)
		}},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o := w.newObject()
			o.reconcile()
			test.history(w, o)
			neighbor := w.inAnotherNetwork()
			theirs := w.connect(neighbor)
			w.deleteInAzure(theirs.ID)
			if test.successor {
				other, _ := w.another(simulator.Cluster{})
				neighbor.NodeGroup = other.NodeGroup
				w.connect(neighbor)
			}
			o.finalize("", test.warning)
			w.wantActive(theirs.Connection.ID)
			w.wantClouds(test.clouds)
		})
	}
	cases.Run()
}

// A neighbor's Reconcile re-creates the endpoint with a former name, and pauses before its next call.
// The interface differs from the recorded one, so the finalizer skips the endpoint.
func TestFinalizerSparesASuccessorThatAnotherControllerCreated(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		o, theirs := w.newObject(), w.newObject()
		o.reconcile()
		o.rename()
		w.deleteInAzure(w.Spec.EndpointID)
		theirs.spec.MaxReplacements = 1
		theirs.callUntil(reconcileCall, endpoint.ActionCreateEndpoint)
		o.finalize("", warnRecreated)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// A former endpoint with a custom interface name has been gone for a day. A neighbor reuses both names and
// registers its endpoint. The finalizer skips that endpoint, even if TiDB Cloud does not list it yet.
func TestFinalizerSparesASuccessorWhoseRegistrationIsNotListedYet(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, history := range map[string]func(w testbed, o *object, lag simulator.ReadLag){
		"deleted by an operator": func(w testbed, o *object, lag simulator.ReadLag) {
			o.reconcile()
			w.disconnect(w.Spec)
			time.Sleep(24 * time.Hour)
			check(w.t, w.Simulator.SetReadLag(lag))
			// Advance to the last call before the finalizer turns to the former endpoint.
			for next := *o; ; {
				result := next.callOnce(finalizerCall, w.process())
				if result.Endpoint.ID.Equal(w.Spec.EndpointID) {
					return
				}
				o.state = next.state
				time.Sleep(result.After)
			}
		},
		"unregistered by the finalizer": func(w testbed, o *object, lag simulator.ReadLag) {
			w.reject(w.Spec)
			o.callUntil(finalizerCall, endpoint.ActionUnregister)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(24 * time.Hour)
			check(w.t, w.Simulator.SetReadLag(lag))
		},
	} {
		for _, lag := range []time.Duration{0, 30 * time.Second} {
			addBubble(cases, fmt.Sprint(name, ", lag ", lag), func(t *testing.T) {
				w := newTestbed(t, simulator.Options{Record: true})
				renamed := withAnotherName(w.Spec)
				w.Spec.CustomNetworkInterfaceName = "orders-nic"
				o, theirs := w.newObject(), w.newObject()
				o.reconcile()
				o.spec = renamed
				history(w, o, simulator.ReadLag{TiDBCloud: lag, Steady: true})
				theirs.callUntil(reconcileCall, endpoint.ActionAccept)
				time.Sleep(10 * time.Second)
				before := w.remains()
				o.finalize("", warnRegisteredAgain)
				if after := w.remains(); after != before {
					t.Errorf("the neighbor had %s, and now has %q", before, after)
				}
				w.wantClouds("tidb: Approved ACTIVE")
			})
		}
	}
	cases.Run()
}

// Reconcile re-creates an endpoint that was deleted in both clouds, and the response is lost. The spec
// then gets another name. One call of the finalizer reads the service without its resource ID. Whichever
// call that is, the finalizer warns about the re-created endpoint.
func TestFinalizerWarnsAboutARecreatedEndpointDespiteOneUnreadyService(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for wrong := range 8 {
		addBubble(cases, fmt.Sprint("wrong call ", wrong), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			o := w.newObject()
			o.reconcile()
			w.disconnect(w.Spec)
			for len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				time.Sleep(time.Minute)
				o.callOnce(reconcileCall, w.clientWithLostCreations())
			}
			time.Sleep(time.Hour)
			o.spec = withAnotherName(o.spec)
			for range wrong {
				time.Sleep(o.callOnce(finalizerCall, w.process()).After)
			}
			time.Sleep(o.callOnce(finalizerCall, w.clientWithOneUnreadyService()).After)
			o.finalize("", warnRecreated)
			w.wantClouds("tidb: Pending DISCOVERED")
		})
	}
	cases.Run()
}

// An object moves to another cluster under a new name. That cluster is deleted, and somebody reuses the
// new name for a third cluster. The finalizer still deletes the object's first endpoint.
func TestFinalizerContinuesAfterAMismatchAtADeletedCluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, deleted := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("cluster deleted ", deleted), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			theirs, _ := w.another(simulator.Cluster{})
			moved.EndpointID.Name, theirs.EndpointID.Name = "moved", "moved"
			state := w.reconciled(moved, w.reconciled(w.Spec, ""))
			if deleted {
				_, err := w.TiDB.BeginDeleteCluster(t.Context(), moved.NodeGroup.Cluster, nil)
				check(t, err)
				time.Sleep(time.Hour)
			}
			w.deleteInAzure(moved.EndpointID)
			neighbor := w.connect(theirs)

			_, err := w.finalized(moved, state)
			wantCode(t, err, endpoint.CodeMismatch)
			w.wantWorking(neighbor)
			w.wantClouds("moved: Approved ACTIVE")
		})
	}
	cases.Run()
}

// The finalizer skips a former endpoint with a warning, and the spec's name belongs to a neighbor. The
// last result still contains the warning.
func TestFinalizerKeepsItsWarningAfterAMismatch(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for taken, code := range map[bool]endpoint.Code{false: "", true: endpoint.CodeMismatch} {
		addBubble(cases, fmt.Sprint("name taken ", taken), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			renamed, state := w.recreatedAfterARename()
			if taken {
				w.connect(withAnotherName(w.inAnotherNetwork()))
			}
			result, err := w.finalized(renamed, state)
			wantCode(t, err, code)
			if taken {
				wantText(t, err, warnRecreated)
			} else {
				wantWarning(t, result, warnRecreated)
			}
			if told := fmt.Sprint(err, " ", result.Message); !strings.Contains(told, w.Spec.EndpointID.String()) {
				t.Errorf("%s was skipped and %s remain, but the last result says only: %s", w.Spec.EndpointID.Name, w.remains(), told)
			}
		})
	}
	cases.Run()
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
	cases := testsize.Table(t)
	addBubble(cases, "finalizer", func(t *testing.T) {
		w, moved, neighbor := start(t)
		o := w.newObject()
		o.callUntilError(reconcileCall, endpoint.CodeUnavailable)
		w.clearFaults()
		o.spec = moved
		o.failHourly(3, endpoint.CodeNotFound)
		theirs := w.connect(neighbor)
		client := w.clientWithoutTheServiceID(theirs.ServiceID)
		result, err := endpoint.Reconciliation{State: o.state}, error(nil)
		for calls := 0; calls < 100 && err == nil && result.Action != endpoint.ActionNone; calls++ {
			time.Sleep(result.After)
			result, err = client.ReconcileDisconnect(t.Context(), moved, &endpoint.ReconcileOptions{State: result.State})
		}
		wantCode(t, err, endpoint.CodeNotReady)
		w.wantWorking(theirs)
	})
	addBubble(cases, "fleet", func(t *testing.T) {
		w, moved, neighbor := start(t)
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		w.clearFaults()
		time.Sleep(time.Hour)
		moved.SubnetID = w.Spec.SubnetID // a fleet starts the cleanup only if the new spec is valid
		check(t, fleet.Set(moved))
		w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
		theirs := w.connect(neighbor)
		fleet.LookNow()
		finishSaved(t, w.clientWithoutTheServiceID(theirs.ServiceID), fleet)
		w.wantWorking(theirs)
		wantMembers(t, fleet, "tidb: removing NotReady")
	})
	cases.Run()
}

// Reconcile adopts a working endpoint while one response shows its service without a resource ID. The
// spec is then renamed. The finalizer must delete the adopted endpoint.
func TestFinalizerDeletesAnEndpointAdoptedWithoutTheServiceID(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		o, client := w.newObject(), w.clientWithOneUnreadyService()
		for result := (endpoint.Reconciliation{Action: endpoint.ActionConfirm}); result.Action != endpoint.ActionNone; {
			result = o.callOnce(reconcileCall, client)
			time.Sleep(result.After)
		}
		o.rename()
		o.finalize("", "")
		w.wantNothingLeft()
	})
}

// The response to the creation is lost and the subnet is edited. The first read lags, later reads show
// the endpoint, and an hour later one read misses it. The finalizer still deletes it after a rename.
func TestTwoSeparateMissedReadsKeepTheRecordOfALostCreation(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		o := w.newObject()
		o.callOnce(reconcileCall, w.clientWithLostCreations())
		o.spec.SubnetID.Name = "misspelled"
		for range 2 {
			w.missOnce(w.Spec)
			o.callOnce(reconcileCall, w.process())
			o.failHourly(1, endpoint.CodeMismatch)
		}
		w.finalize(withAnotherName(w.Spec), o.state)
		w.wantNothingLeft()
	})
}

// A call has deleted the private endpoint, and TiDB Cloud fails to delete the registration. Somebody then
// deletes the registration and connects the name by hand. One read that misses the new endpoint must delete nothing.
func TestInterruptedDeletionSparesANewRegistration(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		call    reconciler
		prepare func(testbed, *object) (successor endpoint.Spec)
	}{
		"replacement": {reconcileCall, func(w testbed, o *object) endpoint.Spec {
			o.spec.MaxReplacements = 1
			check(w.t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no"))
			return w.Spec
		}},
		"finalizer": {finalizerCall, func(w testbed, o *object) endpoint.Spec {
			o.reconcile()
			return w.inAnotherNetwork()
		}},
	} {
		for fault, lagging := range map[string]bool{"one wrong read of a working endpoint": false, "reads lag by 45 seconds": true} {
			addBubble(cases, name+", "+fault, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{Record: true})
				o := w.newObject()
				successor := test.prepare(w, o)
				o.failUnregistrations(test.call)
				if lagging {
					check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
				}
				w.unregister()
				registration := w.connectByHand(successor)
				if !lagging {
					time.Sleep(time.Hour)
					w.missOnce(successor)
				}
				before := w.stateOf(registration)
				if action := o.callOnce(test.call, w.process()).Action; action != endpoint.ActionConfirm {
					t.Errorf("got action %v, want a confirmation", action)
				}
				if now := w.stateOf(registration); now != before {
					t.Errorf("after one call the new registration is %s; it was %s", now, before)
				}
				w.wantClouds("tidb: Approved ACTIVE")
			})
		}
	}
	cases.Run()
}
