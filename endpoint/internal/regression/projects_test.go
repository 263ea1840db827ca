package regression

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// inAnotherProject limits the list of all connections to the default project, and returns a spec
// for a cluster of another project.
func (w testbed) inAnotherProject() endpoint.Spec {
	check(w.t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
	spec, _ := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("other")})
	spec.EndpointID.Name = "other"
	return spec
}

func (w testbed) wantNoRegistration(spec endpoint.Spec) {
	w.t.Helper()
	for _, c := range w.Simulator.Snapshot().Connections {
		if strings.EqualFold(c.EndpointID, spec.EndpointID.String()) {
			w.t.Errorf("no error was reported, but registration %s of %s is still %s", c.ID, spec.EndpointID.Name, c.State)
		}
	}
}

// A fleet with members in two projects removes both sides, although the list shows only one project.
func TestFleetOfTwoProjectsRemovesTheRegistration(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"working", "deleted in Azure", "rejected"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other := w.inAnotherProject()
			fleet := fleetOf(t, w.Spec, other)
			finish(t, w.Client, fleet)
			switch name {
			case "deleted in Azure":
				w.deleteInAzure(other.EndpointID)
			case "rejected":
				check(t, w.Simulator.RejectConnection(other.EndpointID.String(), "no"))
			}
			fleet.Remove(other.EndpointID)
			finish(t, w.Client, fleet)
			for _, m := range fleet.Members() {
				check(t, m.Err)
			}
			w.wantNoRegistration(other)
		})
	}
}

// A working member in another project is adopted, and stays ready when it is checked again.
func TestFleetOfTwoProjectsSeesAWorkingEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		other := w.inAnotherProject()
		other.MaxReplacements = 1
		seen := w.connect(other)
		fleet := fleetOf(t, w.Spec, other)
		for range 2 {
			fleet.LookNow()
			finish(t, w.Client, fleet)
			for _, m := range fleet.Members() {
				check(t, m.Err)
			}
		}
		if !w.works(seen) {
			t.Error("the connection was interrupted")
		}
	})
}

// A mistyped cluster must not delete half of a connection in another project.
func TestMistypedClusterLeavesNoHalfInAnotherProject(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.inAnotherProject()
		w.connect(spec)
		check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
		spec.NodeGroup = endpoint.NodeGroupID{Cluster: "10000000000000000001"}
		if err := w.process().Disconnect(t.Context(), spec, nil); err == nil {
			w.wantNoRegistration(spec)
		}
	})
}

// A fleet with members in two projects replaces a rejected endpoint.
func TestFleetOfTwoProjectsReplacesARejectedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		other := w.inAnotherProject()
		other.MaxReplacements = 1
		fleet := fleetOf(t, w.Spec, other)
		finish(t, w.Client, fleet)
		check(t, w.Simulator.RejectConnection(other.EndpointID.String(), "no"))
		fleet.LookNow()
		finish(t, w.Client, fleet)
		for _, m := range fleet.Members() {
			check(t, m.Err)
		}
	})
}
