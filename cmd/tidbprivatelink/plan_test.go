package main

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestPlanAndPromptShowWhatIsApproved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const flags = " orders --ip 10.0.0.77 --tag team=sales"
		f := newFixture(t)
		shown := map[string]string{"piped": f.run("plan" + flags).out, "terminal": f.screen("connect --dry-run" + flags), "JSON": f.run("plan -o json" + flags).out}
		f.run("connect" + flags)
		m, _, log := machineFor(nil, "n\n")
		m.asks, m.width = true, 80
		run(t.Context(), f.args("disconnect orders"), m)
		shown["prompt"] = log.String()
		for where, text := range shown {
			for _, want := range []string{"cluster-1", "vnet/", "10.0.0.77", "team", "sales"} {
				if !strings.Contains(text, want) {
					t.Errorf("%s: %q is missing:\n%s", where, want, text)
				}
			}
		}
	})
}

func TestConnectedEndpointOfAPausedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.pause()
		for _, command := range []string{"plan", "connect", "connection-string"} {
			if r := f.run(command + " connected -q -o json"); r.code != exitDone || !strings.Contains(r.out+r.log, "cannot connect: the cluster is PAUSED") || strings.Contains(r.out, `"state": "Active"`) {
				t.Errorf("%s: %+v", command, r)
			}
		}
	})
}

func TestChangedTags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.run("connect orders --tag team=sales --tag owner=kept")
		for _, step := range []struct {
			line    string
			code    int
			differs bool
		}{
			{"plan", exitDone, true}, {"connect -q", exitDone, true}, {"plan --update-tags", exitPending, false}, {"connect --update-tags", exitDone, false},
			{"plan --update-tags", exitDone, false}, {"connect", exitDone, false},
		} {
			r := f.run(step.line + " orders --tag team=finance")
			if r.code != step.code || strings.Contains(r.log, "--update-tags") != step.differs || strings.Contains(r.out+r.log, `"sales"`) != step.differs {
				t.Errorf("got %+v, want %+v", r, step)
			}
		}
		if r := f.run("plan orders"); !strings.Contains(r.out, "owner=kept, team=finance") {
			t.Errorf("%+v", r)
		}
	})
}
