package inspect_test

import (
	"cmp"
	"context"
	"net"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// This file has the repairs that TestInspectRemediesLeadOut carries out, and its check of what they lose.

const (
	replaceIt    = "replace the endpoint (use Spec.MaxReplacements)"
	reregisterIt = "delete only its old registration and accept it again (use Endpoint.Unregister and Endpoint.Accept)"
	checkTarget  = "check the cluster and the node group"
)

func accept(t *testing.T, w *fixture.Site) {
	fixture.Check(t, fixture.Activate(t.Context(), w.Existing(t)))
}

func replace(t *testing.T, w *fixture.Site) {
	spec := w.Existing(t).FullSpec()
	spec.MaxReplacements = 1
	spec.SubnetID = cmp.Or(spec.SubnetID, w.Spec.SubnetID)
	_, err := w.Client.Connect(t.Context(), spec, nil)
	fixture.Check(t, err)
}

func waitAndReplace(t *testing.T, w *fixture.Site) {
	time.Sleep(10 * time.Minute)
	replace(t, w)
}

func reregister(t *testing.T, w *fixture.Site) {
	fixture.Check(t, w.Existing(t).Unregister(t.Context(), nil))
	accept(t, w)
}

func rejectAndAccept(t *testing.T, w *fixture.Site) {
	fixture.Check(t, w.Existing(t).Reject(t.Context(), nil))
	accept(t, w)
}

func moveFromDeletedCluster(t *testing.T, w *fixture.Site) {
	spec := w.Existing(t).FullSpec()
	former := spec
	former.NodeGroup = endpoint.NodeGroupID{Cluster: w.Cluster.ClusterID}
	fixture.Check(t, w.Client.Disconnect(t.Context(), former, nil))
	_, err := w.Client.Connect(t.Context(), spec, nil)
	fixture.Check(t, err)
}

func recreateAfterFailure(t *testing.T, w *fixture.Site) {
	fixture.Check(t, w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "no ip"))
	fixture.Accept(t, w)
	time.Sleep(10 * time.Minute)
	w.Recreate(t)
}

func recreateWithNewAddress(t *testing.T, w *fixture.Site) {
	w.Spec.PrivateIPAddress = "10.0.0.50"
	w.Connect(t)
	w.Spec.PrivateIPAddress = ""
	w.Recreate(t)
	w.Restart(t)
}

// staleRead connects the endpoint in 5.5 minutes, while Azure's reads lag.
func staleRead(lag time.Duration) func(*testing.T, *fixture.Site) {
	return func(t *testing.T, w *fixture.Site) {
		fixture.Check(t, w.Sim.SetReadLag(simulator.ReadLag{Azure: lag, Steady: true}))
		time.Sleep(lag)
		_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), w.Spec.EndpointID, w.Parameters(t), nil)
		fixture.Check(t, err)
		time.Sleep(30 * time.Second)
		parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: w.Spec.EndpointID.String(), PrivateIPAddress: "10.0.0.4"}
		_, err = w.TiDB.CreatePrivateEndpointConnection(t.Context(), w.Cluster.ClusterID, w.Cluster.NodeGroupID, parameters, nil)
		fixture.Check(t, err)
		time.Sleep(5 * time.Minute)
	}
}

// lastSeen returns the endpoint's snapshot and settings, which are zero if it cannot be read.
func lastSeen(t *testing.T, w *fixture.Site) (endpoint.EndpointSnapshot, endpoint.Spec) {
	found, err := w.Client.Get(t.Context(), w.MinimalSpec(), nil)
	if err != nil {
		return endpoint.EndpointSnapshot{}, endpoint.Spec{}
	}
	return found.Endpoint.Snapshot(), found.Endpoint.FullSpec()
}

// watchLosses returns a check that the host name reaches the cluster, and that only what the advice mentions was lost.
func watchLosses(t *testing.T, w *fixture.Site) func(advice string) {
	before, settings := lastSeen(t, w)
	return func(advice string) {
		t.Helper()
		after, kept := lastSeen(t, w)
		conn, err := w.Sim.Network(after.SubnetID.String()).DialContext(t.Context(), "tcp", after.Connection.Host+":4000")
		fixture.Check(t, err)
		fixture.Check(t, conn.Close())
		if after.ID != before.ID {
			return // the advice was to use another name
		}
		existed := before.NetworkInterfaceID != "" && before.ProvisioningState != "Deleting"
		replaced := existed && after.NetworkInterfaceID != before.NetworkInterfaceID
		sameSettings := gocmp.Equal(settings.Tags, kept.Tags) && settings.PrivateIPAddress == kept.PrivateIPAddress
		for mention, lost := range map[string]bool{
			"old host name":    before.Connection.Host != "" && after.Connection.Host != before.Connection.Host,
			"connection name":  replaced && !strings.Contains(advice, "replace the endpoint"), // a replacement inherits it
			"open connections": replaced && before.ConnectionStatus == "Approved",
			"no longer has":    replaced && !sameSettings,
		} {
			if lost && !strings.Contains(advice, mention) {
				t.Errorf("the advice does not say %q: %s", mention, advice)
			}
		}
	}
}

// closingServer is a database that accepts a connection and closes it.
func closingServer(context.Context, simulator.Destination) (net.Conn, error) {
	near, far := net.Pipe()
	return near, far.Close()
}
