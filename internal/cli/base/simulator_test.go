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
		app := &App{Log: io.Discard, Getenv: func(string) string { return "" }}
		if err := app.populate(t.Context(), sim); err != nil {
			t.Fatal(err)
		}
		if got := sim.Snapshot().PrivateEndpoints; len(got) != 2 {
			t.Errorf("private endpoints = %+v, want 2", got)
		}
	})
}

func TestSampleDataNeedsNoWaitOnAFastClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clock := simulator.Speed(simulatedSpeed)
		sim := simulator.ForTest(t, &simulator.Options{Clock: clock})
		app := &App{Log: io.Discard, Getenv: func(string) string { return "" }, clock: clock}
		start, simulatedStart := time.Now(), sim.Now()
		if err := app.populate(t.Context(), sim); err != nil {
			t.Fatal(err)
		}
		if waited := time.Since(start); waited != 0 {
			t.Errorf("waited %v, want no wait", waited)
		}
		// Reconcile connects the first endpoint in three steps, and creates the second in one.
		if got, want := sim.Now().Sub(simulatedStart), 4*creationTime; got != want {
			t.Errorf("the simulator advanced by %v, want %v", got, want)
		}
	})
}
