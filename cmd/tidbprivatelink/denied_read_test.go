package main

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint has an old registration at another node group of its cluster. After the deletion, the list of
// all registrations shows it, but TiDB Cloud denies one read of the cluster. The command must warn.
func TestDisconnectWarnsOfAListedOldRegistrationIfTheClusterIsDenied(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.moveLeavingARegistration(names{nodeGroup: f.secondNodeGroup()})
		inject := sync.OnceFunc(func() {
			f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters/" + f.s.defaults.cluster, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden}))
		})
		cli := f.through(func(req *http.Request) {
			if strings.Contains(req.URL.Path, "/clusters/-/") { // the search has begun
				inject()
			}
		})
		warned := false
		cli.s.warn = func(string) { warned = true }

		warnings, err := cli.disconnect(names{}, "orders")
		f.check(err)
		time.Sleep(time.Hour)
		if left := f.registrationsOf("orders"); len(left) > 0 && len(warnings) == 0 && !warned {
			t.Errorf("disconnect succeeded without a warning, but a registration remains: %q", left)
		}
	})
}

// A fleet's endpoint is disconnected and then deleted in Azure, so TiDB Cloud has no message about its
// registration. The entry is pruned. Azure lists the subscription, but briefly rejects the token of the read that
// confirms that the endpoint is missing. That is not a lack of permission, so pruning must warn or fail.
func TestPruningReportsALeftoverRegistrationAfterARejectedToken(t *testing.T) {
	for _, token := range []string{"accepted", "rejected briefly"} {
		t.Run(token, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a", "b"))
				id := f.onlyID("b")
				f.check(f.sim.DisconnectConnection(id.String()))
				f.deleteInAzure(id)
				time.Sleep(time.Hour)
				if token != "accepted" {
					f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "privateEndpoints/b", Kind: simulator.FaultKindRefuse, Status: http.StatusUnauthorized, Code: "ExpiredAuthenticationToken", For: 30 * time.Second}))
				}

				file, err := parseFleet(strings.NewReader(shop("a")))
				f.check(err)
				r, err := (&app{}).newFleetRun(t.Context(), f.another().s, file, fleetOptions{prune: true, yes: true, changed: func(string) bool { return false }})
				if errors.Is(err, endpoint.ErrAuthentication) {
					return
				}
				f.check(err)
				d, err := r.apply(t.Context())
				if f.check(err); len(d.warnings) == 0 && f.hasRegistration("b") {
					t.Errorf("pruning succeeded without a warning, but a registration remains: %q", f.registrationsOf("b"))
				}
			})
		})
	}
}
