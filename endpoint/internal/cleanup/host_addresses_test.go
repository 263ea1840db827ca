package cleanup_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const readInterfaces = "Microsoft.Network/networkInterfaces/read"

// useRoleWithout gives the client every Azure permission except the listed ones.
func useRoleWithout(t *testing.T, w *fixture.Clouds, actions ...string) {
	t.Helper()
	fixture.Check(t, w.Sim.DefineAzureRole("custom", []string{"*"}, actions))
	fixture.Check(t, w.Sim.AssignRole(w.Spec.SubnetID.SubscriptionID, "custom"))
}

// A Failed endpoint can still work. Only its network interface shows whether it has the host name's IP address.
func TestDeniedAddressOfAFailedEndpointKeepsTheRegistration(t *testing.T) {
	for name, reusesAddress := range map[string]bool{"the host name works": true, "the host name is unused": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				if !reusesAddress {
					w.Spec.PrivateIPAddress = "10.0.0.50"
				}
				orphaned(t, w)
				saved := orphanOf(t, w)

				next := w.Spec.EndpointID
				next.Name = "next"
				add(t, w, simulator.Endpoint{Name: next.Name, ClusterID: w.Sim.AddCluster(simulator.Cluster{}).ClusterID, State: simulator.EndpointStateWrongAddress})
				fixture.Check(t, w.Sim.FailNextOperation(next.String(), "InternalServerError"))
				deletion, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), next, nil)
				fixture.Check(t, err)
				if _, err := deletion.PollUntilDone(t.Context(), nil); !errors.Is(err, endpoint.ErrFailed) {
					t.Fatalf("got %v, want a failed deletion", err)
				}

				useRoleWithout(t, w, readInterfaces)
				const reason = "next, whose IP address could not be read without the Azure permission " + readInterfaces
				if f := orphanOf(t, w)[0]; len(f.SafeToDelete) > 0 || !strings.HasPrefix(f.Remedy, "grant") || !strings.Contains(f.Remedy, reason) {
					t.Errorf("the audit marks %v with the remedy %q, want no mark and the permission to grant", f.SafeToDelete, f.Remedy)
				}
				mustSkip(t, w, saved, reason)

				useRoleWithout(t, w)
				if reusesAddress {
					mustSkip(t, w, saved, "points to the IP address of the private endpoint next")
				} else if got := mustDelete(t, w, orphanOf(t, w))[0].Deleted; got != (endpoint.Deleted{Registration: true}) {
					t.Errorf("deleted %+v, want only the registration", got)
				}
			})
		})
	}
}

// With slow responses, endpoints lose their IP addresses while the last check reads them.
func TestCleanupIsNotBlockedByItsOwnDeletions(t *testing.T) {
	for name, slow := range map[string]simulator.Fault{
		"every response, 2s": {Delay: 2 * time.Second},
		"every response, 3s": {Delay: 3 * time.Second},
		"lists, 5s":          {Path: "privateEndpoints", Delay: 5 * time.Second},
		"lists, 30s":         {Path: "privateEndpoints", Delay: 30 * time.Second},
	} {
		for _, failed := range []int{1, 20} {
			run(t, fmt.Sprintf("%s, %d failed", name, failed), steps(), func(t *testing.T, w *fixture.Clouds) {
				for i := range failed {
					add(t, w, simulator.Endpoint{Name: fmt.Sprint("failed-", i), State: simulator.EndpointStateFailed})
				}
				add(t, w, simulator.Endpoint{Name: "gone", State: simulator.EndpointStateGone})
				findings := slices.DeleteFunc(audit(t, w), func(f endpoint.Finding) bool { return f.Kind == endpoint.FindingKindDuplicate })
				slow.Kind, slow.Times = simulator.FaultKindDelayReply, -1
				fixture.Check(t, w.Sim.InjectFault(slow))
				mustDelete(t, w, findings)
				w.WantConnected(t)
			})
		}
	}
}

// An endpoint without an IP address is excused only if the cleanup deletes it. A skipped endpoint remains, and
// may have the host name's IP address.
func TestSkippedEndpointWithoutAnAddressKeepsTheRegistration(t *testing.T) {
	run(t, "alias", orphaned, func(t *testing.T, w *fixture.Clouds) {
		orphan := orphanOf(t, w)[0]
		w.Spec.EndpointID.Name = "next"
		w.CreateByAlias(t) // it takes the freed address
		time.Sleep(time.Hour)
		all := audit(t, w)
		next := all[slices.IndexFunc(all, func(f endpoint.Finding) bool { return f.Kind == endpoint.FindingKindNotRegistered })]
		next.Connection = endpoint.Connection{} // without it, nothing shows that the alias is TiDB Cloud's

		w.UseTransport(t, fixture.Rewrite(fixture.AzureHost, `"`+freedAddress+`"`, `""`)(w.Sim), w.Sim.Account().APIKey, policy.RetryOptions{})
		mustSkip(t, w, []endpoint.Finding{orphan, next}, "may point to the private endpoint next, whose IP address could not be read")
	})
}
