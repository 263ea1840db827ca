package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// secondNodeGroup adds a node group to the default cluster, waits until it is ready, and returns its ID.
func (f *fixture) secondNodeGroup() string {
	f.t.Helper()
	key := f.sim.Account().APIKey
	signed := http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: f.sim}}
	response, err := signed.Post("https://dedicated.tidbapi.com/v1beta1/clusters/"+f.s.defaults.cluster+"/tidbNodeGroups",
		"application/json", strings.NewReader(`{"displayName":"reports","nodeCount":1}`))
	f.check(err)
	var group struct{ TidbNodeGroupID string }
	f.check(json.NewDecoder(response.Body).Decode(&group))
	f.check(response.Body.Close())
	time.Sleep(time.Hour)
	return group.TidbNodeGroupID
}

// onlyID returns the ID of the only private endpoint with a name.
func (f *fixture) onlyID(name string) privatelink.PrivateEndpointID {
	f.t.Helper()
	ids := f.inAzure(name)
	if len(ids) != 1 {
		f.t.Fatalf("got endpoints %q, want one named %s", ids, name)
	}
	id, err := privatelink.ParsePrivateEndpointID(ids[0])
	f.check(err)
	return id
}

// setTags sets tags on a private endpoint, as somebody else would in Azure.
func (f *fixture) setTags(name string, tags map[string]string) {
	f.t.Helper()
	poller, err := f.s.azure.BeginUpdatePrivateEndpointTags(f.t.Context(), f.onlyID(name), tags, nil)
	f.check(err)
	_, err = poller.PollUntilDone(f.t.Context(), nil)
	f.check(err)
}

// deleteInAzure deletes a private endpoint and leaves its registration.
func (f *fixture) deleteInAzure(id privatelink.PrivateEndpointID) {
	f.t.Helper()
	poller, err := f.s.azure.BeginDeletePrivateEndpoint(f.t.Context(), id, nil)
	f.check(err)
	_, err = poller.PollUntilDone(f.t.Context(), nil)
	f.check(err)
}

// hasRegistration reports whether TiDB Cloud lists an endpoint with the name.
func (f *fixture) hasRegistration(name string) bool {
	for _, c := range f.sim.Snapshot().Connections {
		if lastSegment(c.EndpointID) == name {
			return true
		}
	}
	return false
}

// another returns a fixture with its own clients for the same simulator, as a second process has.
func (f *fixture) another() *fixture {
	f.t.Helper()
	m, _, _ := machineFor(nil, "")
	a := &app{machine: m, quiet: true}
	s, err := a.connectTo(worldParts(f.sim, a.clock, nil))
	f.check(err)
	return &fixture{t: f.t, sim: f.sim, s: s}
}

// awaitDeleting waits until Azure has started to delete a private endpoint.
func (f *fixture) awaitDeleting(id string) {
	f.t.Helper()
	for range 600 {
		for _, e := range f.sim.Snapshot().PrivateEndpoints {
			if e.ID == id && e.ProvisioningState == "Deleting" {
				return
			}
		}
		time.Sleep(time.Second)
	}
	f.t.Fatalf("Azure did not start to delete %s", id)
}

// unregister deletes the registration of a spec's endpoint, as somebody would in the TiDB Cloud console.
func (f *fixture) unregister(spec endpoint.Spec) {
	f.t.Helper()
	plan, err := f.s.client.Plan(f.t.Context(), spec, nil)
	f.check(err)
	c := plan.Endpoint.Connection
	_, err = f.s.tidb.BeginDeletePrivateEndpointConnection(f.t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
	f.check(err)
	time.Sleep(time.Hour)
}
