package cleanup_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// setup changes the endpoint in the fixture's spec.
type setup func(*testing.T, *fixture.Clouds)

func inState(state simulator.EndpointState) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		add(t, w, simulator.Endpoint{Name: "tidb", ClusterID: w.Cluster.ClusterID, State: state})
	}
}

func add(t *testing.T, w *fixture.Clouds, e simulator.Endpoint) {
	t.Helper()
	e.SubnetID = w.Spec.SubnetID.String()
	_, err := w.Sim.AddEndpoint(e)
	fixture.Check(t, err)
}

func steps(all ...setup) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		for _, step := range all {
			step(t, w)
		}
	}
}

func connect(t *testing.T, w *fixture.Clouds)       { w.Connect(t) }
func create(t *testing.T, w *fixture.Clouds)        { w.Create(t) }
func deleteInAzure(t *testing.T, w *fixture.Clouds) { w.DeleteInAzure(t, true) }

func disconnect(t *testing.T, w *fixture.Clouds) {
	fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
}

func reject(t *testing.T, w *fixture.Clouds) {
	fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "unknown caller"))
}

func ofDeletedCluster(t *testing.T, w *fixture.Clouds) {
	spec := w.Spec
	spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
	_, err := w.Client.Connect(t.Context(), spec, nil)
	fixture.Check(t, err)
	_, err = w.TiDB.BeginDeleteCluster(t.Context(), spec.NodeGroup.Cluster, nil)
	fixture.Check(t, err)
	time.Sleep(time.Hour)
}

var (
	orphaned      = steps(connect, deleteInAzure)
	rejectedAlias = steps(func(t *testing.T, w *fixture.Clouds) { w.CreateByAlias(t) }, connect, reject)
)

// leftovers are the kinds of things that an audit marks as safe to delete.
var leftovers = map[string]struct {
	prepare setup
	deleted endpoint.Deleted
	takes   time.Duration
}{
	"orphaned registration": {orphaned, endpoint.Deleted{Registration: true}, 3*time.Minute + 30*time.Second},
	"rejected":              {steps(connect, reject), endpoint.Deleted{PrivateEndpoint: true, Registration: true}, 3*time.Minute + 40*time.Second},
	"rejected alias":        {rejectedAlias, endpoint.Deleted{PrivateEndpoint: true, Registration: true}, 3*time.Minute + 40*time.Second},
	"failed":                {inState(simulator.EndpointStateFailed), endpoint.Deleted{PrivateEndpoint: true, Registration: true}, 3*time.Minute + 40*time.Second},
	"unregistered":          {inState(simulator.EndpointStateDiscovered), endpoint.Deleted{PrivateEndpoint: true}, 2*time.Minute + 10*time.Second},
	"rejected unregistered": {steps(create, reject), endpoint.Deleted{PrivateEndpoint: true}, 2*time.Minute + 10*time.Second},
	"deleted cluster":       {ofDeletedCluster, endpoint.Deleted{PrivateEndpoint: true}, 4*time.Minute + 10*time.Second},
}

// run calls test with clouds that also have a working endpoint.
func run(t *testing.T, name string, prepare, test setup) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			add(t, w, simulator.Endpoint{Name: "working"})
			prepare(t, w)
			time.Sleep(time.Hour)
			w.Restart(t)
			test(t, w)
		})
	})
}

func audit(t *testing.T, w *fixture.Clouds) []endpoint.Finding {
	t.Helper()
	scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID}}
	result, err := w.Client.Audit(t.Context(), scope, nil)
	fixture.Check(t, err)
	return result.Findings
}

// deleteAll returns the results in the order of the findings, and checks that each finding has exactly one.
func deleteAll(ctx context.Context, t *testing.T, w *fixture.Clouds, findings []endpoint.Finding) []endpoint.DeleteFindingsResult {
	t.Helper()
	results := slices.SortedFunc(w.Client.DeleteFindings(ctx, findings, nil), func(a, b endpoint.DeleteFindingsResult) int { return a.Index - b.Index })
	var got []endpoint.Finding
	for _, r := range results {
		got = append(got, r.Finding)
	}
	if diff := cmp.Diff(findings, got); diff != "" {
		t.Fatalf("the findings of the results (-want +got):\n%s", diff)
	}
	return results
}

func mustDelete(t *testing.T, w *fixture.Clouds, findings []endpoint.Finding) []endpoint.DeleteFindingsResult {
	t.Helper()
	results := deleteAll(t.Context(), t, w, findings)
	for _, r := range results {
		if r.Err != nil || r.Skipped != "" {
			t.Fatalf("%s: got the error %v and Skipped %q", r.Finding.Kind, r.Err, r.Skipped)
		}
	}
	return results
}

