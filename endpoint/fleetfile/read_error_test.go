package fleetfile_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
)

func TestEntryInAMissingSubnetHasNoReadError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		entry := fleetfile.Entry{Endpoint: "new", Cluster: clouds.Spec.NodeGroup.Cluster, Subnet: clouds.Spec.SubnetID.String() + "-typo"}
		plan, err := fleetfile.NewPlan(t.Context(), clouds.Client, &fleetfile.File{Endpoints: []fleetfile.Entry{entry}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		items := plan.Entries
		result, _ := plan.Apply(t.Context(), &fleetfile.ApplyOptions{Progress: func(item fleetfile.Item) { items = append(items, item) }})
		if items = append(items, result.Entries...); len(items) != 3 {
			t.Fatalf("got %d items, want one each from the plan, the progress and the result", len(items))
		}
		for i, item := range items {
			if !errors.Is(item.Err, endpoint.ErrNotFound) || item.State != endpoint.StateAbsent || item.Endpoint.ReadError != "" {
				t.Errorf("item %d: got %v, %s and the read error %q, want ErrNotFound, Absent and none", i, item.Err, item.State, item.Endpoint.ReadError)
			}
		}
	})
}
