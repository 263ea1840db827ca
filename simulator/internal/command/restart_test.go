package command

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRestartKeepsTheClockPausedOrRunning(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "state.json")
	for _, start := range []struct {
		name       string
		wantPaused bool
		then       string
	}{{"first", false, "Pause"}, {"after Pause", true, "Resume"}, {"after Resume", false, "Clock"}} {
		t.Run(start.name, func(t *testing.T) {
			env := serving(t, "-quiet", "-state", file)
			client, base := trusting(t, env), env["PRIVATELINKSIM_URL"]+"/_sim/"
			_, text := call(t, client, "GET", base+"clock", "")
			var clock simulator.ClockStatus
			if err := json.Unmarshal([]byte(text), &clock); err != nil || clock.Paused != start.wantPaused {
				t.Errorf("the clock is %s (%v), want paused=%t", text, err, start.wantPaused)
			}
			call(t, client, "POST", base+"commands/"+start.then, "{}")
		})
	}
}
