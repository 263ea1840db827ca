package cleanup_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func denyInTiDBCloud(path string) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "tidbcloud", Path: path, Status: http.StatusForbidden, Times: -1}))
	}
}

var (
	denyProjects     = denyInTiDBCloud("projects")
	denyProjectLists = denyInTiDBCloud("clusters/-/**")
)

// takeAddressUnaudited gives the freed address to the endpoint "next" in a subscription that the check does not list.
func takeAddressUnaudited(state simulator.EndpointState) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		subnet := w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: w.Sim.AddSubscription(simulator.AzureRoleOwner)})
		_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: "next", SubnetID: subnet, ClusterID: w.Cluster.ClusterID, State: state, PrivateIPAddress: freedAddress})
		fixture.Check(t, err)
	}
}

// In each case, only one chain of reads shows the endpoint through which the host name works. Each read fails in turn.
func TestOneFailedReadHidesNoUserOfAHostName(t *testing.T) {
	var (
		notFound       = simulator.Fault{Cloud: "tidbcloud", Status: http.StatusNotFound, Code: "49900004"}
		unavailable    = simulator.Fault{Cloud: "tidbcloud", Status: http.StatusServiceUnavailable}
		noResource     = simulator.Fault{Cloud: "azure", Status: http.StatusNotFound, Code: "ResourceNotFound"}
		noSubscription = simulator.Fault{Cloud: "azure", Status: http.StatusNotFound, Code: "SubscriptionNotFound"}
	)
	active, wrongAddress := takeAddressUnaudited(simulator.EndpointStateActive), takeAddressUnaudited(simulator.EndpointStateWrongAddress)
	inOtherProject := func(_ *testing.T, w *fixture.Clouds) {
		w.Cluster = w.Sim.AddCluster(simulator.Cluster{ProjectID: w.Sim.AddProject("restored")})
	}
	for name, test := range map[string]struct {
		change setup
		fault  simulator.Fault
	}{
		"the cluster's project, not found":     {steps(active, denyProjects), notFound},
		"the cluster's project, unavailable":   {steps(active, denyProjects), unavailable},
		"the cluster's list, not found":        {steps(active, denyProjectLists), notFound},
		"the cluster's list, unavailable":      {steps(active, denyProjectLists), unavailable},
		"another project, not found":           {steps(inOtherProject, active), notFound},
		"Azure's list, unknown subscription":   {steps(takeAddress(simulator.EndpointStateActive), denyProjects), noSubscription},
		"the IP address, not found":            {wrongAddress, noResource},
		"the IP address, unknown subscription": {wrongAddress, noSubscription},
	} {
		run(t, name, orphaned, func(t *testing.T, w *fixture.Clouds) {
			findings := orphanOf(t, w)
			test.change(t, w)
			sweep := &readSweep{fault: test.fault}
			for calls := 0; calls == len(sweep.failed); calls++ { // until a call has no new read
				sweep.failNext(t, w)
				if mustSkip(t, w, findings, "the private endpoint next"); t.Failed() || len(sweep.failed) == 0 {
					t.Fatalf("the reads that have failed so far: %v", sweep.failed)
				}
			}
		})
	}
}

// readSweep applies a fault to each read that follows the confirmation of a deletion, one in each call.
type readSweep struct {
	fault simulator.Fault

	mu     sync.Mutex
	failed []nthRead
}

// nthRead identifies a read across calls, in which the number of other reads can vary.
type nthRead struct {
	path string
	n    int
}

// failNext creates clients that do not retry, and fails their first read that has not failed before.
func (s *readSweep) failNext(t *testing.T, w *fixture.Clouds) {
	start, earlier, counts := time.Now(), len(s.failed), map[string]int{}
	eligible := func(r *http.Request) bool {
		sameCloud := (r.URL.Host == fixture.AzureHost) == (s.fault.Cloud == "azure")
		return sameCloud && time.Since(start) >= decide.DefaultConfirmAfter
	}
	w.UseTransport(t, fixture.TransportFunc(w.Sim.Do).Divert(eligible, func(r *http.Request) (*http.Response, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		counts[r.URL.Path]++
		if read := (nthRead{r.URL.Path, counts[r.URL.Path]}); len(s.failed) == earlier && !slices.Contains(s.failed, read) {
			s.failed = append(s.failed, read)
			once := s.fault
			once.Path, once.Times = read.path, 1
			once.For, once.MayMiss = time.Second, true // another fault may deny the read first
			if err := w.Sim.InjectFault(once); err != nil {
				t.Error(err)
			}
		}
		return w.Sim.Do(r)
	}), w.Sim.Account().APIKey, policy.RetryOptions{MaxRetries: -1})
}

// The check of the host name also precedes the deletion in Azure, so it must accept a 404 that repeats.
func TestDeletedClusterDoesNotBlockTheHostCheck(t *testing.T) {
	for name, restrict := range map[string]setup{"owner": steps(), "no list of projects": denyProjects, "no lists by project": denyProjectLists} {
		run(t, name, steps(connect, reject), func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Cluster.ClusterID, nil)
			fixture.Check(t, err)
			time.Sleep(time.Hour)
			restrict(t, w)
			got := mustDelete(t, w, findings)[0].Deleted
			if left := w.Sim.Snapshot().PrivateEndpoints; got != (endpoint.Deleted{PrivateEndpoint: true}) || len(left) != 1 || !strings.HasSuffix(left[0].ID, "/working") {
				t.Errorf("deleted %+v and left %+v, want only the rejected private endpoint to be deleted", got, left)
			}
		})
	}
}
