package truth

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// outsideItsGroup returns clouds with an endpoint that is not in the security group of their spec.
func outsideItsGroup(t *testing.T, state simulator.EndpointState) (w *fixture.Clouds, group string) {
	t.Helper()
	w = fixture.New(t, fixture.Options{})
	_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: w.Spec.EndpointID.Name, SubnetID: w.Spec.SubnetID.String(), ClusterID: w.Cluster.ClusterID, State: state})
	fixture.Check(t, err)
	group = w.AddSecurityGroup(t, "db", "eastus2")
	w.Spec.ApplicationSecurityGroupIDs, w.Spec.MaxReplacements = []string{group}, 1
	return w, group
}

// attach adds the endpoint to a security group, as the remedy advises.
func attach(t *testing.T, w *fixture.Clouds, group string) {
	t.Helper()
	options := &arm.ClientOptions{}
	options.Transport = w.Sim
	id := w.Spec.EndpointID
	client, err := armnetwork.NewPrivateEndpointsClient(id.SubscriptionID, w.Sim.Credential(), options)
	fixture.Check(t, err)
	read, err := client.Get(t.Context(), id.ResourceGroupName, id.Name, nil)
	fixture.Check(t, err)
	read.Properties.ApplicationSecurityGroups = []*armnetwork.ApplicationSecurityGroup{{ID: &group}}
	poller, err := client.BeginCreateOrUpdate(t.Context(), id.ResourceGroupName, id.Name, read.PrivateEndpoint, nil)
	fixture.Check(t, err)
	_, err = poller.PollUntilDone(t.Context(), nil)
	fixture.Check(t, err)
}

func TestEndpointOutsideItsSecurityGroupIsAMismatch(t *testing.T) {
	t.Parallel()
	calls := fixture.Connectors()
	calls["StepFleet"] = func(ctx context.Context, w *fixture.Clouds) error {
		return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{})
	}
	calls["the four steps"] = func(ctx context.Context, w *fixture.Clouds) error {
		_, err := fixture.TakeSteps(ctx, w.Client, w.Spec)
		return err
	}
	for name, call := range calls {
		for _, state := range []simulator.EndpointState{simulator.EndpointStateActive, simulator.EndpointStateDiscovered} {
			t.Run(name+"/"+string(state), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w, group := outsideItsGroup(t, state)
					before := len(w.Sim.Journal())
					err := call(t.Context(), w)
					if !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "not in application security group "+group) {
						t.Fatalf("got %v, want ErrMismatch with the group", err)
					}
					if n := w.Writes(before); n != 0 {
						t.Errorf("the call sent %d writes", n)
					}
					attach(t, w, group)
					if err := call(t.Context(), w); err != nil {
						t.Errorf("after the remedy: %v", err)
					}
				})
			})
		}
	}
}

func TestMemberOutsideItsSecurityGroupStaysReadyAndGetsItsTags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := outsideItsGroup(t, simulator.EndpointStateActive)
		w.Spec.Tags, w.Spec.UpdateTags = map[string]string{"team": "sales"}, true
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.Spec))
		for range 2 {
			fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
			if m := fleet.Members()[0]; !m.Ready || !errors.Is(m.Err, endpoint.ErrMismatch) {
				t.Errorf("Ready is %t with the error %v, want true and ErrMismatch", m.Ready, m.Err)
			}
			fleet.LookNow()
		}
		read, err := w.Client.Azure().GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		if err != nil || read.Tags["team"] != "sales" {
			t.Errorf("got the tags %v and %v, want team=sales", read.Tags, err)
		}
	})
}

func TestDeletionIgnoresSecurityGroups(t *testing.T) {
	t.Parallel()
	calls := fixture.Removers()
	calls["Disconnect"] = func(ctx context.Context, w *fixture.Clouds) error { return w.Client.Disconnect(ctx, w.Spec, nil) }
	for name, call := range calls {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w, _ := outsideItsGroup(t, simulator.EndpointStateActive)
				if err := call(t.Context(), w); err != nil || len(w.Sim.Snapshot().PrivateEndpoints) != 0 {
					t.Errorf("got %v and %d private endpoints, want none", err, len(w.Sim.Snapshot().PrivateEndpoints))
				}
			})
		})
	}
}

func TestInspectFailsForAnEndpointOutsideItsSecurityGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, group := outsideItsGroup(t, simulator.EndpointStateActive)
		report, err := w.Client.Inspect(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		if err := report.Err(); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "not in application security group "+group) {
			t.Errorf("got %v, want ErrMismatch with the group", err)
		}
		attach(t, w, group)
		report, err = w.Client.Inspect(t.Context(), w.Spec, nil)
		if err != nil || report.Err() != nil {
			t.Errorf("after the remedy: %v, %v", err, report.Err())
		}
	})
}
