package main

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// moveLeavingARegistration connects "orders" elsewhere, deletes it in Azure, and connects it to the default node group.
func (f *fixture) moveLeavingARegistration(old names) {
	f.t.Helper()
	f.connect(old, "orders")
	f.deleteInAzure(f.onlyID("orders"))
	time.Sleep(time.Hour)
	f.another().connect(names{}, "orders")
	time.Sleep(time.Hour)
}

// An endpoint of a second node group is deleted in Azure, and its owner connects it again at the default
// node group. A later disconnect must warn about the old registration.
func TestDisconnectReportsTheOldRegistrationOfAnEndpointThatMoved(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		group := f.secondNodeGroup()
		f.moveLeavingARegistration(names{nodeGroup: group})
		warnings, err := f.another().disconnect(names{}, "orders")
		if f.check(err); len(warnings) != 1 || !strings.Contains(warnings[0], "--node-group "+group) {
			t.Errorf("got the warnings %q, want one about node group %s", warnings, group)
		}
	})
}

// An endpoint has an old registration at another node group. After the deletion, TiDB Cloud wrongly reports
// the cluster or that node group as missing, once. The command must warn about the registration or the failed search.
func TestDisconnectWarnsOfAnOldRegistrationAfterOneNotFound(t *testing.T) {
	for _, missing := range []string{"cluster", "node group"} {
		t.Run(missing, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				group := f.secondNodeGroup()
				f.moveLeavingARegistration(names{nodeGroup: group})
				path := "clusters/" + f.s.defaults.cluster
				if missing == "node group" {
					path += "/tidbNodeGroups/" + group + "/privateEndpointConnections"
				}
				inject := sync.OnceFunc(func() {
					f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: path, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004"}))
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
		})
	}
}

// An endpoint has an old registration at another node group. The command times out or is interrupted after the
// deletion, while it searches for such registrations. It must fail or warn.
func TestDisconnectWarnsIfItIsStoppedWhileSearchingForOldRegistrations(t *testing.T) {
	for _, how := range []string{"timeout", "interrupt"} {
		t.Run(how, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.moveLeavingARegistration(names{nodeGroup: f.secondNodeGroup()})
				ctx, cancel := context.WithTimeoutCause(t.Context(), 30*time.Minute, errTimedOut)
				defer cancel()
				f = f.through(func(req *http.Request) {
					if !strings.Contains(req.URL.Path, "/clusters/-/") {
						return
					}
					if how == "interrupt" {
						cancel()
					} else if deadline, _ := ctx.Deadline(); time.Until(deadline) > 0 {
						time.Sleep(time.Until(deadline) + time.Second)
					}
				})
				var warnings []string
				f.s.warn = func(text string) { warnings = append(warnings, text) }
				found, err := names{}.findDeletionTwice(ctx, f.s, wish{}, "orders")
				f.check(err)
				d, err := (&app{}).carryOutDeletion(ctx, f.s, found, "orders", false, true)
				if ctx.Err() == nil {
					t.Fatalf("the command was not stopped: %v", err)
				}
				time.Sleep(time.Hour)
				if left := f.registrationsOf("orders"); err == nil && len(left) > 0 && len(warnings)+len(d.warnings) == 0 {
					t.Errorf("disconnect succeeded without a warning, but a registration remains: %q", left)
				}
			})
		})
	}
}
