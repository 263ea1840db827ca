package runner_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A state that a process with a clock far ahead has saved holds up nothing.
func TestStatesOfAClockThatWasAhead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
		w.Spec.MaxReplacements = 1
		step, err := w.Client.Reconcile(t.Context(), w.Spec, nil)
		if err != nil || step.Action != endpoint.ActionConfirm {
			t.Fatalf("%v, %v", step.Action, err)
		}
		for _, refused := range []endpoint.Action{"", endpoint.ActionUnregister} {
			ahead := step
			ahead.Since, ahead.Refused = step.Since.AddDate(100, 0, 0), refused
			after, err := w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &ahead})
			if err != nil || after.Action != endpoint.ActionConfirm || after.After > time.Minute || after.Looks != 1 {
				t.Errorf("refused %q: %v after %v, %d looks, %v; want it confirmed anew", refused, after.Action, after.After, after.Looks, err)
			}
		}
		// Each of the fleet's times: a wait that Azure asks for, a listing, what is confirmed.
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 429, Method: http.MethodGet, Path: "privateEndpoints/*", RetryAfter: time.Minute, Skip: 2}))
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.Spec))
		for range 4 {
			step, err := w.Client.StepFleet(t.Context(), fleet, nil)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Until(step.Next))
		}
		data, err := json.Marshal(fleet)
		if err != nil {
			t.Fatal(err)
		}
		year := time.Now().UTC().Format("2006-")
		data = []byte(strings.ReplaceAll(string(data), `"`+year, `"2`+year[1:2]+`99-`))
		fixture.Check(t, json.Unmarshal(data, fleet))
		start := time.Now()
		w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		if took := time.Since(start); took > time.Hour {
			t.Errorf("the fleet took %v", took)
		}
		w.WantConnected(t)
	})
}

// Two processes whose clocks differ take turns. A rejection that Azure shows for less than
// ConfirmAfter replaces nothing, and nobody waits for the other's clock.
func TestClocksDiffer(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, differ := range []time.Duration{-3 * time.Hour, -3 * time.Minute, 3 * time.Minute, 3 * time.Hour} {
		for verb, turn := range map[string]func(*testing.T, *fixture.Clouds) func() (next time.Time, done bool){
			"Reconcile": func(t *testing.T, w *fixture.Clouds) func() (time.Time, bool) {
				var last endpoint.Reconciliation
				differ := differ
				return func() (time.Time, bool) {
					elsewhere(t, &last, differ)
					differ = -differ
					step, err := w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &last})
					fixture.Check(t, err)
					last = step
					return time.Now().Add(step.After), step.Action == endpoint.ActionNone
				}
			},
			"StepFleet": func(t *testing.T, w *fixture.Clouds) func() (time.Time, bool) {
				fleet := new(endpoint.Fleet)
				fixture.Check(t, fleet.Set(w.Spec))
				differ := differ
				return func() (time.Time, bool) {
					elsewhere(t, fleet, differ)
					differ = -differ
					step, err := w.Client.StepFleet(t.Context(), fleet, nil)
					fixture.Check(t, errors.Join(err, fleet.Members()[0].Err))
					return step.Next, step.Working == 0
				}
			},
		} {
			cases.Add(verb+" "+differ.String(), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					const odd = 100 * time.Second // less than ConfirmAfter
					from := time.Now().Add(24 * time.Hour)
					w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
						return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
							if now := time.Now(); now.Before(from) || now.After(from.Add(odd)) {
								return sim.Do(r)
							}
							return fixture.Rewrite(fixture.AzureHost, `"Approved"`, `"Rejected"`)(sim).Do(r)
						})
					}})
					w.Spec.MaxReplacements = 1
					start := time.Now()
					for next := turn(t, w); ; {
						due, done := next()
						if done {
							break
						}
						time.Sleep(time.Until(due))
					}
					if took := time.Since(start); took > 15*time.Minute {
						t.Errorf("connected after %v", took)
					}
					w.WantConnected(t)
					from = time.Now()
					before := len(w.Sim.Journal())
					for next := turn(t, w); ; {
						due, done := next()
						if done {
							break
						}
						time.Sleep(time.Until(due))
					}
					if n := w.Writes(before); n != 0 {
						t.Errorf("%d writes, after a rejection was shown for %v", n, odd)
					}
				})
			})
		}
	}
	cases.Run()
}

// elsewhere encodes a state and decodes it as a process would save it whose clock differs.
func elsewhere(t *testing.T, state any, differ time.Duration) {
	t.Helper()
	data, err := json.Marshal(state)
	fixture.Check(t, err)
	data = regexp.MustCompile(`"\d{4}-\d\d-\d\dT[^"]*"`).ReplaceAllFunc(data, func(text []byte) []byte {
		var at time.Time
		if fixture.Check(t, json.Unmarshal(text, &at)); at.IsZero() {
			return text
		}
		text, err := json.Marshal(at.Add(differ))
		fixture.Check(t, err)
		return text
	})
	fixture.Check(t, json.Unmarshal(data, state))
}
