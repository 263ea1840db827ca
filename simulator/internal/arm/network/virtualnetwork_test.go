package network_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// Nothing can be created in a resource group that is being deleted, and nothing can
// refer to what is in it.
func TestGroupBeingDeleted(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	group, _, _ := strings.Cut(w.Net, "/providers/")
	w.Sim.AddResourceGroup("other", "eastus2")
	w.Must("DELETE", group, "")
	for path, body := range map[string]string{
		group:                           `{"location":"eastus2"}`,
		w.Net + "/virtualNetworks/more": `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}}`,
	} {
		if status, reply, _ := w.ARM("PUT", path, body); status != 409 || simtest.Code(reply) != "ResourceGroupBeingDeleted" {
			t.Errorf("PUT %s: %d %v, want 409 ResourceGroupBeingDeleted", path, status, reply)
		}
	}
	other := strings.Replace(w.Net, "/network/", "/other/", 1)
	status, reply, _ := w.ARM("PUT", other+"/networkInterfaces/nic", `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"a","properties":{"subnet":{"id":"`+w.Subnet+`"}}}]}}`)
	if status != 429 {
		t.Errorf("a NIC in a subnet that is going away: %d %v, want 429", status, reply)
	}
	w.Sim.Advance(time.Hour)
	for _, version := range []string{"2022-07-01", "2024-03-01"} {
		if status, reply, _ := w.ARM("DELETE", w.Subnet+"?api-version="+version, ""); status != 404 || simtest.Code(reply) != "ResourceGroupNotFound" {
			t.Errorf("DELETE of a subnet in %s: %d %v, want 404 ResourceGroupNotFound", version, status, reply)
		}
	}
	if status, reply, _ := w.ARM("DELETE", w.Net+"/virtualNetworks/vnet", ""); status != 404 || simtest.Code(reply) != "ResourceGroupNotFound" {
		t.Errorf("DELETE of a network: %d %v, want 404 ResourceGroupNotFound", status, reply)
	}
}

// Operations on a network and its subnets run one after the other.
func TestNetworkAndSubnetTakeTurns(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	const network = `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16","10.1.0.0/16"]},"subnets":[{"name":"default","properties":{"addressPrefix":"10.0.0.0/16"}}]}}`
	w.Must("DELETE", w.Subnet, "")
	if status, reply, _ := w.ARM("PUT", w.Net+"/virtualNetworks/vnet", network); status != 429 {
		t.Errorf("PUT of a network whose subnet is being deleted: %d %v, want 429", status, reply)
	}
	w.Sim.Advance(time.Minute)
	before := w.Must("GET", w.Net+"/virtualNetworks/vnet", "")["etag"]
	w.Must("PUT", w.Net+"/virtualNetworks/vnet", network)
	w.Must("DELETE", w.Subnet, "")
	w.Sim.Advance(simulator.DefaultDurations().VirtualNetwork)
	subnet := w.Must("GET", w.Subnet, "")["properties"].(map[string]any)
	if got := subnet["provisioningState"]; got != "Deleting" {
		t.Errorf("the end of the network's operation made a subnet that is being deleted %v", got)
	}
	before = w.Must("GET", w.Net+"/virtualNetworks/vnet", "")["etag"]
	w.Sim.Advance(time.Minute)
	if after := w.Must("GET", w.Net+"/virtualNetworks/vnet", "")["etag"]; after == before {
		t.Error("the network lost a subnet and kept its etag")
	}
}

func TestSubnetNamesAreUnique(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	status, reply, _ := w.ARM("PUT", w.Net+"/virtualNetworks/v", `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},
		"subnets":[{"name":"a","properties":{"addressPrefix":"10.0.0.0/24"}},{"name":"A","properties":{"addressPrefix":"10.0.1.0/24"}}]}}`)
	if status != 400 {
		t.Errorf("two subnets of one name: %d %v, want 400", status, reply)
	}
}

// A dynamic address stays the same when the NIC is written again.
func TestDynamicAddressStays(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	nic := func(name string) any {
		body := w.Must("PUT", w.Net+"/networkInterfaces/"+name, `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"a","properties":{"subnet":{"id":"`+w.Subnet+`"}}}]}}`)
		return body["properties"].(map[string]any)["ipConfigurations"].([]any)[0].(map[string]any)["properties"].(map[string]any)["privateIPAddress"]
	}
	nic("first")
	before := nic("second")
	w.Must("DELETE", w.Net+"/networkInterfaces/first", "")
	w.Sim.Advance(time.Minute)
	if after := nic("second"); after != before {
		t.Errorf("address %v became %v", before, after)
	}
}

func TestSeededLocationIsNormalised(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	w.Subnet = w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Location: "East US 2", Name: "spaced"})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
}
