package tidbcloud_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

func TestPagePastTheEnd(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	token := base64.RawURLEncoding.EncodeToString([]byte("offset:9223372036854775807"))
	status, body := w.TiDB("GET", "privateEndpointConnections?skip=9223372036854775807&pageToken="+token, "")
	if list, _ := body["privateEndpointConnections"].([]any); status != 200 || len(list) != 0 || body["nextPageToken"] != nil {
		t.Errorf("%d %v, want 200 and an empty list", status, body)
	}
}

// The node group's host is that of a connection that exists.
func TestGroupHostMovesToNextConnection(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	for _, name := range []string{"one", "two"} {
		w.PutEndpoint(name, w.Cluster.ServiceID)
		w.Sim.Advance(time.Minute)
		if status, body := w.TiDB("POST", "privateEndpointConnections", `{"endpointId":"`+w.Net+`/privateEndpoints/`+name+`"}`); status != 200 {
			t.Fatal(status, body)
		}
		w.Sim.Advance(10 * time.Minute)
	}
	connections := w.Sim.Snapshot().Connections
	if status, body := w.TiDB("DELETE", "privateEndpointConnections/"+connections[0].ID, ""); status != 200 {
		t.Fatal(status, body)
	}
	w.Sim.Advance(10 * time.Minute)
	_, group := w.TiDB("GET", "", "")
	host := group["endpoints"].([]any)[2].(map[string]any)["host"]
	if host != connections[1].Host {
		t.Errorf("the group's host is %q, want the remaining connection's %q", host, connections[1].Host)
	}
}

// An endpoint that is being deleted is not accepted, however long the deletion takes.
func TestDeletionOutlivesAcceptance(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{ConnectionDeletion: time.Hour})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Minute)
	if status, body := w.TiDB("POST", "privateEndpointConnections", `{"endpointId":"`+w.Net+`/privateEndpoints/pe"}`); status != 200 {
		t.Fatal(status, body)
	}
	w.Sim.Advance(time.Minute)
	if status, body := w.TiDB("DELETE", "privateEndpointConnections/"+w.Sim.Snapshot().Connections[0].ID, ""); status != 200 {
		t.Fatal(status, body)
	}
	for range 5 {
		w.Sim.Advance(10 * time.Minute)
		if state := w.Sim.Snapshot().Connections[0].State; state != "DELETING" {
			t.Fatalf("after %v the endpoint is %s, want DELETING", w.Sim.Now(), state)
		}
	}
	w.Sim.Advance(time.Hour)
	if n := len(w.Sim.Snapshot().Connections); n != 0 {
		t.Errorf("%d connections are left", n)
	}
}

// An acceptance ends FAILED if the endpoint's connection is not Approved at its end,
// because it was rejected or deleted.
func TestAcceptanceOfWhatIsNotApproved(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*simtest.World){
		"rejected": func(w *simtest.World) {
			if err := w.Sim.RejectConnection(w.Net+"/privateEndpoints/pe", "no"); err != nil {
				t.Error(err)
			}
		},
		"deleted": func(w *simtest.World) { w.ARM("DELETE", w.Net+"/privateEndpoints/pe", "") },
	} {
		w := simtest.New(t, simulator.Durations{Acceptance: 10 * time.Minute, Approval: time.Second})
		w.PutEndpoint("pe", w.Cluster.ServiceID)
		w.Sim.Advance(time.Minute)
		if status, body := w.TiDB("POST", "privateEndpointConnections", `{"endpointId":"`+w.Net+`/privateEndpoints/pe"}`); status != 200 {
			t.Fatal(status, body)
		}
		w.Sim.Advance(time.Minute)
		spoil(w)
		w.Sim.Advance(time.Hour)
		for _, c := range w.Sim.Snapshot().Connections {
			if c.State != "FAILED" || c.Message == "" || c.Host != "" {
				t.Errorf("%s: %+v, want FAILED with a message and without a host", name, c)
			}
		}
	}
}

