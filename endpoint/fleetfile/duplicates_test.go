package fleetfile_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const projectLists = "/v1beta1/clusters/-/**"

func (f fixture) inject(fault simulator.Fault, path string, times int) {
	fault.Path, fault.Times = path, times
	f.check(f.Simulator.InjectFault(fault))
}

// addNamesakes connects endpoints in the resource group apps, and the default subnet.
func (f fixture) addNamesakes(cluster string, names ...string) {
	f.Helper()
	f.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "apps"})
	file := f.shop(names...)
	file.Defaults.Cluster, file.Defaults.ResourceGroup = cluster, "apps"
	f.apply(file, fleetfile.PlanOptions{})
}

func (f fixture) addClusterInAnotherProject() string {
	return f.Simulator.AddCluster(simulator.Cluster{ProjectID: f.Simulator.AddProject("other")}).ClusterID
}

func (f fixture) wantDuplicate(file *fleetfile.File, entry string) {
	f.Helper()
	_, err := fleetfile.NewPlan(f.Context(), f.Client, file, nil)
	if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.HasPrefix(err.Error(), entry) || !strings.Contains(err.Error(), "but resource group apps has an endpoint with the same name") {
		f.Errorf("got %v, want the rejection of %s", err, entry)
	}
}

func TestSilentClusterHidesNoDuplicateAtAnother(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		sick, healthy := f.addClusterInAnotherProject(), f.addClusterInAnotherProject()
		f.addNamesakes(healthy, "orders")
		f.inject(silent, "/v1beta1/clusters/"+sick+"/**", -1)
		file := f.shop("sick", "orders")
		file.Endpoints[0].Cluster, file.Endpoints[1].Cluster = sick, healthy
		start := time.Now()
		f.wantDuplicate(file, `fleet file entry 2 ("orders"):`)
		f.equal(5*time.Second, time.Since(start).Round(time.Second))
	})
}

func TestSilentClusterOfTheDefaultProjectIsCheckedAtOnce(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.addNamesakes(f.Spec.NodeGroup.Cluster, "orders")
		unused := silent
		unused.MayMiss = true
		f.inject(unused, "/v1beta1/clusters/"+f.Spec.NodeGroup.Cluster+"/**", -1)
		file := f.shop("orders", "empty")
		file.Endpoints[1].Cluster = f.addSickCluster(unused)
		start := time.Now()
		f.wantDuplicate(file, `fleet file entry 1 ("orders"):`)
		f.equal(time.Duration(0), time.Since(start).Round(time.Second))
	})
}

func TestOneBadResponseHidesNoDuplicate(t *testing.T) {
	t.Parallel()
	for path, fault := range map[string]simulator.Fault{
		projectLists: silent,
		"/subscriptions/*/resourceGroups/apps/providers/Microsoft.Network/privateEndpoints/orders": {Status: http.StatusNotFound, Code: "ResourceGroupNotFound"},
	} {
		t.Run(fault.String(), func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.addNamesakes(f.Spec.NodeGroup.Cluster, "orders")
				f.inject(fault, path, 1)
				f.wantDuplicate(f.shop("orders"), `fleet file entry 1 ("orders"):`)
			})
		})
	}
}

// An unnamed file continues after a failed read of its endpoints.
func TestRegisteredEntryIsNoDuplicate(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("orders")
		file.Name = ""
		f.apply(file, fleetfile.PlanOptions{})
		f.addNamesakes(f.Spec.NodeGroup.Cluster, "orders")
		f.inject(unavailable, "/subscriptions/*/resourceGroups/"+f.Spec.SubnetID.ResourceGroupName+"/providers/Microsoft.Network/privateEndpoints/**", 4)
		f.equal(fleetfile.Summary{Unchanged: 1}, f.plan(file, fleetfile.PlanOptions{}).Summary)
	})
}

func TestUncheckedEntriesAreReported(t *testing.T) {
	t.Parallel()
	const warning = `%s: not checked for a duplicate in another resource group, because the endpoints of cluster %s could not be listed (error code %s); ` +
		`to select a group, set "resourceGroup" in the file`
	for name, tt := range map[string]struct {
		fault simulator.Fault
		code  endpoint.Code
		delay time.Duration
	}{
		"silent":      {silent, endpoint.CodeUnavailable, 10 * time.Second},
		"unavailable": {unavailable, endpoint.CodeUnavailable, 0},
	} {
		t.Run(name+" list", func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.inject(tt.fault, projectLists, 2)
				file := f.shop("b", "a", "stated")
				file.Endpoints[2].ResourceGroup = f.Spec.SubnetID.ResourceGroupName
				start := time.Now()
				plan := f.plan(file, fleetfile.PlanOptions{})
				f.equal(tt.delay, time.Since(start).Round(time.Second))
				f.equal(fleetfile.Summary{Create: 3}, plan.Summary)
				f.equal([]string{fmt.Sprintf(warning, "a, b", f.Spec.NodeGroup.Cluster, tt.code)}, plan.Warnings)
			})
		})
		t.Run(name+" cluster", func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				file, sick := f.shop("healthy", "sick"), f.addClusterInAnotherProject()
				file.Endpoints[1].Cluster = sick
				f.inject(tt.fault, "/v1beta1/clusters/"+sick+"/**", -1)
				result, _ := f.plan(file, fleetfile.PlanOptions{}).Apply(f.Context(), nil)
				f.equal(endpoint.StateActive, result.Entries[0].State)
				f.equal([]string{fmt.Sprintf(warning, "sick", sick, tt.code)}, result.Warnings)
			})
		})
	}
}

func TestCheckForDuplicatesLeavesAShortDeadlineToTheEntries(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.inject(silent, projectLists, 1)
		ctx, cancel := context.WithTimeout(f.Context(), 4*time.Second)
		defer cancel()
		plan, err := fleetfile.NewPlan(ctx, f.Client, f.shop("orders"), nil)
		f.check(err)
		f.equal(fleetfile.Summary{Create: 1}, plan.Summary)
	})
}

func TestUnreadNamesakeFailsOnlyItsEntry(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.addNamesakes(f.Spec.NodeGroup.Cluster, "orders")
		f.inject(silent, "/subscriptions/*/resourceGroups/apps/**", -1)
		start := time.Now()
		plan := f.plan(f.shop("orders", "billing"), fleetfile.PlanOptions{})
		if took := time.Since(start); took > time.Minute {
			f.Errorf("the plan took %s, want the time of one request", took)
		}
		result, _ := plan.Apply(f.Context(), nil)
		if err := result.Entries[0].Err; !errors.Is(err, endpoint.ErrTemporary) || !strings.HasPrefix(err.Error(), "check for a duplicate: ") {
			f.Errorf("got %v, want the failed check", err)
		}
		f.wantEndpoints("billing", "orders")
	})
}

func TestOnlyNewEntriesInADefaultGroupCostAList(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.apply(f.shop("existing"), fleetfile.PlanOptions{})
		lists := func(file *fleetfile.File) (n int) {
			from := len(f.Simulator.Journal())
			f.plan(file, fleetfile.PlanOptions{})
			for _, entry := range f.Simulator.Journal()[from:] {
				if entry.Path == "/v1beta1/clusters" || strings.HasPrefix(entry.Path, "/v1beta1/clusters/-/") {
					n++
				}
			}
			return n
		}
		stated := f.shop("a", "b")
		stated.Defaults.ResourceGroup = f.Spec.SubnetID.ResourceGroupName
		// Every plan lists the project once.
		f.equal([]int{1, 1, 3}, []int{lists(f.shop("existing")), lists(stated), lists(f.shop("a", "b", "c"))})
	})
}
