package main

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestCompareCalls(t *testing.T) {
	failed := func(code string, sentinels ...string) callOutcome {
		return callOutcome{Error: "cause", Code: code, Sentinels: sentinels}
	}
	const deadline = "context.DeadlineExceeded"
	for _, c := range []struct {
		name             string
		earlier, current callOutcome
		want             []string
	}{
		{"starts to fail", callOutcome{Result: "a"}, callOutcome{Error: "cause", Code: "NotFound", Time: time.Hour}, []string{"fails: NotFound: cause"}},
		{"other result", callOutcome{Result: "a"}, callOutcome{Result: "b"}, []string{`result: "a" -> "b"`}},
		{"lost sentinels", failed("A", "ErrC", "ErrB", "ErrA"), failed("A", "ErrB"), []string{"lost: ErrA", "lost: ErrC"}},
		{"other code", failed("A"), failed("B"), []string{`code: "A" -> "B"`}},
		{"starts to time out", failed("A"), failed("Timeout", deadline), []string{`code: "A" -> "Timeout"`}},
		{"timeout loses a sentinel", failed("Timeout", deadline, "ErrA"), failed("Timeout", deadline), []string{"lost: ErrA"}},
		{"slower", callOutcome{Time: 20 * time.Second}, callOutcome{Time: 39 * time.Second}, []string{"time: 20s -> 39s"}},
		{"slower failure", failed("A"), callOutcome{Error: "cause", Code: "A", Time: 9 * time.Second}, []string{"time: 0s -> 9s"}},
		{"more requests", callOutcome{Requests: 10}, callOutcome{Requests: 21}, []string{"requests: 10 -> 21"}},

		{"within the margins", callOutcome{Time: 20 * time.Second, Requests: 10}, callOutcome{Time: 38 * time.Second, Requests: 20}, nil},
		{"cheaper", callOutcome{Time: time.Hour, Requests: 100}, callOutcome{}, nil},
		{"starts to succeed", failed("A", "ErrA"), callOutcome{Result: "a", Time: time.Hour, Requests: 100}, nil},
		{"added sentinel", failed("A", "ErrA"), failed("A", "ErrA", "ErrB"), nil},
		{"reworded error", failed("A"), callOutcome{Error: "reworded", Code: "A"}, nil},
		{"code of a timeout", failed("Timeout", deadline), failed("Unavailable", deadline), nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, compare("", observation{"call": c.earlier}, observation{"call": c.current})); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCorrectionOfACall(t *testing.T) {
	results := []result{{
		"Go, paused: Connect (Active)",
		observation{"call": callOutcome{Error: "cause", Sentinels: []string{"ErrA"}}},
		observation{"call": callOutcome{Error: "cause", Requests: 6}},
	}}
	v := judge(results, []correction{{Reason: "r", Cases: []pattern{"Go, *: Connect (*)"}, Changes: []pattern{"lost: ErrA"}}})
	if diff := cmp.Diff([]string{"Go, paused: Connect (Active)\n\trequests: 0 -> 6"}, v.breaks); diff != "" {
		t.Errorf("breaks (-want +got):\n%s", diff)
	}
}
