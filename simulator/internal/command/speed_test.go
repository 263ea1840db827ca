package command

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// addPending adds an endpoint whose acceptance has just begun.
func (p *inProcess) addPending(name string) {
	p.t.Helper()
	p.want(200, "POST", "/_sim/commands/AddEndpoint", fmt.Sprintf(`{"name":%q,"subnetId":%q,"state":"Pending"}`, name, p.current.Load().subnetID))
}

func (p *inProcess) wantStates(want string) {
	p.t.Helper()
	var states []string
	for _, c := range p.sim().Snapshot().Connections {
		states = append(states, c.State)
	}
	if got := strings.Join(states, " "); got != want {
		p.t.Errorf("the endpoints are %s, want %s", got, want)
	}
}

func TestLatencyAppliesAfterLoading(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ saved, loaded, want string }{
		{"", "-latency instant", "ACTIVE ACTIVE"},
		{"", "-latency 300", "PENDING PENDING"},
		{"-latency instant", "-latency realistic", "ACTIVE PENDING"},
		{"-latency instant", "", "ACTIVE ACTIVE"},
	} {
		synctest.Test(t, func(t *testing.T) {
			first := newInProcess(t, strings.Fields(test.saved)...)
			first.addPending("a")
			state := first.want(200, "GET", "/_sim/state", "")
			put := newInProcess(t, strings.Fields(test.loaded)...)
			put.want(200, "PUT", "/_sim/state", state)
			restarted := newInProcess(t, append(strings.Fields(test.loaded), "-state", writeScenario(t, state))...)
			for _, p := range []*inProcess{put, restarted} {
				p.addPending("b")
				p.wantStates(test.want)
				again := newInProcess(t)
				again.want(200, "PUT", "/_sim/state", p.want(200, "GET", "/_sim/state", ""))
				again.wantStates(test.want)
			}
		})
	}
}

func TestTokensLastOneRealHour(t *testing.T) {
	t.Parallel()
	for _, latency := range []string{"instant", "realistic", "60"} {
		synctest.Test(t, func(t *testing.T) {
			p := newInProcess(t, "-latency", latency)
			adopted := simtest.Bearer(t, p.sim())
			p.want(200, "POST", "/_sim/reset", "")
			issued := simtest.Bearer(t, p.sim())
			for _, status := range []int{200, 200, 401} {
				time.Sleep(21 * time.Minute)
				p.want(200, "POST", "/_sim/clock/advance", `{"duration":"1000h"}`)
				for _, p.token = range []string{adopted, issued} {
					p.want(status, "GET", subscriptions, "")
				}
			}
		})
	}
}

func TestResponseLatencyOnAPausedClock(t *testing.T) {
	t.Parallel()
	for route, body := range map[string]string{"commands/Pause": "", "reset": `{"speed":0}`} {
		synctest.Test(t, func(t *testing.T) {
			p := newInProcess(t, "-response-latency", "100ms")
			start := time.Now()
			p.want(200, "POST", "/_sim/"+route, body)
			p.want(401, "GET", subscriptions, "")
			if took := time.Since(start); took != 100*time.Millisecond {
				t.Errorf("after %s, the response took %v, want 100ms", route, took)
			}
		})
	}
}

func TestResumeReturnsToTheServersSpeed(t *testing.T) {
	t.Parallel()
	for latency, acceptance := range map[string]time.Duration{"60": 5 * time.Second, "instant": 0} {
		synctest.Test(t, func(t *testing.T) {
			p := newInProcess(t, "-latency", latency)
			p.want(200, "POST", "/_sim/reset", `{"speed":0}`)
			p.addPending("a")
			time.Sleep(time.Hour)
			p.wantStates("PENDING")
			p.want(200, "POST", "/_sim/commands/Resume", "")
			time.Sleep(acceptance)
			p.wantStates("ACTIVE")
		})
	}
}
