package tolerance

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/internal/cli"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A kind groups the operations that need the same evidence for a deletion.
type kind int

const (
	cleanup kind = iota
	cleanupWithCLI
	cleanupOfHosts // nothing protects a host name
	cleanupOfNeighbor
	replacement
)

var everyCleanup = []kind{cleanup, cleanupWithCLI, cleanupOfHosts}

// An operation can delete an endpoint that its caller has not asked to remove. It calls begin when the clouds
// should start to differ, and returns an error unless all specs are connected and nothing else was found.
type operation struct {
	name string
	kind kind
	run  func(w *world, specs []endpoint.Spec, begin func()) error
}

var operations = []operation{
	{"DeleteFindings", cleanup, func(w *world, _ []endpoint.Spec, begin func()) error {
		begin()
		return w.cleanUp(w.Spec.NodeGroup.Cluster, nil)
	}},
	{"DeleteFindings with HostNamesUnused", cleanupOfHosts, func(w *world, _ []endpoint.Spec, begin func()) error {
		begin()
		return w.cleanUp(w.Spec.NodeGroup.Cluster, hostNamesUnused)
	}},
	{"DeleteFindings without host names", cleanupOfHosts, func(w *world, _ []endpoint.Spec, begin func()) error {
		begin()
		w.cloud.change = all(w.cloud.change, omit("host"))
		return w.cleanUp(w.Spec.NodeGroup.Cluster, nil)
	}},
	{"DeleteFindings of another cluster", cleanupOfNeighbor, func(w *world, _ []endpoint.Spec, begin func()) error {
		neighbor := w.Simulator.AddCluster(simulator.Cluster{})
		begin()
		return w.cleanUp(neighbor.ClusterID, hostNamesUnused)
	}},
	{"audit --delete", cleanupWithCLI, func(w *world, _ []endpoint.Spec, begin func()) error {
		begin()
		_, err := w.runCLI("audit", "--delete", "--yes", "--all-clusters")
		return err
	}},
	{"Connect", replacement, func(w *world, specs []endpoint.Spec, begin func()) (err error) {
		begin()
		for _, spec := range specs {
			w.Spec = spec
			err = errors.Join(err, w.connect())
		}
		w.Spec = specs[0]
		return err
	}},
	{"ConnectAll", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		begin()
		return w.call("ConnectAll", func(ctx context.Context) (all error) {
			for result := range w.Client.ConnectAll(ctx, specs, nil) {
				all = errors.Join(all, result.Err)
			}
			return all
		})
	}},
	{"a fleet file with Prune", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		check(w.t, w.applyFile(specs, &fleetfile.PlanOptions{Adopt: true}))
		begin()
		return w.applyFile(specs, &fleetfile.PlanOptions{Prune: true})
	}},
	{"Reconcile", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		begin()
		return w.reconcileAll(specs, make([]string, len(specs)))
	}},
	{"Reconcile with an earlier state", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		states := make([]string, len(specs))
		check(w.t, w.reconcileAll(specs, states))
		begin()
		return w.reconcileAll(specs, states)
	}},
	{"StepFleet", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		var fleet endpoint.Fleet
		check(w.t, fleet.Set(specs...))
		begin()
		return w.settleAll(&fleet)
	}},
	{"StepFleet with an earlier state", replacement, func(w *world, specs []endpoint.Spec, begin func()) error {
		var fleet endpoint.Fleet
		check(w.t, fleet.Set(specs...))
		check(w.t, w.settleAll(&fleet))
		begin()
		time.Sleep(10 * time.Minute) // the fleet reuses a recent list of registrations
		fleet.LookNow()
		return w.settleAll(&fleet)
	}},
}

var hostNamesUnused = &endpoint.DeleteFindingsOptions{HostNamesUnused: true}

func (w *world) audit(ctx context.Context, cluster string) (*endpoint.Audit, error) {
	return w.Client.Audit(ctx, endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.ID().SubscriptionID}, ClusterIDs: []string{cluster}}, nil)
}

// cleanUp audits a cluster, and passes every finding to DeleteFindings.
func (w *world) cleanUp(cluster string, options *endpoint.DeleteFindingsOptions) error {
	return w.call("the cleanup", func(ctx context.Context) error {
		audit, all := w.audit(ctx, cluster)
		if audit == nil {
			return all
		}
		for result := range w.Client.DeleteFindings(ctx, audit.Findings, options) {
			all = errors.Join(all, result.Err)
		}
		return all
	})
}

// runCLI runs a command for the default subscription, and returns what it prints.
func (w *world) runCLI(args ...string) (string, error) {
	account := w.Simulator.Account()
	env := map[string]string{
		"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
		"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
	}
	var out strings.Builder
	machine := base.Machine{In: strings.NewReader(""), Out: &out, Log: &out, Getenv: func(name string) string { return env[name] }, Transport: w.cloud}
	if code := cli.Run(w.t.Context(), append(args, "--subscription", account.SubscriptionID), machine); code != 0 {
		return out.String(), fmt.Errorf("exit code %d: %s", code, &out)
	}
	return out.String(), nil
}

func (w *world) applyFile(specs []endpoint.Spec, options *fleetfile.PlanOptions) error {
	file := &fleetfile.File{Name: "shop"}
	for _, spec := range specs {
		file.Endpoints = append(file.Endpoints, fleetfile.Entry{
			Endpoint: spec.ID().String(), Cluster: spec.NodeGroup.Cluster, Subnet: spec.SubnetID.String(),
			IP: spec.PrivateIPAddress, MaxReplacements: spec.MaxReplacements,
		})
	}
	return w.call("Apply", func(ctx context.Context) error {
		plan, err := fleetfile.NewPlan(ctx, w.Client, file, options)
		if err == nil {
			_, err = plan.Apply(ctx, nil)
		}
		return err
	})
}

// reconcileAll reconciles each spec until it has a result, and updates its state.
func (w *world) reconcileAll(specs []endpoint.Spec, states []string) (all error) {
	for i, spec := range specs {
		all = errors.Join(all, w.repeat("Reconcile", w.Client.Reconcile, spec, &states[i]))
	}
	return all
}

// settleAll is settle with the errors of the members.
func (w *world) settleAll(fleet *endpoint.Fleet) error {
	return w.call("StepFleet", func(ctx context.Context) error {
		all := w.settle(ctx, fleet)
		for _, m := range fleet.Members() {
			all = errors.Join(all, m.Err)
		}
		return all
	})
}
