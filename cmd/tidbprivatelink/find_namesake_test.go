package main

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint is outside its subnet's resource group, and Azure does not show it. connect finds its
// registration by name and asks for --subnet. Adding the flags that the error names must not create the
// endpoint in another resource group, with a second registration.
func TestAdviceOfConnectByNameKeepsTheEndpointInItsResourceGroup(t *testing.T) {
	for name, hide := range map[string]func(*fixture){
		"deleted in Azure": func(f *fixture) {
			f.deleteInAzure(f.onlyID("orders"))
			time.Sleep(time.Hour)
		},
		"one wrong response": func(f *fixture) {
			f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "privateEndpoints/orders", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound"}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.sim.AddResourceGroup("mine", "eastus2")
				f.connect(names{resourceGroup: "mine"}, "orders")
				time.Sleep(time.Hour)
				hide(f)

				user := f.another()
				user.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
				var n names
				var w wish
				if name == "deleted in Azure" {
					w.maxReplacements = 1
				}
				spec, advice := n.findOrNew(t.Context(), user.s, w, "orders")
				if f.refusal(advice); advice != nil {
					if w.subnet = f.s.defaults.subnet; strings.Contains(advice.Error(), "--resource-group") {
						n.resourceGroup = "mine"
					}
					var err error
					spec, err = n.findOrNew(t.Context(), user.s, w, "orders")
					f.check(err)
				}
				_, err := user.s.connectInFleet(t.Context(), spec)
				if f.check(err); len(f.registrationsOf("orders")) != 1 {
					t.Errorf("after following %q, TiDB Cloud has %q and Azure has %q", advice, f.registrationsOf("orders"), f.inAzure("orders"))
				}
			})
		})
	}
}

// The user's endpoint was at a node group that has been deleted, and another team has a working endpoint
// with the same name at the default node group. The search sees both, so disconnect must keep the working one.
func TestDisconnectByNameKeepsTheNamesakeOfADeletedNodeGroupsEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		theirs := f.connect(names{}, "orders")
		f.sim.AddResourceGroup("mine", "eastus2")
		group := f.secondNodeGroup()
		f.connect(names{resourceGroup: "mine", nodeGroup: group}, "orders")
		f.deleteNodeGroup(group)

		user := f.another()
		user.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		var printed []string
		user.s.warn = func(text string) { printed = append(printed, text) }
		warnings, err := user.disconnect(names{}, "orders")
		if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs) {
			t.Errorf("the command deleted the working endpoint and left %q; error: %v, warnings: %q", f.inAzure("orders"), err, append(printed, warnings...))
		}
	})
}

// deleteNodeGroup deletes a node group of the default cluster, and waits until it is gone.
func (f *fixture) deleteNodeGroup(id string) {
	f.t.Helper()
	req, err := http.NewRequestWithContext(f.t.Context(), http.MethodDelete, "https://dedicated.tidbapi.com/v1beta1/clusters/"+f.s.defaults.cluster+"/tidbNodeGroups/"+id, nil)
	f.check(err)
	key := f.sim.Account().APIKey
	resp, err := (&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: f.sim}).RoundTrip(req)
	f.check(err)
	if f.check(resp.Body.Close()); resp.StatusCode != http.StatusOK {
		f.t.Fatalf("deleting the node group returned %s", resp.Status)
	}
	time.Sleep(time.Hour)
}
