package regression

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint was deleted in the portal, which leaves its
// registration, and re-created under its name with the alias of another cluster's service. Cleaning up
// the first cluster must not touch the connection to the second.
func TestDisconnectLeavesAnAliasOfAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		second, ids := w.another(simulator.Cluster{})
		w.createInAzure(second, w.alias(ids.ServiceID))
		working := w.connect(second)
		err := w.Client.Disconnect(t.Context(), w.Spec, nil)
		if !w.works(working) {
			t.Errorf("Disconnect for one cluster has deleted the working endpoint of another, and returns %v", err)
		}
	})
}

// Two teams share a resource group and choose the same name.
// Connect rejects the second spec, since the endpoint is in another subnet. The second program then
// cleans up after itself with the same spec. The first team's connection must keep working.
func TestDisconnectLeavesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, ours := w.connect(w.Spec), w.Spec
		ours.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		if _, err := w.Client.Connect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("Connect gives %v, want ErrMismatch", err)
		}
		err := w.Client.Disconnect(t.Context(), ours, nil)
		if !w.works(theirs) {
			t.Errorf("Disconnect has deleted a working endpoint in another subnet than its spec names, and returns %v", err)
		}
	})
}

// Disconnect is given a cluster that does not exist, and
// an endpoint of another one whose connection is Rejected. It must not delete Azure's side and report
// success while the registration stays.
func TestDisconnectWithAMistypedClusterLeavesNoHalf(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "by mistake"))
		w.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: w.Spec.NodeGroup.Cluster[1:]}
		err := w.Client.Disconnect(t.Context(), w.Spec, nil)
		if now := w.Simulator.Snapshot(); err == nil && len(now.Connections) > 0 {
			t.Errorf("Disconnect reports success; %d private endpoints and %d registrations are left", len(now.PrivateEndpoints), len(now.Connections))
		}
	})
}

// Terraform has replaced a private endpoint, and the new one
// has another address. Spec.MaxReplacements promises that an endpoint which somebody else has created
// again is kept and registered. A process that did not see the old one must not delete it either.
func TestEndpointThatTerraformMadeAgainIsKept(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		terraform := w.Spec
		terraform.PrivateIPAddress, terraform.Tags = "10.0.7.7", map[string]string{"managed-by": "terraform"}
		theirs := w.createInAzure(terraform, w.ServiceID)
		time.Sleep(time.Hour)
		w.Spec.MaxReplacements = 1
		_, result := w.process().Connect(t.Context(), w.Spec, nil)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		if err != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Errorf("Connect has deleted Terraform's endpoint and returns %v; its own has the address %s and the tags %v", result, now.PrivateIPAddress, now.Tags)
		}
	})
}

// A pipeline applies Terraform and then calls Connect. Azure's
// reads lag by 90 seconds, less than ConfirmAfter, and TiDB Cloud already lists the endpoint as
// Discovered. Connect must not create the endpoint over Terraform's.
func TestNewEndpointOfTerraformKeepsItsTags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 90 * time.Second, Steady: true}})
		_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), w.Spec.EndpointID, privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: w.Spec.SubnetID, Service: w.ServiceID, Tags: map[string]string{"managed-by": "terraform"},
		}, nil)
		check(t, err)
		for len(w.Simulator.Snapshot().Connections) == 0 {
			time.Sleep(time.Second)
		}
		w.connect(w.Spec)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		if now.Tags["managed-by"] == "" {
			t.Errorf("Connect has overwritten Terraform's endpoint: its tags are %v", now.Tags)
		}
	})
}

// The API key may only read, so a removal must not delete Azure's
// side alone. TiDB Cloud fails once, just when it is asked about the key's role.
func TestFleetWithAReadersKeyCutsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		specs, ids := several(w.Spec, 20)
		fleet := fleetOf(t, specs...)
		finishSaved(t, w.Client, fleet)
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID), w.Simulator.Do)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodPost, Path: "privateEndpointConnections", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable,
		}))
		fleet.Remove(ids...)
		finishSaved(t, reader, fleet)
		if now := w.Simulator.Snapshot(); len(now.PrivateEndpoints) != len(now.Connections) {
			t.Errorf("%d private endpoints and %d registrations are left", len(now.PrivateEndpoints), len(now.Connections))
		}
	})
}

// An endpoint from the portal, made with the service's alias, is
// rejected. Connect may replace it, and is interrupted after it has deleted the registration. The next
// call must continue.
func TestReplacementOfAnAliasIsRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.alias(w.ServiceID.String()))
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "by mistake"))
		w.Spec.MaxReplacements = 1
		ctx, end := context.WithCancel(t.Context())
		defer end()
		dying := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if w.deletions() > 0 {
				end()
			}
			return w.Simulator.Do(r)
		})
		if _, err := dying.Connect(ctx, w.Spec, nil); !errors.Is(err, context.Canceled) {
			t.Fatalf("the first call gives %v, want it interrupted", err)
		}
		time.Sleep(10 * time.Minute)
		if _, err := w.process().Connect(t.Context(), w.Spec, nil); err != nil {
			t.Errorf("the next call does not finish the replacement: %v", err)
		}
	})
}

// Somebody has deleted the private endpoint in Azure, and
// Connect may replace it. Its process ends just after it has asked Azure for the new one. Connect may
// be called again after any interruption, and must continue.
func TestReplacementOfADeletedEndpointIsRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		w.Spec.MaxReplacements = 1
		ctx, end := context.WithCancel(t.Context())
		defer end()
		dying := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPut {
				defer end()
			}
			return w.Simulator.Do(r)
		})
		if _, err := dying.Connect(ctx, w.Spec, nil); !errors.Is(err, context.Canceled) {
			t.Fatalf("the first call gives %v, want it interrupted", err)
		}
		if _, err := w.process().Connect(t.Context(), w.Spec, nil); err != nil {
			t.Errorf("the next call does not finish the replacement: %v", err)
		}
	})
}

