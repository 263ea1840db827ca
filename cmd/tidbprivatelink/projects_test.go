package main

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAllProjectsAreCovered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.check(f.sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
		project := f.sim.AddProject("analytics")
		f.sim.AddCluster(simulator.Cluster{DisplayName: "cluster-1", ProjectID: project})
		reports := f.sim.AddCluster(simulator.Cluster{DisplayName: "reports", ProjectID: project})
		f.check(f.sim.RejectConnection(f.connect(names{cluster: reports.ClusterID}, "cron"), "no"))
		for line, want := range map[string]string{
			"status -A": "/cron", "audit -A": "cron", "status --cluster reports": "/cron", "clusters -A": "reports",
			"status --cluster cluster-1": "/connected", // the default project takes precedence
		} {
			if r := f.run(line); strings.Count(r.out, want) != 1 || strings.Contains(r.log, "Warning") {
				t.Errorf("%s: got %+v, want %q once", line, r, want)
			}
		}
	})
}

func TestProjectsThatCannotBeListed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.check(f.sim.InjectFault(simulator.Fault{Path: "/v1beta1/projects", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden}))
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		if listed, err := f.s.everywhere(t.Context()); err != nil || len(listed) != 2 || len(warnings) != 1 {
			t.Errorf("got %v, %v and the warnings %q; want the default project's endpoints and a warning", listed, err, warnings)
		}
	})
}