// Deleting a cluster deletes its connections and its service.
func TestClusterTakesItsConnectionsAlong(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Minute)
	if status, body := w.TiDB("POST", "privateEndpointConnections", `{"endpointId":"`+w.Net+`/privateEndpoints/pe"}`); status != 200 {
		t.Fatal(status, body)
	}
	w.Sim.Advance(time.Hour)
	if status, body := w.TiDBAs(w.Sim.Account().APIKey, "DELETE", "clusters/"+w.Cluster.ClusterID, ""); status != 200 {
		t.Fatal(status, body)
	}
	w.Sim.Advance(time.Hour)
	if now := w.Sim.Snapshot(); len(now.Clusters) != 0 || len(now.Connections) != 0 {
		t.Errorf("left behind: %+v %+v", now.Clusters, now.Connections)
	}
	if status := w.EndpointStatus("pe"); status != "Disconnected" {
		t.Errorf("Azure shows the connection as %s, want Disconnected", status)
	}
	_, body := w.TiDBAs(w.Sim.Account().APIKey, "GET", "clusters/-/tidbNodeGroups/-/privateEndpointConnections", "")
	if list, _ := body["privateEndpointConnections"].([]any); len(list) != 0 {
		t.Errorf("listed: %v", list)
	}
}

// connectionsOf returns the path of a cluster's connections.
func connectionsOf(c simulator.ClusterIDs) string {
	return "clusters/" + c.ClusterID + "/tidbNodeGroups/" + c.NodeGroupID + "/privateEndpointConnections"
}

// A key of an owner may register and delete connections, and delete clusters; every
// other key may only read.
func TestRolesOfKeys(t *testing.T) {
	t.Parallel()
	for role, owner := range map[simulator.Role]bool{
		simulator.RoleOrganizationOwner: true, simulator.RoleProjectOwner: true,
		simulator.RoleOrganizationMember: false, simulator.RoleProjectViewer: false,
	} {
		t.Run(string(role), func(t *testing.T) {
			t.Parallel()
			w := simtest.New(t, simulator.Durations{})
			key := w.Sim.AddAPIKey(role, w.Sim.Account().ProjectID)
			w.PutEndpoint("mine", w.Cluster.ServiceID)
			w.PutEndpoint("theirs", w.Cluster.ServiceID)
			w.Sim.Advance(time.Minute)
			register := func(key simulator.APIKey, name string) int {
				status, _ := w.TiDBAs(key, "POST", connectionsOf(w.Cluster), `{"endpointId":"`+w.Net+`/privateEndpoints/`+name+`"}`)
				return status
			}
			if status := register(w.Sim.Account().APIKey, "theirs"); status != 200 {
				t.Fatal(status)
			}
			w.Sim.Advance(10 * time.Minute)
			var theirs simulator.ConnectionSnapshot
			for _, c := range w.Sim.Snapshot().Connections {
				if strings.HasSuffix(c.EndpointID, "/theirs") {
					theirs = c
				}
			}
			want := 403
			if owner {
				want = 200
			}
			path := connectionsOf(w.Cluster) + "/" + theirs.ID
			if status, _ := w.TiDBAs(key, "GET", path, ""); status != 200 {
				t.Errorf("reading a connection: %d, want 200", status)
			}
			if status := register(key, "mine"); status != want {
				t.Errorf("registering: %d, want %d", status, want)
			}
			if status, _ := w.TiDBAs(key, "DELETE", path, ""); status != want {
				t.Errorf("deleting a connection: %d, want %d", status, want)
			}
			w.Sim.Advance(10 * time.Minute)
			if there := slices.ContainsFunc(w.Sim.Snapshot().Connections, func(c simulator.ConnectionSnapshot) bool { return c.ID == theirs.ID && c.State == "ACTIVE" }); there == owner {
				t.Errorf("the connection is there: %v", there)
			}
			if status, _ := w.TiDBAs(key, "DELETE", "clusters/"+w.Cluster.ClusterID, ""); status != want {
				t.Errorf("deleting the cluster: %d, want %d", status, want)
			}
		})
	}
}

