package runner_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAdviceForAFailedUpdateKeepsTheEndpoint(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]string{
		"InternalServerError": "try again; if the operation keeps failing, check the resource group's activity log",
		"NewReason":           "fix the reported problem, then try again; the resource group's activity log may have more details",
	} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			host := w.Connect(t).Snapshot().Connection.Host
			w.Spec.Tags, w.Spec.UpdateTags = map[string]string{"team": "billing"}, true
			failOperations(t, w, "PUT", code, 1)
			_, err := w.Client.Connect(t.Context(), w.Spec, nil)
			if got := remedyOf(t, err); got != want {
				t.Errorf("got the remedy %q, want %q", got, want)
			}
			if got := w.Connect(t).Snapshot().Connection.Host; got != host {
				t.Errorf("the host changed from %s to %s", host, got)
			}

			// docs/guides/create-endpoint.md describes how to leave the provisioning state Failed.
			_, err = w.Client.Azure().BeginUpdatePrivateEndpointTags(t.Context(), w.Spec.EndpointID, w.Spec.Tags, nil)
			fixture.Check(t, err)
			w.Spec.Tags["team"] = "sales"
			if got := w.Connect(t).Snapshot().Connection.Host; got != host || w.Tags(t)["team"] != "sales" {
				t.Errorf("after the repair, got the host %s and the tags %v, want %s and team=sales", got, w.Tags(t), host)
			}
		})
	}
}

func TestAdviceForAnImpossibleUpdateKeepsTheEndpoint(t *testing.T) {
	t.Parallel()
	for _, change := range []string{"subnet", "connection name"} {
		synctest.Test(t, func(t *testing.T) {
			w := &fixture.Site{Clouds: fixture.New(t, fixture.Options{})}
			w.Connect(t)
			id, parameters := w.Spec.EndpointID, w.Parameters(t)
			if change == "subnet" {
				subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other"}))
				fixture.Check(t, err)
				parameters.SubnetID = subnet
			} else {
				parameters.ConnectionName = "other"
			}
			_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), id, parameters, nil)
			const want = "choose a different endpoint name, or use the subnet, the service and the connection name of the existing endpoint"
			if got := remedyOf(t, err); got != want {
				t.Errorf("got the remedy %q for another %s, want %q", got, change, want)
			}
			_, err = w.Azure.BeginCreatePrivateEndpoint(t.Context(), id, w.Parameters(t), nil)
			fixture.Check(t, err)
			id.Name = "second"
			_, err = w.Azure.BeginCreatePrivateEndpoint(t.Context(), id, parameters, nil)
			fixture.Check(t, err)
		})
	}
}

func TestFourStepsAdviseConnectForAReplacement(t *testing.T) {
	t.Parallel()
	for _, state := range []simulator.EndpointState{simulator.EndpointStateFailed, simulator.EndpointStateRejected, simulator.EndpointStateWrongAddress} {
		synctest.Test(t, func(t *testing.T) {
			ctx, clouds := t.Context(), fixture.ForTest(t, &endpointtest.Options{EndpointState: state})
			spec := clouds.Spec
			spec.MaxReplacements = 1
			ep, verifyErr := fixture.TakeSteps(ctx, clouds.Client, spec)
			for _, err := range []error{verifyErr, ep.Accept(ctx, nil), ep.WaitUntilActive(ctx, nil)} {
				const want = "(use Spec.MaxReplacements). The replacement needs Client.Connect, because CreateEndpoint ignores that field"
				if got := remedyOf(t, err); !strings.Contains(got, want) {
					t.Errorf("%s: got the remedy %q, want %q", state, got, want)
				}
			}
			clouds.Simulator.Journal().AssertWrites(t)

			ep, err := clouds.Client.Connect(ctx, spec, nil)
			fixture.Check(t, err)
			if fixture.Check(t, fixture.Activate(ctx, ep)); ep.Status() != endpoint.StatusActive {
				t.Errorf("%s: the replacement is %s, want Active", state, ep.Status())
			}
		})
	}
}

func TestFleetsAndReconcileDoNotAdviseConnect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, w := t.Context(), fixture.New(t, fixture.Options{})
		w.Create(t)
		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
		results := map[string]error{
			"ConnectAll": fixture.Connectors()["ConnectAll"](ctx, w),
			"Reconcile":  fixture.Connectors()["Reconcile"](ctx, w),
			"StepFleet":  fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{}),
			"PlanAll":    nil, // fails the test unless PlanAll yields an error
		}
		for result := range w.Client.PlanAll(ctx, []endpoint.Spec{w.Spec}, nil) {
			results["PlanAll"] = result.Err
		}
		const want = "replace the endpoint (use Spec.MaxReplacements)"
		for call, err := range results {
			if got := remedyOf(t, err); !strings.HasPrefix(got, want) {
				t.Errorf("%s: got the remedy %q, want %q", call, got, want)
			}
		}
	})
}
