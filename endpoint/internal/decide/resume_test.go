package decide

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestInterrupt(t *testing.T) {
	t.Parallel()
	sent := Changes{Begun: ActionSet{Remove: true}}
	for name, test := range map[string]struct {
		given, want Memory
	}{
		"change":     {Memory{Started: true, Action: remove, Changes: sent}, Memory{Started: true, Action: remove, MaybeSent: true}},
		"read":       {Memory{Started: true, Action: model.ActionConfirm}, Memory{Started: true, Action: model.ActionConfirm}},
		"first read": {Memory{Action: remove, Changes: sent}, Memory{Action: remove, Changes: sent}},
	} {
		test.given.Interrupt()
		if got := test.given; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestAdjustClock(t *testing.T) {
	t.Parallel()
	since := func(d time.Duration) Doubt { return Doubt{Since: epoch.Add(d), Looks: ConfirmReads} }
	for name, test := range map[string]struct {
		given Doubt
		now   time.Duration
		want  Doubt
	}{
		"on time":                  {since(-time.Minute), 10 * time.Second, since(-time.Minute)},
		"idle time does not count": {since(-time.Minute), time.Hour + 10*time.Second, since(59 * time.Minute)},
		"the clock is behind":      {since(-time.Minute), -time.Hour, since(-61 * time.Minute)},
		"starts in the future":     {since(time.Hour), 0, Doubt{}},
		"settled":                  {since(0).Settled(), time.Hour, since(0).Settled()},
		"none":                     {Doubt{}, time.Hour, Doubt{}},
	} {
		m := Memory{Doubt: test.given}
		m.AdjustClock(epoch, epoch.Add(10*time.Second), epoch.Add(test.now))
		if got := m.Doubt; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestAfterFailure(t *testing.T) {
	t.Parallel()
	_, now := given(failed, began(remove))
	doubt := Doubt{Conclusion: describe(model.ActionNone, failure.ErrUnusable), Since: epoch, Looks: ConfirmReads}
	now.Doubt = doubt
	for name, test := range map[string]struct {
		err   error
		after time.Duration
		want  Memory
	}{
		"confirmed error":                        {failure.ErrUnusable, 0, Memory{Doubt: doubt.Settled(), Replacing: true, Replaced: 1}},
		"request failed during the confirmation": {failure.ErrPermission, time.Minute, Memory{Changes: now.Changes}},
		"request failed after it":                {failure.ErrPermission, 2 * time.Minute, Memory{Doubt: doubt.Settled(), Changes: now.Changes}},
	} {
		if got := now.AfterFailure(test.err, defaults, epoch.Add(test.after)); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
