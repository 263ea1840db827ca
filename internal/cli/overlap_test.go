package cli

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var printedCleanup = regexp.MustCompile(`run: tidbprivatelink (audit .*)`)

// cleanupCommands returns the audit commands in a run's warnings. Each must prompt and fit in a line of cmd.exe.
func cleanupCommands(t *testing.T, r result) (commands []string) {
	t.Helper()
	for _, match := range printedCleanup.FindAllStringSubmatch(r.log, -1) {
		if len("tidbprivatelink "+match[1]) > 8191 || strings.Contains(match[1], "--yes") {
			t.Errorf("the command has --yes or is too long: %s", match[1])
		}
		commands = append(commands, match[1])
	}
	return commands
}

// overlappingFleet is the fleet "shop", whose endpoints each have the address 10.0.0.4 in a separate virtual network.
type overlappingFleet struct {
	*script
	healthy []simulator.Endpoint
	reached string // the cluster that the last dial reached
}

// newOverlappingFleet returns a fleet with ten endpoints for each cluster, of which two are deleted in Azure and
// one is Disconnected.
func newOverlappingFleet(t *testing.T, networks int) *overlappingFleet {
	f := &overlappingFleet{}
	f.script = newScript(t, simulator.Options{
		ThrottleAzure: true, Latency: 200 * time.Millisecond, JournalLimit: -1,
		Backend: func(_ context.Context, to simulator.Destination) (net.Conn, error) {
			near, far := net.Pipe()
			f.reached = to.ClusterID
			return near, far.Close()
		},
	})
	f.play("> profile subscription=$SUB\n")
	broken := map[int]simulator.EndpointState{0: simulator.EndpointStateGone, 1: simulator.EndpointStateGone, 2: simulator.EndpointStateDisconnected}
	var cluster string
	for i := range networks {
		if i%10 == 0 {
			cluster = f.sim.AddCluster(simulator.Cluster{}).ClusterID
		}
		e := simulator.Endpoint{
			Name: fmt.Sprintf("app-%03d", i), ClusterID: cluster, State: broken[i%10], Tags: map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: cluster},
			SubnetID: f.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("vnet", i)}),
		}
		_, err := f.sim.AddEndpoint(e)
		if f.check(err); e.State == "" {
			f.healthy = append(f.healthy, e)
		}
	}
	return f
}

// follow runs and confirms the commands in a run's warnings, and then those in their warnings.
func (f *overlappingFleet) follow(r result) {
	for _, command := range cleanupCommands(f.t, r) {
		next := f.command(step{words: strings.Fields(command), prompts: true, input: "y\n"})
		if strings.Contains(command, "--host-names-unused") && (next.code != exit.Done || printedCleanup.MatchString(next.log)) {
			f.t.Fatalf("%.200s exits with %d, and does not finish the cleanup\n%.3000s", command, next.code, next.log)
		}
		if strings.Contains(next.log, "has no finding") || strings.Count(next.log, "no application uses") > 1 {
			f.t.Errorf("%.200s repeats an earlier command or its instruction\n%.3000s", command, next.log)
		}
		f.follow(next)
	}
}

func (f *overlappingFleet) wantOnly(working []simulator.Endpoint) {
	now := f.sim.Snapshot()
	if len(now.PrivateEndpoints) != len(working) || len(now.Connections) != len(working) {
		f.t.Errorf("got %d endpoints and %d registrations, want %d of each", len(now.PrivateEndpoints), len(now.Connections), len(working))
	}
	hosts := map[string]string{}
	for _, c := range now.Connections {
		hosts[c.EndpointID[strings.LastIndex(c.EndpointID, "/")+1:]] = c.Host
		if c.PrivateIPAddress != "10.0.0.4" {
			f.t.Errorf("%s has the address %s, so the networks do not overlap", c.EndpointID, c.PrivateIPAddress)
		}
	}
	for _, e := range working {
		conn, err := f.sim.Network(e.SubnetID).DialContext(f.t.Context(), "tcp", hosts[e.Name]+":4000")
		if err != nil || f.reached != e.ClusterID {
			f.t.Fatalf("%s reaches the cluster %s with the error %v, want %s", e.Name, f.reached, err, e.ClusterID)
		}
		f.check(conn.Close())
	}
}

// After an interrupted prune, the printed commands leave no finding, and every remaining endpoint works.
func TestCleanupOfOverlappingNetworks(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	networks := 300
	if race.Enabled || !testsize.AllCases() {
		networks = 30
	}
	synctest.Test(t, func(t *testing.T) {
		f := newOverlappingFleet(t, networks)
		var kept []simulator.Endpoint
		var entries []string
		for i, e := range f.healthy {
			if i%7 != 0 { // one working endpoint of each cluster is pruned
				kept, entries = append(kept, e), append(entries, fmt.Sprintf("%s\n  cluster: %s\n  subnet: %s", e.Name, e.ClusterID, e.SubnetID))
			}
		}
		interrupt := sync.OnceFunc(func() {
			time.AfterFunc(5*time.Second, func() { f.interrupt(step{}) })
			time.AfterFunc(6*time.Second, func() { f.interrupt(step{}) })
		})
		f.hooks = append(f.hooks, func(req *http.Request) {
			if req.Method == http.MethodDelete {
				interrupt()
			}
		})
		prune := step{words: strings.Fields("fleet -f - --prune --yes"), input: shop(entries...)}
		interrupted := f.command(prune)
		if interrupted.code != exit.Interrupted || !strings.Contains(interrupted.log, "--host-names-unused") {
			t.Fatalf("got exit code %d, want an interruption with leftovers\n%.3000s", interrupted.code, interrupted.log)
		}

		start := time.Now()
		time.Sleep(time.Minute) // as the warning says
		f.follow(interrupted)
		f.follow(f.command(prune))
		audit := f.command(step{words: strings.Fields("audit --all-clusters")})
		took := time.Since(start).Round(time.Second)
		t.Logf("%d networks: %s", networks, took)
		if audit.code != exit.Done || took > 30*time.Minute {
			t.Errorf("the audit exits with %d after %s, want no finding within 30 minutes\n%.3000s", audit.code, took, audit.out)
		}
		f.wantOnly(kept)
	})
}
