package simulator_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// deployEndpoint returns a simulator in which a template has created a private endpoint.
// SUBNET and SERVICE in the texts stand for the resource IDs of a subnet and an endpoint service.
func deployEndpoint(t *testing.T, declared, values, name, service string) *simulator.Simulator {
	t.Helper()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	ids := strings.NewReplacer("SERVICE", sim.AddCluster(simulator.Cluster{}).ServiceID, "SUBNET", sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
	path := "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Resources/deployments/main?api-version=2025-04-01"
	status, response := newCaller(t, sim).call(http.MethodPut, path, ids.Replace(`{"properties":{"mode":"Incremental","parameters":{`+values+`},
		"template":{"parameters":{`+declared+`},"resources":[{"type":"Microsoft.Network/privateEndpoints","apiVersion":"2024-05-01","name":"`+name+`","location":"eastus2",
		"properties":{"subnet":{"id":"SUBNET"},"manualPrivateLinkServiceConnections":[{"name":"tidb","properties":{"privateLinkServiceId":"`+service+`"}}]}}]}}}`))
	if sim.Advance(time.Hour); len(sim.Snapshot().PrivateEndpoints) != 1 {
		t.Fatal("the deployment created no endpoint:", status, response)
	}
	return sim
}

func TestStateLoadsAfterASecureParameterIsCopiedIntoAReference(t *testing.T) {
	t.Parallel()
	sim := deployEndpoint(t, `"service":{"type":"securestring"}`, `"service":{"value":"SERVICE"}`, "orders", "[parameters('service')]")
	if _, err := loadText(saved(t, sim)); err != nil {
		t.Error("Save succeeded, but its output cannot be loaded:", err)
	}
}

// A parameter whose name ends in "Token" is not saved, so a name that is computed from it cannot be rebuilt.
func TestSaveRejectsAStateThatDependsOnASecret(t *testing.T) {
	t.Parallel()
	sim := deployEndpoint(t, `"resourceToken":{"type":"string"}`, `"resourceToken":{"value":"k3x7q2mzp4w6a"}`, "[concat('pe-', take(parameters('resourceToken'), 6))]", "SERVICE")
	var state strings.Builder
	if err := sim.Save(&state); err == nil || state.Len() > 0 || strings.Contains(err.Error(), "k3x7q2") {
		t.Errorf("Save wrote %d bytes and returned %v, want no output and an error without the secret", state.Len(), err)
	}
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
