package main

import (
	"fmt"
	"net/http"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// state is what exists in the clouds. Its changes run before and after the application gets its handles.
type state struct{ before, after change }

var states = map[string]state{
	"no endpoint":       {},
	"static IP address": {before: func(f *fixture) { f.Spec.PrivateIPAddress = "10.0.0.50" }},
	"wrong IP address":  {before: func(f *fixture) { f.Spec.PrivateIPAddress = "192.168.0.9" }},
	"misspelled subnet": {before: func(f *fixture) { f.Spec.SubnetID.Name = "typo" }},
	"wrong region":      {before: useAnotherRegion},
	"new network":       {after: createNetwork},
	"paused":            {before: pauseCluster},
	"paused later":      {after: pauseCluster},

	"Creating":     {before: add(simulator.EndpointStateCreating)},
	"Discovered":   {before: add(simulator.EndpointStateDiscovered)},
	"Pending":      {before: add(simulator.EndpointStatePending)},
	"Active":       {before: add(simulator.EndpointStateActive)},
	"Failed":       {before: add(simulator.EndpointStateFailed)},
	"Rejected":     {before: add(simulator.EndpointStateRejected)},
	"Disconnected": {before: add(simulator.EndpointStateDisconnected)},
	"Deleting":     {before: add(simulator.EndpointStateDeleting)},
	"Gone":         {before: add(simulator.EndpointStateGone)},
	"WrongAddress": {before: add(simulator.EndpointStateWrongAddress)},

	"just created":               {before: createEndpoint(25 * time.Second)},
	"re-created":                 {before: both(add(simulator.EndpointStateGone), createEndpoint(10*time.Minute))},
	"Active and paused":          {before: both(add(simulator.EndpointStateActive), pauseCluster)},
	"Active and paused later":    {before: add(simulator.EndpointStateActive), after: pauseCluster},
	"disconnected later":         {before: add(simulator.EndpointStateActive), after: disconnect},
	"deleted later":              {before: add(simulator.EndpointStateActive), after: deleteEndpoint},
	"cluster deleted later":      {before: add(simulator.EndpointStateActive), after: deleteCluster},
	"Active in an overlap":       {before: both(add(simulator.EndpointStateActive), addOverlap)},
	"Discovered in an overlap":   {before: both(add(simulator.EndpointStateDiscovered), addOverlap)},
	"Gone in an overlap":         {before: both(add(simulator.EndpointStateGone), addOverlap)},
	"Rejected in an overlap":     {before: both(add(simulator.EndpointStateRejected), addOverlap)},
	"Disconnected in an overlap": {before: both(add(simulator.EndpointStateDisconnected), addOverlap)},
	"no endpoint in an overlap":  {before: addOverlap},
	"80 endpoints":               {after: listManyEndpoints},
	"several projects":           {before: addProjects},
}

func both(first, second change) change {
	return func(f *fixture) { f.apply(first, second) }
}

func add(state simulator.EndpointState) change {
	return func(f *fixture) { f.addEndpoint(f.Spec.EndpointID.Name, state) }
}

// addProjects adds more projects than clusters, and one endpoint for each new cluster. The cluster IDs are too short
// to match generatedID, so a mock does not mistake a read of these clusters for the read that gets the handles.
func addProjects(f *fixture) {
	for _, id := range []string{"1", "2"} {
		f.Simulator.AddProject("empty" + id)
		f.Simulator.AddCluster(simulator.Cluster{ID: id, ProjectID: f.Simulator.AddProject("team" + id)})
		_, err := f.Simulator.AddEndpoint(simulator.Endpoint{Name: "app" + id, ClusterID: id, SubnetID: f.Spec.SubnetID.String()})
		check(f.t, err)
	}
}

func useAnotherRegion(f *fixture) {
	f.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "westus2"})
	f.Spec.SubnetID.VirtualNetworkName = "far"
}

func createNetwork(f *fixture) {
	f.Spec.SubnetID.VirtualNetworkName = "fresh"
	f.sendToAzure(http.MethodPut, f.networkID(), `{"location":"eastus2","properties":{
		"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},
		"subnets":[{"name":"default","properties":{"addressPrefix":"10.9.0.0/24"}}]}}`)
	time.Sleep(10 * time.Second)
}

// createEndpoint creates the endpoint as another tool would, and lets it reach an age.
func createEndpoint(age time.Duration) change {
	return func(f *fixture) {
		f.sendToAzure(http.MethodPut, f.endpointID(), fmt.Sprintf(`{"location":"eastus2","properties":{"subnet":{"id":%q},
			"manualPrivateLinkServiceConnections":[{"name":"tidb","properties":{"privateLinkServiceId":%q}}]}}`, f.Spec.SubnetID, f.ServiceID))
		time.Sleep(age)
	}
}

func disconnect(f *fixture) { check(f.t, f.Simulator.DisconnectConnection(f.endpointID())) }

func deleteEndpoint(f *fixture) {
	f.sendToAzure(http.MethodDelete, f.endpointID(), "")
	time.Sleep(time.Minute)
}

func pauseCluster(f *fixture) {
	_, err := f.TiDB.BeginPauseCluster(f.t.Context(), f.Spec.NodeGroup.Cluster, nil)
	check(f.t, err)
	time.Sleep(20 * time.Minute)
}

func deleteCluster(f *fixture) {
	_, err := f.TiDB.BeginDeleteCluster(f.t.Context(), f.Spec.NodeGroup.Cluster, nil)
	check(f.t, err)
	time.Sleep(time.Hour)
}

// addOverlap connects another cluster to another network with the same range, so that the first
// endpoints of both networks have the same IP address.
func addOverlap(f *fixture) {
	_, err := f.Simulator.AddEndpoint(simulator.Endpoint{
		Name:      "staging",
		SubnetID:  f.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "staging"}),
		ClusterID: f.Simulator.AddCluster(simulator.Cluster{}).ClusterID,
	})
	check(f.t, err)
}

// listManyEndpoints sets up a monitor that can send little more than one request per endpoint within
// TiDB Cloud's rate limit.
func listManyEndpoints(f *fixture) {
	for i := range 80 {
		f.addEndpoint(fmt.Sprint("app-", i), simulator.EndpointStateActive)
	}
	var err error
	f.listed, err = f.Client.List(f.t.Context(), nil)
	check(f.t, err)
	time.Sleep(5 * time.Minute)
}
