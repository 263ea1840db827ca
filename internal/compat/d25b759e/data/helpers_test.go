// Package data loads the data that commit d25b759e saved and continues to work with it.
//
// The TestWrite functions wrote the files in testdata, in a checkout of that commit with
// COMPAT_WRITE=1. They are skipped otherwise.
package data

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func skipUnlessWriting(t *testing.T) {
	t.Helper()
	if os.Getenv("COMPAT_WRITE") == "" {
		t.Skip("the data was written by commit d25b759e")
	}
}

// write stores a value in testdata as compressed JSON.
func write(t *testing.T, name string, value any) {
	t.Helper()
	var file bytes.Buffer
	zip := gzip.NewWriter(&file)
	check(t, json.NewEncoder(zip).Encode(value))
	check(t, zip.Close())
	check(t, os.WriteFile(filepath.Join("testdata", name), file.Bytes(), 0o644))
}

// read returns the value that write stored.
func read[T any](t *testing.T, name string) (value T) {
	t.Helper()
	file, err := os.ReadFile(filepath.Join("testdata", name))
	check(t, err)
	zip, err := gzip.NewReader(bytes.NewReader(file))
	check(t, err)
	check(t, json.NewDecoder(zip).Decode(&value))
	return value
}

func encode(t *testing.T, value any) json.RawMessage {
	t.Helper()
	text, err := json.Marshal(value)
	check(t, err)
	return text
}

func save(t *testing.T, sim *simulator.Simulator) json.RawMessage {
	t.Helper()
	var state bytes.Buffer
	check(t, sim.Save(&state))
	return state.Bytes()
}

// load returns clients for a saved simulator state. It first moves the clock of the synctest
// bubble to the saved time, because fleets and reconciliations contain times of that clock.
func load(t *testing.T, state json.RawMessage) *endpointtest.Clouds {
	t.Helper()
	sim, err := simulator.Load(bytes.NewReader(state), nil)
	check(t, err)
	time.Sleep(time.Until(sim.Now()))
	sim, err = simulator.Load(bytes.NewReader(state), nil)
	check(t, err)
	return endpointtest.ForTest(t, &endpointtest.Options{World: sim})
}

func spec(clouds *endpointtest.Clouds, name string) endpoint.Spec {
	s := clouds.Spec
	s.EndpointID.Name = name
	return s
}

func securityGroupID(s endpoint.Spec) string {
	id := s.ID()
	return "/subscriptions/" + id.SubscriptionID + "/resourceGroups/" + id.ResourceGroupName + "/providers/Microsoft.Network/applicationSecurityGroups/db"
}

// addSecurityGroup creates an application security group and returns its ID.
func addSecurityGroup(t *testing.T, clouds *endpointtest.Clouds) string {
	t.Helper()
	id := securityGroupID(clouds.Spec)
	token, err := clouds.AzureCredential.GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	check(t, err)
	request, err := http.NewRequest(http.MethodPut, "https://management.azure.com"+id+"?api-version=2025-09-01", strings.NewReader(`{"location":"eastus2"}`))
	check(t, err)
	request.Header.Set("Authorization", "Bearer "+token.Token)
	request.Header.Set("Content-Type", "application/json")
	response, err := clouds.Simulator.Do(request)
	check(t, err)
	check(t, response.Body.Close())
	if response.StatusCode != http.StatusCreated {
		t.Fatalf("PUT %s: %s", id, response.Status)
	}
	time.Sleep(time.Minute)
	return id
}

// connection is what both clouds know about one endpoint.
type connection struct {
	AzureStatus, IPAddress    string
	Registration, State       string
	RegisteredIPAddress, Host string
}

func (c connection) works() bool {
	return c.AzureStatus == "Approved" && c.State == "ACTIVE" && c.IPAddress == c.RegisteredIPAddress
}

// connections returns the endpoints that exist in either cloud, by name.
func connections(t *testing.T, sim *simulator.Simulator) map[string]connection {
	t.Helper()
	name := func(text string) string {
		id, err := privatelink.ParsePrivateEndpointID(text)
		check(t, err)
		return id.Name
	}
	all, snapshot := map[string]connection{}, sim.Snapshot()
	for _, e := range snapshot.PrivateEndpoints {
		all[name(e.ID)] = connection{AzureStatus: e.ConnectionStatus, IPAddress: e.PrivateIPAddress}
	}
	for _, r := range snapshot.Connections {
		c := all[name(r.EndpointID)]
		if c.Registration != "" {
			t.Errorf("%s is registered twice", r.EndpointID)
		}
		c.Registration, c.State, c.RegisteredIPAddress, c.Host = r.ID, r.State, r.PrivateIPAddress, r.Host
		all[name(r.EndpointID)] = c
	}
	return all
}
