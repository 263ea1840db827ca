package cli

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestIncompleteFleetFileSendsNoRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, simulator.Options{})
		s.play("> defaults\n> env TIDBCLOUD_CLUSTER_ID=$CLUSTER AZURE_SUBSCRIPTION_ID=$SUB\n")
		var requests atomic.Int64
		s.hooks = append(s.hooks, func(*http.Request) { requests.Add(1) })
		for _, test := range []struct{ flags, file string }{
			{"", "endpoints: [{endpoint: orders}]"},
			{"--dry-run --cluster prod --subnet $SUBNET", "endpoints: [{endpoint: a, resourceGroup: network}, {endpoint: b}]"},
			{"--prune --yes --cluster prod --resource-group network", "endpoints: [{endpoint: orders, subnet: vnet/default}]"},
			{"--delete --yes --cluster prod", "endpoints: []"},
			{"--delete --yes --subscription $SUB", "endpoints: []"},
		} {
			r := s.command(step{words: s.split("fleet -f - " + test.flags), input: "name: shop\n" + test.file})
			if n := requests.Swap(0); r.code != exit.Usage || !strings.Contains(r.log, " lacks ") || n != 0 {
				t.Errorf("%+v: got %+v after %d requests, want an omission and no request", test, r, n)
			}
			for _, value := range []string{"$CLUSTER", "$SUB", "network", "vnet"} {
				if strings.Contains(s.normalize(r.log), value) {
					t.Errorf("%+v: the error suggests the value %s:\n%s", test, value, r.log)
				}
			}
		}
	})
}

func TestExampleFileIsComplete(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, simulator.Options{})
		s.play("> defaults\n> sim AddCluster displayName=cluster-1\n> sim AddVirtualNetwork name=orders-vnet\n> sim AddVirtualNetwork name=billing-vnet\n")
		r := s.command(step{words: s.split("fleet -f -"), input: fleetdoc.Example})
		if n := len(s.sim.Snapshot().Connections); r.code != exit.Done || strings.Contains(r.log, "Warning") || n != 2 {
			t.Errorf("got %+v and %d connections, want 2 without a warning", r, n)
		}
	})
}
