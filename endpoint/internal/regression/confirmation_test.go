package regression

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The last look of a confirmation has read TiDB Cloud (FAILED) when its read of Azure is held up.
// Meanwhile another program repairs the endpoint. The working endpoint must not be deleted.
func TestReplacementSparesARepairedEndpoint(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*testing.T, *endpoint.Client, endpoint.Spec){
		"fleet":       func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { finish(t, c, fleetOf(t, spec)) },
		"saved fleet": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { finishSaved(t, c, fleetOf(t, spec)) },
		"ConnectAll": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			for range c.ConnectAll(t.Context(), []endpoint.Spec{spec}, nil) {
			}
		},
		"Connect": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { _, _ = c.Connect(t.Context(), spec, nil) },
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.failAcceptance()
			from := time.Now().Add(110 * time.Second)
			until := from.Add(510 * time.Second)
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if now := time.Now(); r.URL.Host == "management.azure.com" && now.After(from) && now.Before(until) {
					return tooMany(r, "60")
				}
				return w.Simulator.Do(r)
			})
			done := make(chan struct{})
			go func() { defer close(done); run(t, client, spec) }()
			time.Sleep(121 * time.Second)
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			repaired := w.connect(w.Spec)
			if !time.Now().Before(until) || !w.works(repaired) {
				t.Fatal("the repair ended late", time.Since(until))
			}
			if <-done; !w.works(repaired) {
				t.Errorf("the repaired, working endpoint was deleted")
			}
		})
	}
	bubble(t, "worker stops during the step", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, from := fleetOf(t, w.failAcceptance()), time.Now().Add(110*time.Second)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Now().After(from) {
				stop()
				return nil, ctx.Err()
			}
			return w.Simulator.Do(r)
		})
		for {
			step, err := client.StepFleet(ctx, fleet, nil)
			if err != nil {
				break
			}
			time.Sleep(time.Until(step.Next))
		}
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		repaired := w.connect(w.Spec)
		time.Sleep(time.Hour)
		reload(t, fleet)
		w.resume(fleet)
		if finishSaved(t, w.process(), fleet); !w.works(repaired) {
			t.Errorf("the repaired endpoint, which had worked for an hour, was deleted")
		}
	})
}

// A member is removed just after its acceptance, and TiDB Cloud's reads lag by 110 seconds. Azure
// throttles one read.
func TestOldListDoesNotEndARemoval(t *testing.T) {
	t.Parallel()
	const skip = 6 // reads before the throttled one
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 110 * time.Second, Steady: true}})
		specs, ids := several(w.Spec, 2)
		reads, armed := 0, false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if armed && readsEndpoint(r, specs[0]) {
				if reads++; reads == skip+1 {
					return tooMany(r, "60")
				}
			}
			return w.Simulator.Do(r)
		})
		fleet := fleetOf(t, specs...)
		for next := stepOnce(t, client, fleet); w.registrations() < 2; next = stepOnce(t, client, fleet) {
			time.Sleep(time.Until(next))
		}
		mine := fleet.Members()[0].Endpoint.Connection.ID
		fleet.Remove(ids[0])
		armed = true
		finishSaved(t, client, fleet)
		time.Sleep(time.Hour)
		if _, member := fleet.Member(ids[0]); !member && w.stateOf(mine) != "" {
			t.Errorf("the member has left the fleet, and its registration is still %s", w.stateOf(mine))
		}
	})
}

// A Disconnect that found nothing ran out of time. Half an hour later another process creates the
// endpoint, and Disconnect is called again while Azure's reads lag by 30 seconds.
func TestDisconnectConfirmsAgainIfItHasTime(t *testing.T) {
	t.Parallel()
	const limit = 90 * time.Second
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 30 * time.Second, Steady: true}})
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		if err := w.Client.Disconnect(ctx, w.Spec, nil); err == nil {
			t.Fatal("the first call has finished")
		}
		time.Sleep(30 * time.Minute)
		w.startCreating(w.Spec)
		time.Sleep(25 * time.Second)
		start := time.Now()
		err := w.Client.Disconnect(t.Context(), w.Spec, nil)
		took := time.Since(start)
		if time.Sleep(time.Hour); err == nil && len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Errorf("Disconnect returned nil after %v, and the private endpoint remains", took)
		}
	})
}
