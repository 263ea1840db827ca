package use

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/scenariotest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestFleetFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := scenariotest.ForTest(t, scenario, nil).Client
		var omitted []string
		exported, err := fleetfile.Export(t.Context(), client, &fleetfile.ExportOptions{
			Omitted: func(id privatelink.PrivateEndpointID) { omitted = append(omitted, id.Name) },
		})
		check(t, err)
		slices.Sort(omitted)
		equal(t, "omitted", omitted, []string{"failed", "rejected"})

		var text bytes.Buffer
		_, err = exported.WriteTo(&text)
		check(t, err)
		file, err := fleetfile.Read(&text)
		check(t, err)
		equal(t, "IP address", file.Endpoints[0].IP, "10.0.0.9")

		apply := func(options fleetfile.PlanOptions, want fleetfile.Summary) fleetfile.Result {
			t.Helper()
			plan, err := fleetfile.NewPlan(t.Context(), client, file, &options)
			check(t, err)
			equal(t, "summary", plan.Summary, want)
			result, err := plan.Apply(t.Context(), &fleetfile.ApplyOptions{})
			check(t, err)
			return result
		}
		file.Name = "first"
		file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: "orders", Cluster: "shop", Subnet: "app/web"})
		result := apply(fleetfile.PlanOptions{Adopt: true, Concurrency: 2}, fleetfile.Summary{Create: 1, Update: 1})
		equal(t, "state", result.Entries[1].State, endpoint.StateActive)

		file.Name = "second"
		result = apply(fleetfile.PlanOptions{AdoptFrom: "first"}, fleetfile.Summary{Update: 2})
		equal(t, "owner", result.Entries[0].Owner, "second")

		file.Endpoints = file.Endpoints[1:]
		_, err = fleetfile.NewPlan(t.Context(), client, file, &fleetfile.PlanOptions{Prune: true, MaxDeletions: new(int)})
		equal(t, "matches ErrInvalidArgument", errors.Is(err, endpoint.ErrInvalidArgument), true)
		result = apply(fleetfile.PlanOptions{Prune: true}, fleetfile.Summary{Delete: 1, Unchanged: 1})
		equal(t, "pruned", result.Deletions[0].Spec.EndpointID.Name, "active")

		apply(fleetfile.PlanOptions{Delete: true, AllClusters: true}, fleetfile.Summary{Delete: 1})
		equal(t, "states", states(t, client), []string{"failed Failed", "rejected Rejected"})
	})
}
