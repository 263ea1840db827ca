// Package simtest sends plain requests to a whole simulator, for tests of rules that need both
// clouds, a credential or the journal. Package armtest runs resource providers alone.
package simtest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// World is a simulator on a manual clock with one cluster and one network.
type World struct {
	T       *testing.T
	Sim     *simulator.Simulator
	Token   string
	Cluster simulator.ClusterIDs
	Subnet  string
	Net     string // resource ID prefix of group "network"
}

// New returns a World with these durations.
func New(t *testing.T, d simulator.Durations) *World {
	t.Helper()
	return With(t, &simulator.Options{Durations: d})
}

// With returns a World with these options of the simulator.
func With(t *testing.T, o *simulator.Options) *World {
	t.Helper()
	o.Clock, o.Durations.TokenLifetime = simulator.Manual(), 1000*time.Hour
	sim := simulator.ForTest(t, o)
	w := &World{T: t, Sim: sim, Token: Bearer(t, sim), Cluster: sim.AddCluster(simulator.Cluster{}), Subnet: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}
	w.Net = "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Network"
	return w
}

// Bearer returns a new token of the account's application.
func Bearer(t *testing.T, sim *simulator.Simulator) string {
	t.Helper()
	token, err := sim.Credential().GetToken(context.Background(), policy.TokenRequestOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return token.Token
}

// SignIn gets a new token.
func (w *World) SignIn() { w.Token = Bearer(w.T, w.Sim) }

// ARM calls Azure and returns the status, the body and the reply.
func (w *World) ARM(method, path, body string) (int, map[string]any, *http.Response) {
	w.T.Helper()
	if !strings.Contains(path, "?") {
		path += "?api-version=2025-09-01"
	}
	r, err := http.NewRequest(method, "https://management.azure.com"+path, strings.NewReader(body))
	if err != nil {
		w.T.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+w.Token)
	return w.Send(w.Sim, r)
}

// TiDB calls TiDB Cloud about a path below the cluster's node group.
func (w *World) TiDB(method, path, body string) (int, map[string]any) {
	w.T.Helper()
	return w.TiDBAs(w.Sim.Account().APIKey, method, "clusters/"+w.Cluster.ClusterID+"/tidbNodeGroups/"+w.Cluster.NodeGroupID+"/"+path, body)
}

// TiDBAs calls TiDB Cloud with this key and returns the status and the body.
func (w *World) TiDBAs(key simulator.APIKey, method, path, body string) (int, map[string]any) {
	w.T.Helper()
	r, err := http.NewRequest(method, "https://dedicated.tidbapi.com/v1beta1/"+path, strings.NewReader(body))
	if err != nil {
		w.T.Fatal(err)
	}
	status, reply, _ := w.Send(&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: w.Sim}, r)
	return status, reply
}

// Send returns the status, the body and the reply of a request.
func (w *World) Send(through http.RoundTripper, r *http.Request) (int, map[string]any, *http.Response) {
	w.T.Helper()
	resp, err := through.RoundTrip(r)
	if err != nil {
		w.T.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	raw, err := io.ReadAll(resp.Body)
	if err != nil {
		w.T.Fatal(err)
	}
	var body map[string]any
	if len(raw) > 0 {
		if err := json.Unmarshal(raw, &body); err != nil {
			w.T.Fatalf("%s: %v", raw, err)
		}
	}
	return resp.StatusCode, body, resp
}

// Must calls Azure and fails the test if the call is refused.
func (w *World) Must(method, path, body string) map[string]any {
	w.T.Helper()
	status, reply, _ := w.ARM(method, path, body)
	if status >= 300 {
		w.T.Fatalf("%s %s: %d %v", method, path, status, reply)
	}
	return reply
}

// PutEndpoint begins to create a private endpoint.
func (w *World) PutEndpoint(name, service string) {
	w.T.Helper()
	w.Must("PUT", w.Net+"/privateEndpoints/"+name, EndpointBody(w.Subnet, service))
}

// TryEndpoint puts an endpoint to the cluster and returns the status and the error code, if any.
func (w *World) TryEndpoint(name, subnet string) string {
	w.T.Helper()
	status, body, _ := w.ARM("PUT", w.Net+"/privateEndpoints/"+name, EndpointBody(subnet, w.Cluster.ServiceID))
	return strings.TrimSpace(fmt.Sprint(status, " ", Code(body)))
}

// EndpointBody returns the body of a private endpoint with a manual connection.
func EndpointBody(subnet, service string) string {
	return `{"location":"eastus2","properties":{"subnet":{"id":"` + subnet + `"},
		"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"` + service + `"}}]}}`
}

// Code returns the error code in a reply of ARM.
func Code(body map[string]any) string {
	e, _ := body["error"].(map[string]any)
	s, _ := e["code"].(string)
	return s
}

// EndpointStatus returns the status of an endpoint's connection in Azure, or "none".
func (w *World) EndpointStatus(name string) string {
	for _, pe := range w.Sim.Snapshot().PrivateEndpoints {
		if strings.HasSuffix(pe.ID, "/"+name) {
			return pe.ConnectionStatus
		}
	}
	return "none"
}

// OwnService creates a customer's private link service and returns its ID.
func (w *World) OwnService() string {
	w.T.Helper()
	w.Must("PUT", w.Net+"/virtualNetworks/own", `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.1.0.0/16"]},
		"subnets":[{"name":"s","properties":{"addressPrefix":"10.1.0.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}]}}`)
	w.Sim.Advance(time.Minute)
	subnet := w.Net + "/virtualNetworks/own/subnets/s"
	w.Must("PUT", w.Net+"/loadBalancers/lb", `{"location":"eastus2","sku":{"name":"Standard"},"properties":{
		"frontendIPConfigurations":[{"name":"f","properties":{"subnet":{"id":"`+subnet+`"}}}]}}`)
	w.Sim.Advance(time.Minute)
	w.Must("PUT", w.Net+"/privateLinkServices/own", `{"location":"eastus2","properties":{
		"ipConfigurations":[{"name":"a","properties":{"subnet":{"id":"`+subnet+`"}}}],
		"loadBalancerFrontendIpConfigurations":[{"id":"`+w.Net+`/loadBalancers/lb/frontendIPConfigurations/f"}]}}`)
	w.Sim.Advance(time.Minute)
	return w.Net + "/privateLinkServices/own"
}
