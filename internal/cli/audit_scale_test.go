package cli

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestCleanupFigures measures the duration that docs/guides/audit.md gives.
func TestCleanupFigures(t *testing.T) {
	testsize.SkipUnlessAllCases(t)
	const leftovers, limit = 300, 12 * time.Minute
	for _, clusters := range []int{1, 10} {
		synctest.Test(t, func(t *testing.T) {
			s := orphanedRegistrations(t, leftovers, clusters)
			from, start := len(s.sim.Journal()), time.Now()
			r := s.command(step{words: strings.Fields("audit --delete --all-clusters --yes")})
			took := time.Since(start).Round(time.Second)
			requests := map[string]int{}
			for _, entry := range s.sim.Journal()[from:].Requests() {
				requests[entry.Cloud]++
			}
			t.Logf("%d clusters: %s, requests %v", clusters, took, requests)
			deleted, left := strings.Count(r.out, "Deleted"), len(s.sim.Snapshot().Connections)
			if r.code != exit.Done || deleted != leftovers || left != 0 || took > limit {
				t.Errorf("got exit code %d with %d deleted and %d left after %s, want all deleted within %s\n%.2000s", r.code, deleted, left, took, limit, r.log)
			}
		})
	}
}

// orphanedRegistrations returns a script with n registrations whose private endpoints have been deleted.
func orphanedRegistrations(t *testing.T, n, clusters int) *script {
	s := newScript(t, simulator.Options{ThrottleAzure: true, Latency: 200 * time.Millisecond})
	subnet := s.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "large", AddressPrefix: "10.0.0.0/16", SubnetPrefix: "10.0.0.0/22"})
	var deletions strings.Builder
	for c := range clusters {
		cluster := s.sim.AddCluster(simulator.Cluster{}).ClusterID
		for i := range n / clusters {
			id, err := s.sim.AddEndpoint(simulator.Endpoint{Name: fmt.Sprintf("app-%d-%d", c, i), ClusterID: cluster, SubnetID: subnet})
			s.check(err)
			deletions.WriteString("> api DELETE " + id + "\n")
		}
	}
	s.play(deletions.String() + "> wait 1h\n")
	return s
}
