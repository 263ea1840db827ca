package simulator_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func loadText(state string) (*simulator.Simulator, error) {
	return simulator.Load(strings.NewReader(state), &simulator.Options{Clock: simulator.Manual()})
}

func networkPath(sim *simulator.Simulator, resource string) string {
	return "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Network/" + resource + "?api-version=2025-09-01"
}

// Three behaviors were released without a rule of their own. Each file is named after the commit
// that saved it, and each wanted text is from that commit's response.
func TestLoadKeepsUnmarkedBehaviors(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ file, resource, want string }{
		{"0e269e7-sql", "privateEndpoints/orders", `"status":"Approved"`},
		{"6109f88-block", "networkInterfaces/nic", `"privateIPAddress":"10.0.0.16/28"`},
		{"6109f88-peering", "virtualNetworks/hub/virtualNetworkPeerings/p", `"remoteAddressSpace":{"addressPrefixes":["10.1.1.0/24"]`},
		{"6109f88-peering", "virtualNetworks/hub/subnets/a", `"locations":["eastus2"]`},
	} {
		t.Run(test.file, func(t *testing.T) {
			t.Parallel()
			file, err := os.ReadFile("testdata/unmarked/" + test.file + ".json")
			if err != nil {
				t.Fatal(err)
			}
			state := string(file)
			for _, name := range []string{"original file", "file saved again"} {
				sim, err := loadText(state)
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				if _, got := newCaller(t, sim).call(http.MethodGet, networkPath(sim, test.resource), ""); !strings.Contains(got, test.want) {
					t.Errorf("%s: %s lacks %s: %s", name, test.resource, test.want, got)
				}
				state = saved(t, sim)
			}
		})
	}
}

// The edits make the replay diverge in the ways in which a change of the simulator could.
func TestLoadRejectsDivergingReplay(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	nic := fmt.Sprintf(`{"location":"eastus2","properties":{"ipConfigurations":[
		{"name":"a","properties":{"primary":true,"subnet":{"id":%[1]q}}},
		{"name":"b","properties":{"privateIPAddressPrefixLength":28,"subnet":{"id":%[1]q}}}]}}`, subnet)
	for _, put := range [][2]string{
		{"networkInterfaces/nic", nic},
		{"routeTables/routes", `{"location":"eastus2","tags":{"version":"first"}}`},
		{"routeTables/routes", `{"location":"eastus2","tags":{"version":"second"}}`},
	} {
		if status, body := newCaller(t, sim).call(http.MethodPut, networkPath(sim, put[0]), put[1]); status >= http.StatusBadRequest {
			t.Fatal(status, body)
		}
		sim.Advance(time.Minute)
	}
	state := saved(t, sim)
	older := regexp.MustCompile(`,"Status":\d+|,"IDs":"[^"]*"|,"Checksums":{[^}]*}`).ReplaceAllString(state, "")
	for _, text := range []string{state, older} {
		if _, err := loadText(text); err != nil {
			t.Fatalf("the unedited file: %v", err)
		}
	}
	for name, test := range map[string]struct{ state, from, to, want string }{
		"a request fails":                {state, `Length\":28`, `Length\":24`, "step 1: PUT"},
		"a request of an old file fails": {older, `Length\":28`, `Length\":24`, "step 1: PUT"},
		"a failed request succeeds":      {state, `"Status":201`, `"Status":409`, "step 1: PUT"},
		"another address is assigned":    {state, `\"privateIPAddressPrefixLength\":28,`, "", "checksums"},
		"an update has no effect":        {state, "second", "first", "checksums"},
		"another resource is created":    {state, "networkInterfaces/nic", "networkInterfaces/other", "checksums"},
		"the ID position is invalid":     {state, `"IDs":"`, `"IDs":"AAAA`, "step 0: field IDs"},
	} {
		if _, err := loadText(strings.Replace(test.state, test.from, test.to, 1)); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, test.want)
		}
	}
}

// Two deployments that differ only in a secret are identical in the file, so the second one uses
// fewer IDs when it is replayed.
func TestRedactedSecretsDoNotShiftIDs(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	group := sim.AddResourceGroup("network", "eastus2")
	for _, secret := range []string{"correct-horse", "battery-staple"} {
		status, body := newCaller(t, sim).call(http.MethodPut, group+"/providers/Microsoft.Resources/deployments/d?api-version=2024-03-01",
			`{"properties":{"mode":"Incremental","parameters":{"p":{"value":"`+secret+`"}},"template":{"parameters":{"p":{"type":"securestring"}},"resources":[
			{"type":"Microsoft.Network/routeTables","apiVersion":"2024-05-01","name":"routes","location":"eastus2","tags":{"a":"[parameters('p')]"}}]}}}`)
		if status >= http.StatusBadRequest {
			t.Fatal(status, body)
		}
		sim.Advance(10 * time.Minute)
	}
	sim.AddCluster(simulator.Cluster{})
	loaded, err := loadText(saved(t, sim))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(comparable(sim), comparable(loaded)); diff != "" {
		t.Errorf("the loaded state differs (-saved +loaded):\n%s", diff)
	}
}

// A fault with Later must fail the operation of the request that it matches, also if a deployment
// was due to write the same resource before.
func TestLaterFaultIsReplayedInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, &simulator.Options{Record: true})
		group, c := sim.AddResourceGroup("network", "eastus2"), newCaller(t, sim)
		if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Later: true, Path: "routeTables/routes"}); err != nil {
			t.Fatal(err)
		}
		c.call(http.MethodPut, group+"/providers/Microsoft.Resources/deployments/d?api-version=2024-03-01", `{"properties":{"mode":"Incremental","template":{"resources":[
			{"type":"Microsoft.Network/routeTables","apiVersion":"2024-05-01","name":"routes","location":"eastus2"}]}}}`)
		time.Sleep(10 * time.Minute)
		c.call(http.MethodPut, networkPath(sim, "routeTables/routes"), `{"location":"eastus2","tags":{"a":"b"}}`)
		time.Sleep(10 * time.Minute)
		loaded, err := loadText(saved(t, sim))
		if err != nil {
			t.Fatal(err)
		}
		for _, sim := range []*simulator.Simulator{sim, loaded} {
			if _, got := newCaller(t, sim).call(http.MethodGet, networkPath(sim, "routeTables/routes"), ""); !strings.Contains(got, `"provisioningState":"Failed"`) {
				t.Errorf("the update did not fail: %s", got)
			}
		}
	})
}

// Azure rejects an endpoint that AddEndpoint adds while another endpoint is being accepted. The failed
// command is not saved, so it must not change the host name that the other endpoint gets.
func TestStateLoadsAfterAddEndpointFails(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	sim.AddCluster(simulator.Cluster{})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: subnet, State: "Pending"}); err != nil {
		t.Fatal(err)
	}
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "billing", SubnetID: subnet, PrivateIPAddress: "10.0.0.4"}); err == nil {
		t.Fatal("AddEndpoint accepted an IP address that is in use")
	}
	sim.Advance(time.Hour)
	if _, err := loadText(saved(t, sim)); err != nil {
		t.Error("Save succeeded, but its output cannot be loaded:", err)
	}
}
