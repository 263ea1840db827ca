package large

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// deleteCluster deletes the first cluster of an organization with that many projects, and restarts the counts.
func (o *organization) deleteCluster(projects int) {
	o.addProjects(projects - 1)
	_, err := o.TiDB.BeginDeleteCluster(o.t.Context(), o.Spec.NodeGroup.Cluster, nil)
	fixture.Check(o.t, err)
	time.Sleep(time.Hour)
	o.tidb.Store(0)
	o.longestStep = 0
}

// measure logs the duration and the requests of a teardown, and returns its error.
func (o *organization) measure(teardown func() error) error {
	start := time.Now()
	err := teardown()
	o.t.Logf("%s: %.1f min, %d requests to TiDB Cloud, longest step %.0f s, code %q",
		o.t.Name(), time.Since(start).Minutes(), o.tidb.Load(), o.longestStep.Seconds(), endpoint.CodeOf(err))
	if o.longestStep > 45*time.Second {
		o.t.Errorf("a step took %v, so it has waited for the rate limit", o.longestStep)
	}
	return err
}

func TestTeardownOfRecordedEndpoints(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, newManager := range managers {
		for _, projects := range append([]int{90, 91, 1000}, sizes...) {
			add(cases, fmt.Sprint(name, "/", projects), simulator.Options{}, func(t *testing.T, o *organization) {
				m := newManager(o, o.addEndpoints(20), 0)
				fixture.Check(t, m.connect(t.Context()))
				o.deleteCluster(projects)
				start := time.Now()
				fixture.Check(t, o.measure(func() error { return m.remove(o.within(time.Hour)) }))
				if o.wantEndpoints(0); time.Since(start) > 8*time.Minute {
					t.Errorf("the teardown took %v, want at most 8 minutes", time.Since(start))
				}
			})
		}
	}
	cases.Run()
}

// Nothing shows that the cluster ID is right, so only a search of every project permits the deletion.
func TestTeardownOfUnrecordedEndpoints(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, newManager := range managers {
		for _, projects := range sizes {
			add(cases, fmt.Sprint(name, "/", projects), simulator.Options{}, func(t *testing.T, o *organization) {
				specs := o.addEndpoints(2)
				m := newManager(o, specs, 0)
				o.deleteCluster(projects)
				err := o.measure(func() error { return m.remove(o.within(time.Hour)) })
				if projects > 100 {
					o.wantEndpoints(len(specs))
					wantAdviceToDisconnect(t, err, len(specs))
					for _, spec := range specs {
						fixture.Check(t, o.Client.Disconnect(t.Context(), spec, nil))
					}
					err = m.remove(o.within(time.Hour))
				}
				fixture.Check(t, err)
				o.wantEndpoints(0)
			})
		}
	}
	cases.Run()
}

func wantAdviceToDisconnect(t *testing.T, err error, endpoints int) {
	t.Helper()
	if len(eachError(err)) != endpoints {
		t.Fatalf("got %v, want an error for each of %d endpoints", err, endpoints)
	}
	for _, err := range eachError(err) {
		var typed *endpoint.Error
		if !errors.As(err, &typed) || typed.Code() != endpoint.CodeRateLimited || !strings.Contains(typed.Remedy, "Client.Disconnect") {
			t.Fatalf("got %v, want the code RateLimited and the advice to call Disconnect", err)
		}
	}
}

func TestTeardownByDisconnectSearchesTwice(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, projects := range sizes {
		add(cases, fmt.Sprint(projects), simulator.Options{}, func(t *testing.T, o *organization) {
			spec := o.addEndpoints(1)[0]
			o.deleteCluster(projects)
			fixture.Check(t, o.measure(func() error { return o.Client.Disconnect(t.Context(), spec, nil) }))
			if searches := int(o.tidb.Load()-14) / projects; searches != 2 {
				t.Errorf("got %d searches, want 2", searches)
			}
			o.wantEndpoints(0)
		})
	}
	cases.Run()
}

