package inspection

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/command"
)

func TestVerdictAndPlan(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		sim, spec := clouds.Simulator, clouds.Spec
		if _, err := clouds.Client.Connect(t.Context(), spec, nil); err != nil {
			t.Fatal(err)
		}
		subject := command.Subject{ClusterID: spec.NodeGroup.Cluster, NodeGroupID: spec.NodeGroup.ID, EndpointID: spec.EndpointID.String()}
		requests := len(sim.Journal().Requests())
		check := func(works bool, actions ...string) {
			t.Helper()
			if got := (Library{}).Judge(sim.Snapshot())[strings.ToLower(subject.EndpointID)]; got.Works != works || (got.Reason == "") != works {
				t.Errorf("the verdict is %+v, want Works = %v", got, works)
			}
			got, err := Library{}.PlanDisconnect(t.Context(), sim, subject)
			if diff := cmp.Diff(actions, got); err != nil || diff != "" {
				t.Errorf("error %v, actions (-want +got):\n%s", err, diff)
			}
		}
		check(true, "DeleteEndpoint", "WaitForEndpoint", "Unregister", "WaitForUnregistration")
		if err := sim.RejectConnection(subject.EndpointID, "no"); err != nil {
			t.Fatal(err)
		}
		check(false, "Unregister", "WaitForUnregistration", "DeleteEndpoint", "WaitForEndpoint")

		subject.ClusterID, subject.NodeGroupID = sim.AddCluster(simulator.Cluster{}).ClusterID, ""
		if _, err := (Library{}).PlanDisconnect(t.Context(), sim, subject); err == nil || goName.MatchString(err.Error()) {
			t.Errorf("with another cluster: got %v, want an error without Go identifiers", err)
		}
		if added := len(sim.Journal().Requests()) - requests; added != 0 {
			t.Errorf("planning added %d requests to the journal", added)
		}
	})
}
