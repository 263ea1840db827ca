package decide

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func TestWhichReadsConfirmEachOther(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		goal        Goal
		first, then change
		want        int
	}{
		"same read":                                {Disconnecting(), failed, all(), 2},
		"another endpoint":                         {Disconnecting(), failed, newInterface, 1},
		"another registration":                     {Disconnecting(), failed, newRegistration, 1},
		"another leftover":                         {CleaningUp(), all(goneInAzure, status(model.StatusDiscovered)), newRegistration, 1},
		"the cluster disappears":                   {Disconnecting(), nowhere, serviceMissing, 1},
		"an error does not depend on the endpoint": {Connecting(), failed, newInterface, 2},
		"deleted since the first read":             {Connecting(), noHost, justDeleted, 1},
		"broken before and after the deletion":     {Connecting(), all(failed, replaceable), justDeleted, 2},
	} {
		spec, now := given(test.first)
		for _, at := range []time.Time{epoch.Add(-time.Second), epoch} {
			var err error
			now.Memory, _, err = Next(test.goal, spec, defaults, now.Memory, Observation{now, Outcome{Looked: true}, at})
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			test.then(&spec, &now)
		}
		if got := now.Doubt.Looks; got != test.want {
			t.Errorf("%s: got %d reads, want %d reads", name, got, test.want)
		}
	}
}

func TestConfirmationNeedsReadsAndTime(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		reads int
		after time.Duration
		want  bool
	}{
		"both":          {6, 2 * time.Minute, true},
		"too few reads": {5, time.Hour, false},
		"too soon":      {100, 119 * time.Second, false},
	} {
		doubt := Doubt{Since: epoch, Looks: test.reads}
		if got := doubt.Confirmed(DefaultConfirmAfter, epoch.Add(test.after)); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestStepWithoutAReadConfirmsNothing(t *testing.T) {
	t.Parallel()
	spec, now := given(failed)
	now.Doubt.Add(remove.String(), epoch)
	m, _, err := Next(Disconnecting(), spec, defaults, now.Memory, Observation{Situation: now, At: epoch})
	if err != nil || m.Doubt != now.Doubt {
		t.Errorf("got %+v, %v; want %+v", m.Doubt, err, now.Doubt)
	}
}
