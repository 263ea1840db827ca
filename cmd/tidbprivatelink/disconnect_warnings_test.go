package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Only the registration of an endpoint remains, at the cluster's second node group. The user passes
// the endpoint and its cluster to disconnect. The command must point to the registration.
func TestDisconnectReportsARegistrationAtAnotherNodeGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		other := f.secondNodeGroup()
		id := f.connect(names{nodeGroup: other}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		for _, f.s.defaults = range []defaults{f.s.defaults, {cluster: f.s.defaults.cluster}} {
			for _, argument := range []string{id, "orders"} {
				warnings, err := f.disconnect(names{}, argument)
				if f.check(err); !strings.Contains(strings.Join(warnings, "\n"), "with --node-group "+other) || !f.hasRegistration("orders") {
					t.Errorf("disconnect %s: got warnings %q, want the registration kept and its node group named", argument, warnings)
				}
			}
		}
	})
}

func TestDisconnectByIDWarnsOfAContradictingFlag(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		id := f.connect(names{resourceGroup: "apps"}, "orders")
		for flags, warns := range map[string]bool{
			"--resource-group network": true, "--subscription " + guidA: true,
			"--resource-group APPS": false, "--resource-group network --subnet vnet/default": false,
		} {
			r := f.run("disconnect " + id + " --yes " + flags)
			if r.code != exitDone || !strings.Contains(r.out, id) || strings.Contains(r.log, "is ignored") != warns {
				t.Errorf("%s: got %+v, want a warning: %t", flags, r, warns)
			}
		}
	})
}

// Only a registration remains, at the second node group, and TiDB Cloud briefly fails to return the
// cluster. The command must point to the registration, or say that it could not search for it.
func TestDisconnectWarnsIfOtherNodeGroupsCannotBeListed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{nodeGroup: f.secondNodeGroup()}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{ // the third read of the cluster is the one for its other node groups
			Method: http.MethodGet, Path: "clusters/" + f.s.defaults.cluster, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Skip: 2, Times: 4,
		}))
		warnings, err := f.disconnect(names{}, id)
		if f.refusal(err); err == nil && len(warnings) == 0 && f.hasRegistration("orders") {
			t.Error("the command succeeded without a warning, but the registration remains")
		}
	})
}

// A deletion stopped after the Azure side, and the user finishes it with a mistyped cluster ID. The
// registration remains, so the command must fail or warn.
func TestDisconnectWithAnUnknownClusterReportsTheRemainingRegistration(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		if !f.hasRegistration("orders") {
			t.Fatal("the registration disappeared with the private endpoint")
		}
		r := f.run("disconnect " + id + " --cluster 123 --yes -q -o json")
		if r.code == exitFailed && strings.Contains(r.log, f.s.defaults.cluster) {
			return // the error names the cluster that has the registration
		}
		if r.code != exitDone {
			t.Fatalf("%+v", r)
		}
		var view disconnectView
		f.check(json.Unmarshal([]byte(r.out), &view))
		if view.Disconnected && !strings.Contains(r.log, `"warning"`) {
			t.Errorf("got %+v without a warning, but the registration remains", view)
		}
	})
}