func mustSkip(t *testing.T, w *fixture.Clouds, findings []endpoint.Finding, reason string) {
	t.Helper()
	from := len(w.Sim.Journal())
	if r := deleteAll(t.Context(), t, w, findings)[0]; r.Err != nil || !strings.Contains(r.Skipped, reason) || r.Deleted != (endpoint.Deleted{}) {
		t.Errorf("got %+v, the error %v and Skipped %q, want only Skipped %q", r.Deleted, r.Err, r.Skipped, reason)
	}
	if changes := w.ChangesSince(from); changes != nil {
		t.Errorf("got the changes %v, want none", changes)
	}
}

func TestDeletesInTheMarkedClouds(t *testing.T) {
	for name, test := range leftovers {
		run(t, name, test.prepare, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			from, start := len(w.Sim.Journal()), time.Now()
			if got := mustDelete(t, w, findings)[0].Deleted; got != test.deleted || time.Since(start) > test.takes {
				t.Errorf("deleted %+v in %s, want %+v within %s", got, time.Since(start), test.deleted, test.takes)
			}
			w.WantConnected(t)
			if got := mustDelete(t, w, findings)[0].Deleted; got != (endpoint.Deleted{}) {
				t.Errorf("a second call deleted %+v", got)
			}
			if got := w.ChangesSince(from); len(got) != len(findings[0].SafeToDelete) {
				t.Errorf("got the changes %v, want one in each of %v", got, findings[0].SafeToDelete)
			}
		})
	}
}

func TestSkipsWhatHasChanged(t *testing.T) {
	accept := func(t *testing.T, w *fixture.Clouds) { fixture.Check(t, w.Create(t).Accept(t.Context(), nil)) }
	reuseAddress := func(t *testing.T, w *fixture.Clouds) {
		add(t, w, simulator.Endpoint{Name: "next", PrivateIPAddress: "10.0.0.5"})
	}
	for name, test := range map[string]struct {
		before, after setup
		reason        string
	}{
		"accepted":                   {create, accept, "its connection is now Approved"},
		"connected":                  {create, connect, "its connection is now Approved"},
		"re-created":                 {create, steps(deleteInAzure, create), "re-created"},
		"dead, then replaced":        {steps(connect, reject), steps(disconnect, connect), "re-created"},
		"orphaned, then re-created":  {orphaned, func(t *testing.T, w *fixture.Clouds) { w.Recreate(t) }, "re-created"},
		"orphaned, then reconnected": {orphaned, steps(disconnect, connect), "re-created"},
		"orphaned again":             {orphaned, steps(disconnect, orphaned), "TiDB Cloud now shows registration"},
		"the host name works again":  {orphaned, reuseAddress, "the private endpoint next"},
		"moved to a new cluster":     {ofDeletedCluster, steps(deleteInAzure, connect), "re-created"},
	} {
		run(t, name, test.before, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			test.after(t, w)
			w.Restart(t)
			mustSkip(t, w, findings, test.reason)
		})
	}
}

func TestStaleReadsDoNotHideAnAcceptance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Lag: simulator.ReadLag{Azure: 90 * time.Second, TiDBCloud: 90 * time.Second, Steady: true}})
		time.Sleep(time.Hour)
		created := w.Create(t)
		time.Sleep(time.Hour)
		findings := audit(t, w)
		fixture.Check(t, created.Accept(t.Context(), nil))
		w.Restart(t)
		mustSkip(t, w, findings, "changed since the audit")
	})
}

func TestSkipsHostNameThatStartsToWorkDuringTheConfirmation(t *testing.T) {
	run(t, "orphaned", orphaned, func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)
		results := make(chan []endpoint.DeleteFindingsResult, 1)
		go func() { results <- slices.Collect(w.Client.DeleteFindings(t.Context(), findings, nil)) }()
		time.Sleep(time.Minute)
		add(t, w, simulator.Endpoint{Name: "next", PrivateIPAddress: findings[0].Connection.PrivateIPAddress})
		if r := (<-results)[0]; r.Err != nil || !strings.Contains(r.Skipped, "the private endpoint next") || r.Deleted.Registration {
			t.Errorf("got %+v, the error %v and Skipped %q, want the registration to be skipped", r.Deleted, r.Err, r.Skipped)
		}
	})
}

