package audit_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The endpoint "next" appears after the audit's second read, so only the search for users of the leftover's IP
// address can find it.
func TestAuditSearchesForTheUserOfAnAddress(t *testing.T) {
	t.Parallel()
	const freed, other = "10.0.0.4", "10.0.0.9"
	read := simulator.Fault{Method: http.MethodGet, Path: "privateEndpoints/next", Times: -1}
	denied, notFound := read, read
	denied.Status, denied.Code = http.StatusForbidden, "AuthorizationFailed"
	notFound.Status, notFound.Code = http.StatusNotFound, "ResourceNotFound"
	notFoundOnce := notFound
	notFoundOnce.Times = 1
	projectDenied := simulator.Fault{Path: "clusters/-/**", Status: http.StatusForbidden, Times: -1}
	for name, test := range map[string]struct {
		otherSubscription bool
		address           string
		faults            []simulator.Fault
		remedy            string // "" if the leftover is safe to delete
	}{
		"listed, but not found":                  {false, "", []simulator.Fault{notFound}, "may still work"},
		"denied":                                 {false, "", []simulator.Fault{denied}, "may still work"},
		"another subscription":                   {true, freed, nil, "may still work"},
		"another subscription, not found once":   {true, freed, []simulator.Fault{notFoundOnce}, "may still work"},
		"another subscription, denied":           {true, freed, []simulator.Fault{denied}, "may still work"},
		"another subscription, another address":  {true, other, []simulator.Fault{denied}, ""},
		"another subscription, no project lists": {true, freed, []simulator.Fault{projectDenied}, "may still work"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hook := &beforeRead{suffix: "/projects"}
				c := withHook(t, simulator.EndpointStateGone, hook)
				subnet := c.Spec.SubnetID.String()
				if test.otherSubscription {
					subnet = c.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: c.Simulator.AddSubscription(simulator.AzureRoleOwner)})
				}
				for _, fault := range test.faults {
					fixture.Check(t, c.Simulator.InjectFault(fault))
				}
				hook.run = func() { // the first read lists the projects
					hook.run = func() {
						_, err := c.Simulator.AddEndpoint(simulator.Endpoint{Name: "next", SubnetID: subnet, PrivateIPAddress: test.address})
						fixture.Check(t, err)
					}
				}
				f := findingsOf(t, c)[0]
				if marked := len(f.SafeToDelete) > 0; marked != (test.remedy == "") || !strings.Contains(f.Remedy, test.remedy) {
					t.Errorf("got %v with the remedy %q, want %q", f.SafeToDelete, f.Remedy, test.remedy)
				}
			})
		})
	}
}

// denyProject denies the list of one project's endpoints.
type denyProject struct{ id string }

func (d *denyProject) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	if err == nil && d.id != "" && req.Raw().URL.Query().Get("projectId") == d.id {
		resp.StatusCode = http.StatusForbidden
	}
	return resp, err
}

// Only the list of the leftover's cluster shows the user of its address, although a later project can be listed.
func TestAuditListsTheClusterIfAnyProjectIsDenied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		hook, deny := &beforeRead{suffix: "/projects"}, &denyProject{}
		options := &endpointtest.Options{EndpointState: simulator.EndpointStateGone}
		options.ClientOptions.PerCallPolicies = []policy.Policy{hook, deny}
		c := fixture.ForTest(t, options)
		deny.id = c.Simulator.Snapshot().Clusters[0].ProjectID
		for last := ""; last < deny.id; { // projects are listed in the order of their IDs
			last = c.Simulator.AddProject("after " + last)
		}
		subnet := c.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: c.Simulator.AddSubscription(simulator.AzureRoleOwner)})
		hook.run = func() {
			hook.run = func() {
				_, err := c.Simulator.AddEndpoint(simulator.Endpoint{Name: "next", SubnetID: subnet})
				fixture.Check(t, err)
			}
		}
		if f := findingsOf(t, c)[0]; f.SafeToDelete != nil || !strings.Contains(f.HostNameUse, "the private endpoint next") {
			t.Errorf("got the marks %v and the use %q, want the registration to be spared", f.SafeToDelete, f.HostNameUse)
		}
	})
}

// The time runs out while the second subscription is listed.
func TestAuditReturnsItsFindingsAfterItsDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDisconnected})
		slow := c.Simulator.AddSubscription(simulator.AzureRoleOwner)
		fixture.Check(t, c.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindDelayReply, Path: "/subscriptions/" + slow + "/**", Delay: time.Hour, Times: -1}))
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.SubnetID.SubscriptionID, slow}, ClusterIDs: []string{c.Spec.NodeGroup.Cluster}}
		audit, err := c.Client.Audit(ctx, scope, nil)
		if !errors.Is(err, context.DeadlineExceeded) || audit == nil || len(audit.Findings) != 1 {
			t.Fatalf("got %+v and %v, want one finding and a timeout", audit, err)
		}
		if f := audit.Findings[0]; f.Kind != endpoint.FindingKindDead || f.SafeToDelete != nil || f.HostNameUse != "" {
			t.Errorf("got %+v, want a Dead finding that cannot be deleted", f)
		}
	})
}

// The second read of the later candidate takes so long that the first could have become Active unnoticed.
func TestAuditWithdrawsAnOldVerdict(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withHook(t, simulator.EndpointStateDiscovered, &beforeRead{"/privateEndpoints/zz", func() { time.Sleep(4 * time.Minute) }})
		_, err := c.AddEndpoint("zz", simulator.EndpointStateDiscovered)
		fixture.Check(t, err)
		if f := findingsOf(t, c)[0]; f.SafeToDelete != nil {
			t.Errorf("%s is safe to delete in %v", f.EndpointID, f.SafeToDelete)
		}
	})
}

func withHook(t *testing.T, state simulator.EndpointState, hook *beforeRead) *endpointtest.Clouds {
	options := &endpointtest.Options{EndpointState: state}
	options.ClientOptions.PerCallPolicies = []policy.Policy{hook}
	return fixture.ForTest(t, options)
}

func findingsOf(t *testing.T, c *endpointtest.Clouds) []endpoint.Finding {
	t.Helper()
	scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{c.Spec.NodeGroup.Cluster}}
	audit, err := c.Client.Audit(t.Context(), scope, nil)
	fixture.Check(t, err)
	return audit.Findings
}