// A fleet is saved when a member is about to be accepted, and
// continues a day later. Meanwhile Terraform has made the private endpoint again, with another address.
// The host name must not be made to point to the old one.
func TestSavedFleetRegistersThePresentAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.InjectFault(simulator.Fault{Path: "networkInterfaces/*", Kind: simulator.FaultKindDelayReply, Delay: 2 * time.Second}))
		fleet := fleetOf(t, w.Spec)
		_, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{MaxDuration: time.Second})
		check(t, err)
		if action := fleet.Members()[0].Action; action != endpoint.ActionAccept {
			t.Fatalf("the step has ended before %q, want it to end before the acceptance", action)
		}
		w.deleteInAzure(w.Spec.EndpointID)
		terraform := w.Spec
		terraform.PrivateIPAddress = "10.0.7.7"
		w.createInAzure(terraform, w.ServiceID)
		time.Sleep(24 * time.Hour)
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; !m.Ready {
			t.Errorf("the member is not connected: %v", m.Err)
		}
	})
}

// Terraform replaces a member's private endpoint,
// and Azure gives the new one the old address, as it usually does. A fleet in memory registers it again. A
// saved fleet holds the old network interface too, so it must do the same in another process.
func TestSavedFleetRegistersANewEndpointAtTheOldAddress(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"same process", "new process"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.MaxReplacements = 1
			fleet, client := fleetOf(t, w.Spec), w.Client
			finishSaved(t, client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			w.createInAzure(w.Spec, w.ServiceID)
			if time.Sleep(time.Hour); name == "new process" {
				client = w.process()
			}
			fleet.LookNow()
			finishSaved(t, client, fleet)
			if m := fleet.Members()[0]; !m.Ready {
				t.Errorf("in a %s the member stays broken: %v", name, m.Err)
			}
		})
	}
}

// Two endpoint services have the same name. A leftover registration at the first is no evidence that
// an alias with this name refers to it.
func TestLeftoverRegistrationDoesNotClaimAnAlias(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		first := w.alias(w.connect(w.Spec).ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		working := w.connect(second)
		client := w.clientSeeing(first.Name, alias.Name)
		if err := client.Disconnect(t.Context(), w.Spec, nil); !w.works(working) {
			t.Errorf("Disconnect for one cluster deleted the working endpoint of another, and returns %v", err)
		}
	})
}

// The API key loses sight of a cluster after the client has read its endpoint service. The endpoint still
// works, so it must not be deleted, and the removal must not succeed while the registration remains.
func TestRemovalKeepsAWorkingEndpointOfAClusterThatBecomesInvisible(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Delete", "Disconnect"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			seen := ep.Snapshot()
			time.Sleep(time.Hour)
			if name == "Delete" {
				w.hideCluster()
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			} else {
				hidden := false
				err = w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
					if !hidden && readsEndpoint(r, w.Spec) {
						hidden = true
						w.hideCluster()
					}
					return w.Simulator.Do(r)
				}).Disconnect(t.Context(), w.Spec, nil)
			}
			wantNilOr(t, err, endpoint.ErrMismatch, endpoint.ErrNotFound)
			if time.Sleep(time.Hour); err == nil || !w.works(seen) {
				t.Errorf("the call returns %v, and this remains: %s", err, w.remains())
			}
		})
	}
}

// inAnotherOrganization returns a client whose API key cannot see the testbed's cluster.
func (w testbed) inAnotherOrganization() *endpoint.Client {
	other := newTestbed(w.t, simulator.Options{Seed: 2})
	return w.client(other.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if strings.HasSuffix(r.URL.Host, "tidbapi.com") {
			return other.Simulator.Do(r)
		}
		return w.Simulator.Do(r)
	})
}

// refuseOneDeletion lets Azure fail the next deletion without carrying it out.
func (w testbed) refuseOneDeletion() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
}

// Azure fails the first deletion of a removal, which then continues with the API key of another
// organization. That key cannot see the cluster, so the working endpoint is kept and the removal fails.
func TestResumedRemovalKeepsAWorkingEndpointOfAHiddenCluster(t *testing.T) {
	t.Parallel()
	bubble(t, "ReconcileDisconnect", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state := w.reconciled(w.Spec, "")
		seen := w.connect(w.Spec)
		w.refuseOneDeletion()
		result, err := w.process().ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
		check(t, err)
		client := w.inAnotherOrganization()
		for i := 0; i < 100 && err == nil && result.Action != endpoint.ActionNone; i++ {
			time.Sleep(result.After)
			result, err = client.ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
		}
		if !w.works(seen) || err == nil {
			t.Errorf("the finalizer leaves %s, and returns %v, %q", w.remains(), err, result.Message)
		}
	})
	bubble(t, "Fleet", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		seen := w.connect(w.Spec)
		w.refuseOneDeletion()
		fleet.Remove(w.Spec.ID())
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		finishSaved(t, w.inAnotherOrganization(), fleet)
		if !w.works(seen) || fleet.Len() == 0 {
			t.Errorf("the removal leaves %s, and the fleet has %d members", w.remains(), fleet.Len())
		}
	})
}

// An endpoint is accepted and rejected at once, and TiDB Cloud does not list it yet. A read-only API key
// cannot delete the registration, so Disconnect must not delete the private endpoint either.
func TestReadOnlyKeyKeepsARejectedEndpointWhileTheListLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID), w.Simulator.Do)
		w.connectByHand(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		err := reader.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("Disconnect returns", err)
		}
		if w.deletions() > 0 {
			t.Errorf("a read-only key deleted the private endpoint of a registration: %v", err)
		}
	})
}