func TestSkipsWhatIsNotSafe(t *testing.T) {
	deadAlias := func(t *testing.T, w *fixture.Clouds) {
		w.CreateByAlias(t)
		fixture.Check(t, w.Connect(t).Unregister(t.Context(), nil))
	}
	for name, test := range map[string]struct {
		prepare setup
		edit    func(*endpoint.Finding)
		reason  string
	}{
		"working duplicate": {connect, func(*endpoint.Finding) {}, "did not mark"},
		"marked by the caller": {connect, func(f *endpoint.Finding) {
			f.SafeToDelete = []endpoint.Origin{endpoint.OriginAzure, endpoint.OriginTiDBCloud}
		}, "no longer safe"},
		"only the alias matches": {deadAlias, func(*endpoint.Finding) {}, "might not be a service of TiDB Cloud"},
		"service in the caller's subscription": {ofDeletedCluster, func(f *endpoint.Finding) {
			f.ServiceID = strings.Replace(f.EndpointID, "privateEndpoints", "privateLinkServices", 1)
		}, "might not be a service of TiDB Cloud"},
	} {
		run(t, name, test.prepare, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)[:1]
			test.edit(&findings[0])
			mustSkip(t, w, findings, test.reason)
		})
	}
}

func TestReusedName(t *testing.T) {
	run(t, "by a working endpoint", orphaned, func(t *testing.T, w *fixture.Clouds) {
		w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
		w.Connect(t)
		mustSkip(t, w, audit(t, w), "did not mark")
	})
	run(t, "by a working endpoint with another address", orphaned, func(t *testing.T, w *fixture.Clouds) {
		w.Spec.NodeGroup.Cluster, w.Spec.PrivateIPAddress = w.Sim.AddCluster(simulator.Cluster{}).ClusterID, "10.0.0.50"
		w.Connect(t)
		mustDelete(t, w, audit(t, w))
		if got := w.Active(t); got != 2 {
			t.Errorf("got %d working endpoints, want 2", got)
		}
	})
	run(t, "by a dead endpoint", steps(orphaned, ofDeletedCluster), func(t *testing.T, w *fixture.Clouds) {
		mustDelete(t, w, audit(t, w))
		w.WantConnected(t)
	})
}

func TestKeepsAnEndpointThatIsNewerThanItsFailedRegistration(t *testing.T) {
	recreate := func(t *testing.T, w *fixture.Clouds) { w.Recreate(t) }
	run(t, "re-created", steps(inState(simulator.EndpointStateFailed), recreate), func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)[:1]
		if f := findings[0]; f.Kind != endpoint.FindingKindContradiction || f.SafeToDelete != nil {
			t.Errorf("got %s, safe to delete in %v, want an unmarked Contradiction", f.Kind, f.SafeToDelete)
		}
		saved := slices.Clone(findings) // as an earlier release reported it
		saved[0].Kind, saved[0].SafeToDelete = endpoint.FindingKindDead, []endpoint.Origin{endpoint.OriginAzure, endpoint.OriginTiDBCloud}
		mustSkip(t, w, saved, "no longer safe")

		found, err := w.Client.Get(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		fixture.Check(t, found.Endpoint.Unregister(t.Context(), nil))
		if got := w.Connect(t).Snapshot().NetworkInterfaceID; got != findings[0].NetworkInterfaceID {
			t.Errorf("the remedy connected the interface %s, want that of the new endpoint", got)
		}
	})
}

func TestKeepsARegistrationThatIsNotMarked(t *testing.T) {
	run(t, "rejected", steps(connect, reject), func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)[:1]
		findings[0].SafeToDelete = []endpoint.Origin{endpoint.OriginAzure}
		if got := mustDelete(t, w, findings)[0].Deleted; got != (endpoint.Deleted{PrivateEndpoint: true}) || len(w.Sim.Snapshot().Connections) != 2 {
			t.Errorf("deleted %+v, want only the private endpoint", got)
		}
	})
}

func TestSkipsAnEndpointThatIsRegisteredElsewhere(t *testing.T) {
	run(t, "rejected", steps(connect, reject), func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)[:1]
		f := &findings[0] // as an API key that cannot see the cluster reports it
		f.NodeGroup, f.Connection, f.SafeToDelete = endpoint.NodeGroupID{}, endpoint.Connection{}, []endpoint.Origin{endpoint.OriginAzure}
		mustSkip(t, w, findings, "it is registered with clusters/"+w.Cluster.ClusterID)
	})
}

