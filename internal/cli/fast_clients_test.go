package cli

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/fastserver"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestCommandsFollowTheServer(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		line  string
		state simulator.EndpointState
		unset string // the prefixes of variables
		code  int
		want  time.Duration
	}{
		{"audit", "Gone", "", exit.Pending, time.Second},
		{"audit --interval 5s", "Gone", "", exit.Pending, 5 * time.Second},
		{"audit --interval 1m", "Gone", "", exit.Pending, time.Minute},
		{"audit", "Gone", "TIDBCLOUD_DEDICATED", exit.Pending, time.Minute},
		{"disconnect ID --yes", "", "", exit.Done, 2 * time.Second},
		{"disconnect ID --yes", "", "PRIVATELINKSIM_", exit.Done, 2 * time.Minute},
		{"disconnect ID --yes --timeout 1500ms", "", "", exit.TimedOut, 1500 * time.Millisecond},
		{"connect ID --subnet SUBNET", "Failed", "", exit.Failed, 2 * time.Second},
		{"reject ID --yes", "Discovered", "", exit.Done, 3 * time.Second},
		{"reject ID --yes --no-azure", "Discovered", "AZURE_ ARM_", exit.Done, 3 * time.Second},
		{"accept ID --no-azure --ip 10.0.0.4", "Discovered", "AZURE_ ARM_", exit.Done, 5 * time.Second},
		{"disconnect ID --yes --no-azure", "Active", "AZURE_ ARM_", exit.Done, time.Second},
	} {
		t.Run(test.line+" "+test.unset, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(60)}, EndpointState: test.state})
				server := &fastserver.Transport{Simulator: clouds.Simulator}
				env := server.Environment()
				for name := range env {
					for prefix := range strings.FieldsSeq(test.unset) {
						if strings.HasPrefix(name, prefix) {
							delete(env, name)
						}
					}
				}
				env["TIDBCLOUD_CLUSTER_ID"] = clouds.Spec.NodeGroup.Cluster
				m, out, log := machineFor(env, "")
				m.Transport = server
				start := time.Now()
				code := Run(t.Context(), filledIn(test.line, "ID", clouds.Spec.ID().String(), "SUBNET", clouds.Spec.SubnetID.String()), m)
				if took := time.Since(start).Round(100 * time.Millisecond); code != test.code || took != test.want {
					t.Errorf("exit code %d after %v, want %d after %v\n%s%s", code, took, test.code, test.want, out, log)
				}
			})
		})
	}
}
