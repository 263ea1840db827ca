package base

import (
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestSampleDataIsCompleteDespiteThrottling(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, nil)
		fault := simulator.Fault{Path: "privateEndpoints/" + forgottenName, Status: http.StatusTooManyRequests, RetryAfter: time.Minute}
		if err := sim.InjectFault(fault); err != nil {
			t.Fatal(err)
		}
		app := &App{Machine: Machine{Log: io.Discard, Getenv: func(string) string { return "" }}}
		if err := app.populate(t.Context(), sim); err != nil {
			t.Fatal(err)
		}
		if got := sim.Snapshot().PrivateEndpoints; len(got) != 2 {
			t.Errorf("private endpoints = %+v, want 2", got)
		}
	})
}
