package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// tidbNotFound returns a fault with which TiDB Cloud claims that a resource does not exist.
func tidbNotFound() simulator.Fault {
	return simulator.Fault{Cloud: "tidbcloud", Method: http.MethodGet, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004"}
}

// A fleet's endpoint is deleted in Azure, and another team reuses its name for another cluster. The entry
// is then pruned while TiDB Cloud does not find the endpoint service for one second. TiDB Cloud has just
// listed the old registration, so pruning must fail or warn about it.
func TestPruningReportsAnOldRegistrationIfItsServiceIsBrieflyNotFound(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		id := f.onlyID("b")
		f.deleteInAzure(id)
		time.Sleep(time.Hour)
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "b")
		time.Sleep(time.Hour)

		fault := tidbNotFound()
		fault.Path, fault.For = "privateLinkService", time.Second
		f.check(f.sim.InjectFault(fault))
		r := f.another().planFleet(shop("a"))
		time.Sleep(time.Second)
		d, err := r.apply(t.Context())
		f.check(err)
		if left := f.registrationsOf("b"); len(left) > 1 && !strings.Contains(strings.Join(d.warnings, "\n"), id.String()) {
			t.Errorf("pruning succeeded with the warnings %q, but the old registration of b remains", d.warnings)
		}
	})
}

// TiDB Cloud does not find the cluster while a rejected endpoint is deleted, and recovers before the
// command's last search. That search lists the endpoint's registration, so the command must report it.
func TestDisconnectReportsItsOwnRegistrationIfTheLastSearchFindsIt(t *testing.T) {
	t.Parallel()
	for failures := 1; failures <= 20; failures++ {
		t.Run(fmt.Sprintf("%d failed reads", failures), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				id := f.connect(names{}, "orders")
				f.check(f.sim.RejectConnection(id, "by mistake"))
				time.Sleep(time.Hour)

				var printed []string
				command := f.another()
				command.s.warn = func(text string) { printed = append(printed, text) }
				fault := tidbNotFound()
				fault.Skip, fault.Times = 4, failures
				f.check(f.sim.InjectFault(fault))
				warnings, err := command.disconnect(names{}, id)
				f.refusal(err)
				time.Sleep(time.Hour)
				if err == nil && len(printed)+len(warnings) == 0 && f.hasRegistration("orders") {
					t.Error("disconnect succeeded without a warning, but the registration remains")
				}
			})
		})
	}
}
