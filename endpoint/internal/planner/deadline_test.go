package planner_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

type planFunc func(context.Context, *fixture.Clouds) (endpoint.Plan, error)

var creationPlans = map[string]planFunc{
	"Plan": func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
		return w.Client.Plan(ctx, w.Spec, nil)
	},
	"PlanAll": func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
		result := slices.Collect(w.Client.PlanAll(ctx, []endpoint.Spec{w.Spec}, nil))[0]
		return result.Plan, result.Err
	},
}

// Both clouds stop responding at each request in turn.
func TestNoPlanSucceedsAfterItsDeadline(t *testing.T) {
	t.Parallel()
	withSettings := func(t *testing.T, w *fixture.Clouds) {
		w.Spec.PrivateIPAddress, w.Spec.ApplicationSecurityGroupIDs = "10.0.0.50", []string{w.AddSecurityGroup(t, "db", "eastus2")}
	}
	for name, test := range map[string]struct {
		prepare func(*testing.T, *fixture.Clouds)
		plan    planFunc
	}{
		"Plan":               {func(*testing.T, *fixture.Clouds) {}, creationPlans["Plan"]},
		"Plan with settings": {withSettings, creationPlans["Plan"]},
		"PlanAll":            {withSettings, creationPlans["PlanAll"]},
		"PlanDisconnect": {
			func(t *testing.T, w *fixture.Clouds) { w.Connect(t) },
			func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
				return w.Client.PlanDisconnect(ctx, w.Spec, nil)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for answered, silenced := int64(0), true; silenced; answered++ {
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					test.prepare(t, w)
					var sent atomic.Int64
					w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if sent.Add(1) <= answered {
							return w.Sim.Do(r)
						}
						<-r.Context().Done()
						return nil, r.Context().Err()
					}), w.Sim.Account().APIKey, policy.RetryOptions{})
					ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
					defer cancel()
					_, err := test.plan(ctx, w)
					timedOut := errors.Is(err, context.DeadlineExceeded) && errors.Is(err, endpoint.ErrInterrupted)
					if late := ctx.Err() != nil; late && !timedOut || !late && err != nil {
						t.Errorf("after %d responses: got %v, and the context's error is %v", answered, err, ctx.Err())
					}
					silenced = sent.Load() > answered
				})
			}
		})
	}
}

func TestPlanWarnsOfARoleThatItCouldNotCheck(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault simulator.Fault
		warns bool
	}{
		"brief outage":   {simulator.Fault{Status: http.StatusServiceUnavailable}, false},
		"lasting outage": {simulator.Fault{Status: http.StatusServiceUnavailable, Times: -1}, true},
		"server error":   {simulator.Fault{Status: http.StatusInternalServerError, Times: -1}, true},
		"not offered":    {simulator.Fault{Status: http.StatusNotImplemented, Times: -1}, true},
		"unknown denial": {simulator.Fault{Status: http.StatusForbidden, Body: `{"code":403,"message":"denied"}`, Times: -1}, true},
		"invalid value":  {simulator.Fault{Status: http.StatusBadRequest, Times: -1}, false},
		"no response":    {simulator.Fault{Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1}, true},
	} {
		for call, plan := range creationPlans {
			t.Run(name+"/"+call, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					fault := test.fault
					fault.Cloud, fault.Method = "tidbcloud", http.MethodPost
					fixture.Check(t, w.Sim.InjectFault(fault))
					got, err := plan(t.Context(), w)
					fixture.Check(t, err)
					if warns := strings.Contains(strings.Join(got.Warnings, "\n"), "did not confirm that the API key has permission"); warns != test.warns {
						t.Errorf("got the warnings %q, want one about the permission: %t", got.Warnings, test.warns)
					}
				})
			})
		}
	}
}

func TestPlanOutlivesASilentHint(t *testing.T) {
	t.Parallel()
	for name, path := range map[string]string{"IP address": "/checkipaddressavailability", "neighbors": "/privateendpoints"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Spec.PrivateIPAddress, w.Spec.ApplicationSecurityGroupIDs = "10.0.0.50", []string{w.AddSecurityGroup(t, "db", "eastus2")}
				asked := false
				w.UseTransport(t, fixture.TransportFunc(w.Sim.Do).Divert(
					func(r *http.Request) bool { return strings.HasSuffix(strings.ToLower(r.URL.Path), path) },
					func(r *http.Request) (*http.Response, error) {
						asked = true
						<-r.Context().Done()
						return nil, r.Context().Err()
					}), w.Sim.Account().APIKey, policy.RetryOptions{})
				ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
				defer cancel()
				plan, err := w.Client.Plan(ctx, w.Spec, nil)
				if err != nil || !asked || !slices.Contains(plan.Actions, endpoint.ActionCreateEndpoint) {
					t.Errorf("got %v and %v, want a creation; the hint was requested: %t", plan.Actions, err, asked)
				}
			})
		})
	}
}
