package cli

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// Wherever signals stop a prune, the printed commands leave nothing behind. One signal needs no cleanup.
func TestInterruptedPruneRecovers(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShort(t)
	cases := testsize.Table(t)
	for row, delay := range []time.Duration{0, 5 * time.Second, 25 * time.Second, 45 * time.Second} {
		for signals := 1; signals <= 2; signals++ {
			if signals != 1+row%2 && !testsize.AllCases() {
				cases.Omit() // by default, the delays alternate between one and two signals
				continue
			}
			cases.Add(fmt.Sprint(signals, " after ", delay), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s, entries := largeFleet(t, 130)
					interrupt := sync.OnceFunc(func() {
						for i := range signals {
							time.AfterFunc(delay+time.Duration(i)*time.Second, func() { s.interrupt(step{}) })
						}
					})
					s.hooks = append(s.hooks, func(req *http.Request) {
						if req.Method == http.MethodDelete {
							interrupt()
						}
					})
					apply := step{words: strings.Fields("fleet -f - --prune --max-deletions 120 --yes"), input: shop(entries[:10]...)}
					first := s.command(apply)
					time.Sleep(5 * time.Minute)
					now := s.sim.Snapshot()
					orphans := len(now.Connections) - len(now.PrivateEndpoints)
					if first.code != exit.Interrupted || orphans > 50*(signals-1) {
						t.Fatalf("got exit code %d and %d leftover registrations\n%s", first.code, orphans, first.log)
					}
					commands := cleanupCommands(t, first)
					if resumes := strings.Contains(first.log, "run the same command"); (len(commands) == 0) != (orphans == 0) || resumes != (orphans == 0) {
						t.Fatalf("wrong advice for %d leftover registrations\n%s", orphans, first.log)
					}
					for _, command := range commands {
						s.must(step{words: strings.Fields(command + " --yes")})
					}
					s.must(apply)
					if now = s.sim.Snapshot(); len(now.PrivateEndpoints) != 10 || len(now.Connections) != 10 {
						t.Errorf("got %d endpoints and %d registrations, want 10 of each", len(now.PrivateEndpoints), len(now.Connections))
					}
				})
			})
		}
	}
	cases.Run()
}