// Somebody re-creates the endpoint for another cluster during the teardown, and it works at once. Azure's reads
// still show its dead predecessor.
func TestTeardownKeepsAWorkingSuccessor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	durations := simulator.DefaultDurations()
	durations.Acceptance = time.Second
	for name, newManager := range managers {
		for _, projects := range sizes {
			for _, after := range []time.Duration{15 * time.Second, time.Minute} {
				add(cases, fmt.Sprint(name, "/", projects, "/", after), simulator.Options{Record: true, Durations: durations}, func(t *testing.T, o *organization) {
					specs := o.addEndpoints(1)
					m := newManager(o, specs, 0)
					fixture.Check(t, m.connect(t.Context()))
					o.deleteCluster(projects - 1)
					other := o.Simulator.AddCluster(simulator.Cluster{ProjectID: o.Simulator.AddProject("other")})
					fixture.Check(t, o.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
					done := make(chan error)
					go func() { done <- m.remove(o.within(time.Hour)) }()
					time.Sleep(after)
					o.recreate(specs[0], other)
					if err := <-done; !errors.Is(err, endpoint.ErrMismatch) {
						t.Errorf("got %v, want a mismatch", err)
					}
					o.wantEndpoints(1)
				})
			}
		}
	}
	cases.Run()
}

// The rate limit interrupts every search, and the successor appears shortly before the removal stops waiting for one.
func TestThrottledTeardownKeepsAWorkingSuccessor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	durations := simulator.DefaultDurations()
	durations.Acceptance = time.Second
	for name, newManager := range managers {
		add(cases, name, simulator.Options{Record: true, Durations: durations}, func(t *testing.T, o *organization) {
			specs := o.addEndpoints(1)
			m := newManager(o, specs, 0)
			fixture.Check(t, m.connect(t.Context()))
			o.deleteCluster(4)
			other := o.Simulator.AddCluster(simulator.Cluster{ProjectID: o.Simulator.AddProject("other")})
			fixture.Check(t, o.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
			o.sick = func(r *http.Request) bool { return r.URL.Query().Get("projectId") != "" }
			o.symptom = fixture.Respond(http.StatusTooManyRequests, "")
			done := make(chan error)
			go func() { done <- m.remove(o.within(time.Hour)) }()
			time.Sleep(190 * time.Second)
			o.recreate(specs[0], other)
			if err := <-done; !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("got %v, want a mismatch", err)
			}
			o.wantEndpoints(1)
		})
	}
	cases.Run()
}

// recreate replaces the only private endpoint, and registers the new one with a cluster. It sends requests, because
// the simulator's setup methods do not lag. It watches the snapshot, because a poller's reads would lag.
func (o *organization) recreate(spec endpoint.Spec, cluster simulator.ClusterIDs) {
	ctx := o.t.Context()
	await := func(done func([]simulator.PrivateEndpointSnapshot) bool) {
		for !done(o.Simulator.Snapshot().PrivateEndpoints) {
			time.Sleep(time.Second)
		}
	}
	o.deleteInAzure(spec.EndpointID.String())
	await(func(all []simulator.PrivateEndpointSnapshot) bool { return len(all) == 0 })
	service, err := privatelink.ParsePrivateLinkServiceID(cluster.ServiceID)
	fixture.Check(o.t, err)
	_, err = o.Azure.BeginCreatePrivateEndpoint(ctx, spec.EndpointID, privatelink.PrivateEndpointParameters{Location: "eastus2", SubnetID: spec.SubnetID, Service: service}, nil)
	fixture.Check(o.t, err)
	await(func(all []simulator.PrivateEndpointSnapshot) bool { return all[0].ProvisioningState == "Succeeded" })
	address := o.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress
	_, err = o.TiDB.CreatePrivateEndpointConnection(ctx, cluster.ClusterID, cluster.NodeGroupID,
		tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: spec.EndpointID.String(), PrivateIPAddress: address}, nil)
	fixture.Check(o.t, err)
}

func TestTeardownDeletesNothingBesideAFailingProject(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, newManager := range managers {
		add(cases, name, simulator.Options{}, func(t *testing.T, o *organization) {
			m := newManager(o, o.addEndpoints(1), 0)
			fixture.Check(t, m.connect(t.Context()))
			o.deleteCluster(5)
			o.sicken("projectId="+o.Simulator.AddProject("sick"), "unavailable")
			if err := m.remove(o.within(time.Hour)); endpoint.CodeOf(err) != endpoint.CodeUnavailable {
				t.Errorf("got %v, want the project's outage", err)
			}
			o.wantEndpoints(1)
		})
	}
	cases.Run()
}
