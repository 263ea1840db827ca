package decide

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// counted returns a count that began the given time before epoch.
func counted(conclusion string, age time.Duration) Doubt {
	return Doubt{Conclusion: conclusion, Since: epoch.Add(-age), Looks: 4}
}

func TestContinueRemoval(t *testing.T) {
	t.Parallel()
	_, now := given(shownBefore, readOnly, lost(remove))
	now.Doubt, now.Refused = counted("a decision", time.Minute), counted("a request", time.Minute)
	earlier := State{now.Memory, now.History}
	knowledge, doubted := State{Memory{Shown: true}, earlier.History}, earlier
	doubted.DeletionInDoubt = true
	if !Disconnecting().Shares(counted(model.ActionDeleteEndpoint.String(), 0), model.Spec{}, now) {
		t.Error("removals do not share the confirmation of a deletion")
	}
	for name, test := range map[string]struct {
		hurried bool
		idle    time.Duration
		edit    func(*model.EndpointSnapshot)
		want    State
	}{
		"long call":        {want: knowledge},
		"short call":       {hurried: true, idle: 2 * time.Minute, want: earlier},
		"late call":        {hurried: true, idle: 3 * time.Minute, want: doubted},
		"expired":          {hurried: true, idle: time.Hour},
		"new endpoint":     {hurried: true, edit: func(e *model.EndpointSnapshot) { e.NetworkInterfaceID = "new" }},
		"new registration": {hurried: true, edit: func(e *model.EndpointSnapshot) { e.Connection.ID = "new" }},
		"both deleted":     {hurried: true, edit: func(e *model.EndpointSnapshot) { *e = model.EndpointSnapshot{} }, want: earlier},
	} {
		left, _ := earlier.Leave(Disconnecting(), defaults, now.Endpoint, epoch, test.idle)
		call := Repetition{Observation: Observation{Situation: now, At: epoch.Add(test.idle)}, Goal: Disconnecting(), Hurried: test.hurried}
		if test.edit != nil {
			test.edit(&call.Endpoint)
		}
		var got State
		if got.Continue(left, call, defaults); got != test.want {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, test.want)
		}
	}
}

func TestContinueEnding(t *testing.T) {
	t.Parallel()
	spec, now := connected()
	now.Endpoint.Connection.Status, now.Blocking = model.StatusFailed, true
	const age = 100 * time.Second
	broken := func(age time.Duration) Memory { return Memory{Doubt: counted("broken", age)} }
	retried := func(age time.Duration) Memory { return Memory{Refused: counted(string(model.ActionAccept), age)} }
	mayHaveCreated := retried(age)
	mayHaveCreated.MayHaveCreated = true
	for name, test := range map[string]struct {
		goal     Goal
		earlier  Memory
		timeout  time.Duration
		failFast bool
		want     Memory
	}{
		"short call":             {Connecting(), broken(age), 10 * time.Second, false, broken(age)},
		"time for a part":        {Connecting(), broken(age), 2 * time.Minute, false, broken(30 * time.Second)},
		"time for all":           {Connecting(), broken(age), 151 * time.Second, false, Memory{}},
		"time for a brief wait":  {Connecting(), broken(8 * time.Second), 41 * time.Second, true, Memory{}},
		"change":                 {Connecting(), Memory{Doubt: counted(model.ActionDeleteEndpoint.String(), age)}, 10 * time.Second, false, Memory{}},
		"retries":                {Accepting(), retried(age), 10 * time.Second, false, retried(age)},
		"time for some retries":  {Accepting(), retried(age), 2 * time.Minute, false, retried(30 * time.Second)},
		"retries after creation": {Connecting(), retried(age), 10 * time.Second, false, mayHaveCreated},
	} {
		timing := defaults
		timing.FailFast = test.failFast
		left, _ := State{Memory: test.earlier}.Leave(test.goal, timing, now.Endpoint, epoch, 0)
		var got State
		got.Continue(left, Repetition{Observation: Observation{Situation: now, At: epoch}, Goal: test.goal, Spec: spec, Deadline: epoch.Add(test.timeout)}, timing)
		if got.Memory != test.want {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got.Memory, test.want)
		}
	}
}

func TestLeaveStoresOnlyProgress(t *testing.T) {
	t.Parallel()
	rejected := func(err error) Memory { return Memory{Refused: Doubt{Looks: 1, Err: err}} }
	for name, test := range map[string]struct {
		goal Goal
		now  Memory
		want bool
	}{
		"wait":                 {Connecting(), Memory{Started: true, Action: model.ActionWaitUntilActive}, false},
		"retries":              {Accepting(), rejected(failure.ErrTemporary), true},
		"awaited error":        {Accepting(), rejected(failure.CodeNotReady), false},
		"interrupted change":   {Accepting(), Memory{Action: model.ActionAccept, Refused: Doubt{Looks: 1}}, false},
		"removal":              {Disconnecting(), Memory{}, true},
		"interrupted deletion": {Disconnecting(), Memory{Action: model.ActionDeleteEndpoint}, true},
	} {
		if _, got := (State{Memory: test.now}).Leave(test.goal, defaults, model.EndpointSnapshot{}, epoch, 0); got != test.want {
			t.Errorf("%s: has progress: %t, want %t", name, got, test.want)
		}
	}
}

// An error can refer to a response, and so to the caller's context and to a token.
func TestLeaveKeepsNoError(t *testing.T) {
	t.Parallel()
	cause := failure.ErrTemporary
	s := State{Memory: Memory{Refused: Doubt{Looks: 1, Err: cause}, Trouble: Doubt{Looks: 1, Err: cause}}}
	s.Failure = &errs.Saved{Found: "the deletion failed", Cause: cause}
	left, _ := s.Leave(Disconnecting(), defaults, model.EndpointSnapshot{}, epoch, 0)
	if got := left.state; got.Refused.Err != nil || got.Trouble.Err != nil || got.Failure.Cause != nil || got.Failure.Found != s.Failure.Found {
		t.Errorf("got %+v with %+v, want only the failure's text", got, got.Failure)
	}
	if s.Failure.Cause != cause {
		t.Error("the interrupted call has lost its cause")
	}
}