func TestFindingsShareADeletionInAnyLetterCase(t *testing.T) {
	run(t, "orphaned", orphaned, func(t *testing.T, w *fixture.Clouds) {
		f := audit(t, w)[0]
		findings := []endpoint.Finding{f, f}
		findings[1].EndpointID = strings.ToUpper(f.EndpointID)
		for _, r := range mustDelete(t, w, findings) {
			if r.Deleted != (endpoint.Deleted{Registration: true}) {
				t.Errorf("finding %d: got %+v, want the shared deletion of the registration", r.Index, r.Deleted)
			}
		}
	})
}

func TestFindingsOfTwoAuditsAreSeparate(t *testing.T) {
	unregistered := func(t *testing.T, w *fixture.Clouds) { fixture.Check(t, w.Connect(t).Unregister(t.Context(), nil)) }
	for name, test := range map[string]struct{ prepare, replace setup }{
		"private endpoint": {unregistered, deleteInAzure},
		"registration":     {orphaned, disconnect},
	} {
		run(t, name, test.prepare, func(t *testing.T, w *fixture.Clouds) {
			earlier := audit(t, w)[0]
			steps(test.replace, test.prepare)(t, w)
			time.Sleep(time.Hour)
			later := audit(t, w)[0]
			results := deleteAll(t.Context(), t, w, []endpoint.Finding{earlier, later})
			if !strings.Contains(results[0].Skipped, "changed since the audit") || results[1].Skipped != "" || results[1].Err != nil {
				t.Errorf("got %+v, want the earlier finding skipped and the later one deleted", results)
			}
			w.WantConnected(t)
		})
	}
}

func TestOneFailureDoesNotStopTheOthers(t *testing.T) {
	run(t, "lock", ofDeletedCluster, func(t *testing.T, w *fixture.Clouds) {
		add(t, w, simulator.Endpoint{Name: "other", ClusterID: w.Cluster.ClusterID, State: simulator.EndpointStateFailed})
		_, err := w.Sim.AddLock(w.Spec.EndpointID.String(), simulator.LockLevelCanNotDelete)
		fixture.Check(t, err)
		for _, r := range deleteAll(t.Context(), t, w, audit(t, w)) {
			locked := r.Finding.EndpointID == w.Spec.EndpointID.String()
			if errors.Is(r.Err, endpoint.CodeLocked) != locked || r.Deleted.PrivateEndpoint == locked {
				t.Errorf("%s: got %+v and %v", r.Finding.EndpointID, r.Deleted, r.Err)
			}
		}
		if got := len(w.Sim.Snapshot().PrivateEndpoints); got != 2 {
			t.Errorf("got %d private endpoints, want the working one and the locked one", got)
		}
	})
}

func TestLeavingTheLoopStopsTheDeletions(t *testing.T) {
	run(t, "two deletions for one name", steps(orphaned, ofDeletedCluster), func(t *testing.T, w *fixture.Clouds) {
		from := len(w.Sim.Journal())
		for range w.Client.DeleteFindings(t.Context(), audit(t, w), nil) {
			break
		}
		time.Sleep(time.Hour)
		if got := w.ChangesSince(from); !slices.Equal(got, []endpoint.Action{endpoint.ActionUnregister}) {
			t.Errorf("got the changes %v, want only the deletion of the registration", got)
		}
	})
}

func TestLeavingTheLoopAtASkippedFindingDeletesNothing(t *testing.T) {
	run(t, "orphaned", orphaned, func(t *testing.T, w *fixture.Clouds) {
		marked := audit(t, w)[0]
		unmarked := marked
		unmarked.SafeToDelete = nil
		for range w.Client.DeleteFindings(t.Context(), []endpoint.Finding{unmarked, marked}, nil) {
			break
		}
		time.Sleep(time.Hour)
		if got := w.Sim.Snapshot().Connections; len(got) != 2 {
			t.Errorf("got the registrations %+v, want the working one and the orphaned one", got)
		}
	})
}

func TestDryRunSendsNoRequest(t *testing.T) {
	run(t, "orphaned", orphaned, func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)
		from := len(w.Sim.Journal())
		got := slices.Collect(w.Client.DeleteFindings(t.Context(), findings, &endpoint.DeleteFindingsOptions{DryRun: true}))
		if diff := cmp.Diff([]endpoint.DeleteFindingsResult{{Finding: findings[0]}}, got); diff != "" || len(w.Sim.Journal()) != from {
			t.Errorf("got %d requests and the results (-want +got):\n%s", len(w.Sim.Journal())-from, diff)
		}
	})
}
