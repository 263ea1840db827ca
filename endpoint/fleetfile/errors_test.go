package fleetfile_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func (f fixture) sharedError(err error, code endpoint.Code) *endpoint.Error {
	f.Helper()
	var shared *endpoint.Error
	if !errors.As(err, &shared) || shared.Code() != code || endpoint.CodeOf(err) != code {
		f.Fatalf("got %v, want an *endpoint.Error with the code %s", err, code)
	}
	for _, word := range []string{"ENDPOINT", "--", "command"} {
		if strings.Contains(err.Error(), word) {
			f.Errorf("the error contains the CLI's word %q: %v", word, err)
		}
	}
	return shared
}

func TestInvalidInputHasTheSharedErrorType(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		for _, names := range [][]string{{"my orders"}, {"/subscriptions/x"}, {""}, {"a", "A"}, {}} {
			_, err := fleetfile.NewPlan(f.Context(), f.Client, f.shop(names...), nil)
			_ = f.sharedError(err, endpoint.CodeInvalidArgument)
		}
		_, err := fleetfile.Read(strings.NewReader("endpoints: [{typo: a}]"))
		_ = f.sharedError(err, endpoint.CodeInvalidArgument)
	})
}

func TestPruningErrorsHaveCodesAndAdvice(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("kept", "elsewhere", "old")
		file.Endpoints[1].Cluster = f.Simulator.AddCluster(simulator.Cluster{}).ClusterID
		kept := f.apply(file, fleetfile.PlanOptions{}).Entries[0]
		_, err := f.Simulator.AddEndpoint(simulator.Endpoint{
			Name: "untagged", ClusterID: f.Spec.NodeGroup.Cluster, SubnetID: f.Spec.SubnetID.String(), Tags: map[string]string{ownertag.Fleet: "shop"},
		})
		f.check(err)

		_, err = fleetfile.NewPlan(f.Context(), f.Client, f.shop("kept"), &fleetfile.PlanOptions{Prune: true, MaxDeletions: new(int)})
		limit := f.sharedError(err, endpoint.CodeInvalidArgument)
		f.equal("check that the file is complete and that no other deployment uses the fleet's name, then raise the limit to 1 (PlanOptions.MaxDeletions is 0)", limit.Remedy)
		f.equal("check that the file is complete and that no other deployment uses the fleet's name, then raise the limit to 1", limit.RemedyIn(nil))

		f.check(f.Simulator.RejectConnection(kept.Endpoint.ID.String(), "by mistake"))
		result, _ := f.plan(f.shop("kept"), fleetfile.PlanOptions{Prune: true}).Apply(f.Context(), nil)
		for i, code := range []endpoint.Code{endpoint.CodeMismatch, endpoint.CodeNotReady, endpoint.CodeMismatch} {
			_ = f.sharedError(result.Deletions[i].Err, code)
		}
	})
}

func TestApplyReportsEachMissingSubnet(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("orders", "billing", "search", "cache")
		for i, name := range []string{"orders-subnet", "billing-subnet", "typo", "typo"} {
			subnet := f.Spec.SubnetID
			subnet.Name = name
			file.Endpoints[i].Subnet = subnet.String()
		}
		_, err := f.plan(file, fleetfile.PlanOptions{}).Apply(f.Context(), nil)
		_ = f.sharedError(err, endpoint.CodeNotFound)
		var list interface{ Unwrap() []error }
		if !errors.As(err, &list) {
			f.Fatalf("got %v, want a list", err)
		}
		var entries []string
		for _, one := range list.Unwrap() {
			entry, _, _ := strings.Cut(one.Error(), ":")
			entries = append(entries, entry)
		}
		f.equal([]string{`fleet file entry 1 ("orders")`, `fleet file entry 2 ("billing")`, `fleet file entry 3 ("search") and 1 more`}, entries)
	})
}
