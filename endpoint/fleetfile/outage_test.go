package fleetfile_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var (
	unavailable = simulator.Fault{Status: 503}
	silent      = simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: -1}
)

// addSickCluster returns the ID of a new cluster whose requests all have the fault.
func (f fixture) addSickCluster(fault simulator.Fault) string {
	id := f.Simulator.AddCluster(simulator.Cluster{}).ClusterID
	fault.Path, fault.Times = "/v1beta1/clusters/"+id+"/**", -1
	f.check(f.Simulator.InjectFault(fault))
	return id
}

func TestPruningBesideASickClusterConnectsTheRest(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		fault    simulator.Fault
		hasEntry bool // otherwise, only the list of clusters has the sick cluster
		recovers bool // between the plan and its application
		errors   int
		code     endpoint.Code // the default is Unavailable
		want     []string
	}{
		"unavailable":           {fault: unavailable, hasEntry: true, errors: 3, want: []string{"kept", "new", "old"}},
		"silent":                {fault: silent, hasEntry: true, code: endpoint.CodeTimeout, errors: 3, want: []string{"kept", "new", "old"}},
		"unavailable, no entry": {fault: unavailable, errors: 2, want: []string{"kept", "new", "old"}},
		"silent, no entry":      {fault: silent, errors: 2, want: []string{"kept", "new", "old"}},
		"recovers":              {fault: unavailable, hasEntry: true, recovers: true, errors: 3, want: []string{"kept", "new", "old", "sick"}},
	} {
		t.Run(name, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.apply(f.shop("kept", "old"), fleetfile.PlanOptions{})
				file, repaired := f.shop("kept", "new"), []string{"kept", "new"}
				file.Clusters = []string{f.addSickCluster(tt.fault)}
				if tt.hasEntry {
					file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: "sick", Cluster: file.Clusters[0]})
					repaired = append(repaired, "sick")
				}
				ctx, cancel := context.WithTimeout(f.Context(), 30*time.Minute)
				defer cancel()
				plan, err := fleetfile.NewPlan(ctx, f.Client, file, &fleetfile.PlanOptions{Prune: true})
				f.check(err)
				f.equal(fleetfile.Summary{Create: 1, Unchanged: 1, Errors: tt.errors}, plan.Summary)
				cause := "cannot prune: tidbcloud: GetCluster clusters/" + file.Clusters[0]
				if !slices.ContainsFunc(plan.Warnings, func(w string) bool { return strings.HasPrefix(w, cause) }) {
					f.Errorf("got the warnings %q, want %q", plan.Warnings, cause)
				}
				if tt.recovers {
					f.Simulator.ClearFaults()
				}
				result, err := plan.Apply(ctx, nil)
				if !errors.Is(err, endpoint.ErrTemporary) || !strings.HasPrefix(err.Error(), cause) {
					f.Errorf("got %v, want ErrTemporary and %q", err, cause)
				}
				f.equal(cmp.Or(tt.code, endpoint.CodeUnavailable), endpoint.CodeOf(err))
				f.equal(endpoint.StateActive, result.Entries[1].State)
				f.equal(endpoint.CodeNotReady, endpoint.CodeOf(result.Deletions[0].Err))
				f.wantEndpoints(tt.want...)

				f.Simulator.ClearFaults()
				f.apply(file, fleetfile.PlanOptions{Prune: true})
				f.wantEndpoints(repaired...)
			})
		})
	}
}

func TestPlanWaitsOnceForASilentCluster(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("healthy", "sick")
		file.Endpoints[1].Cluster = f.addSickCluster(silent)
		start := time.Now()
		plan := f.plan(file, fleetfile.PlanOptions{})
		if took := time.Since(start); took > 5*time.Minute {
			f.Errorf("the plan took %s, want the 4 minutes of one request's retries", took)
		}
		f.equal(fleetfile.Summary{Create: 1, Errors: 1}, plan.Summary)
		f.equal(endpoint.StateUnknown, plan.Entries[1].State)
	})
}
