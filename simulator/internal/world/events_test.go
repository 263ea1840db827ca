package world

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

func TestPanickingEventDoesNotStopLaterEvents(t *testing.T) {
	t.Parallel()
	s, now, ran := New(Settings{}), time.Unix(0, 0), false
	s.kernel.Under(kernel.PausesEnd, func() { s.kernel.Plan(now, func(time.Time) { panic("broken") }) })
	s.kernel.Plan(now, func(time.Time) { ran = true })
	response, due, _ := s.Step(now, &kernel.Request{Method: "GET", Path: "/common/discovery/instance"})
	if response.Status != 200 || !ran || s.kernel.Rules != kernel.NewestRule {
		t.Errorf("status %d, the later event ran: %v, rules %d", response.Status, ran, s.kernel.Rules)
	}
	if len(due) != 1 || due[0].Resource != InternalError || due[0].To != "broken" {
		t.Errorf("got the changes %+v, want one that reports the panic", due)
	}
}
