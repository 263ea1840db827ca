package fleetfile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestNodeGroupName(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		response, err := f.Simulator.Apply("AddNodeGroup", fmt.Appendf(nil, `{"clusterId":%q,"name":"batch"}`, f.Spec.NodeGroup.Cluster))
		f.check(err)
		var batch struct{ NodeGroupID string }
		f.check(json.Unmarshal(response, &batch))

		file := f.shop()
		file.Endpoints = []fleetfile.Entry{{Endpoint: "etl", NodeGroup: "Batch"}}
		f.apply(file, fleetfile.PlanOptions{})
		f.equal("Batch", file.Endpoints[0].NodeGroup)
		f.equal(batch.NodeGroupID, f.Simulator.Snapshot().Connections[0].NodeGroupID)

		file.Endpoints[0].NodeGroup = "bacth"
		_, err = fleetfile.NewPlan(f.Context(), f.Client, file, nil)
		if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), "batch ("+batch.NodeGroupID+")") {
			f.Errorf("got %v, want an invalid argument that lists the node groups", err)
		}
	})
}