// A key shows its own projects and nothing of any other.
func TestKeysSeeTheirProjectsOnly(t *testing.T) {
	t.Parallel()
	for _, role := range simulator.PossibleRoles() {
		t.Run(string(role), func(t *testing.T) {
			t.Parallel()
			w := simtest.New(t, simulator.Durations{})
			first, second := w.Sim.Account().ProjectID, w.Sim.AddProject("second")
			theirs, mine := w.Cluster, w.Sim.AddCluster(simulator.Cluster{ProjectID: second})
			w.PutEndpoint("theirs", theirs.ServiceID)
			w.PutEndpoint("mine", mine.ServiceID)
			w.Sim.Advance(time.Minute)
			everything := role == simulator.RoleOrganizationOwner // whatever projects its key names
			key := w.Sim.AddAPIKey(role, second)
			for _, test := range []struct {
				path, list, field string
				all, some         string // what an Organization Owner and what others see
			}{
				{"clusters", "clusters", "clusterId", theirs.ClusterID, "403"},
				{"clusters?projectId=" + first, "clusters", "clusterId", theirs.ClusterID, "403"},
				{"clusters?projectId=" + second, "clusters", "clusterId", mine.ClusterID, mine.ClusterID},
				{"clusters/" + theirs.ClusterID + "/tidbNodeGroups", "tidbNodeGroups", "tidbNodeGroupId", theirs.NodeGroupID, "403"},
				{"clusters/" + mine.ClusterID + "/tidbNodeGroups", "tidbNodeGroups", "tidbNodeGroupId", mine.NodeGroupID, mine.NodeGroupID},
				{connectionsOf(theirs), "privateEndpointConnections", "clusterId", theirs.ClusterID, "403"},
				{connectionsOf(mine), "privateEndpointConnections", "clusterId", mine.ClusterID, mine.ClusterID},
				{"clusters/-/tidbNodeGroups/-/privateEndpointConnections", "privateEndpointConnections", "clusterId", theirs.ClusterID + " " + mine.ClusterID, mine.ClusterID},
				{"clusters/-/tidbNodeGroups/-/privateEndpointConnections?projectId=" + first, "privateEndpointConnections", "clusterId", theirs.ClusterID, "403"},
				{"clusters/-/tidbNodeGroups/-/privateEndpointConnections?projectId=" + second, "privateEndpointConnections", "clusterId", mine.ClusterID, mine.ClusterID},
				{"projects", "projects", "id", first + " " + second, second},
			} {
				want := test.some
				if everything {
					want = test.all
				}
				status, body := w.TiDBAs(key, "GET", test.path, "")
				got := fmt.Sprint(status)
				if status == 200 {
					list, _ := body[test.list].([]any)
					var seen []string
					for _, one := range list {
						seen = append(seen, fmt.Sprint(one.(map[string]any)[test.field]))
					}
					got = strings.Join(seen, " ")
				}
				if got != want {
					t.Errorf("%s shows %q, want %q", test.path, got, want)
				}
			}
		})
	}
}

// An endpoint in another region than the cluster is neither verified nor accepted.
func TestEndpointOfAnotherRegion(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	subnet := w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "japaneast", AddressPrefix: "10.9.0.0/24"})
	w.Must("PUT", w.Net+"/privateEndpoints/far", `{"location":"japaneast","properties":{"subnet":{"id":"`+subnet+`"},
		"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"`+w.Cluster.ServiceID+`"}}]}}`)
	w.Sim.Advance(time.Minute)
	for _, path := range []string{"privateEndpointConnections?validateOnly=true", "privateEndpointConnections"} {
		status, body := w.TiDB("POST", path, `{"endpointId":"`+w.Net+`/privateEndpoints/far"}`)
		message := fmt.Sprint(body["message"])
		if status != 400 || !strings.Contains(message, "japaneast") || !strings.Contains(message, "eastus2") {
			t.Errorf("%s: %d %s, want 400 and both regions", path, status, message)
		}
	}
	w.Sim.Advance(time.Hour)
	for _, c := range w.Sim.Snapshot().Connections {
		if c.State != "DISCOVERED" {
			t.Errorf("the endpoint is %s, want DISCOVERED", c.State)
		}
	}
}
