package audit_test

import (
	"net/http"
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

// The successor has the same interface name, so only its subnet shows that the audit has read it just once.
func TestAuditDoesNotMarkASuccessorInAnotherSubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		e := &estate{Site: &fixture.Site{Clouds: fixture.New(t, fixture.Options{})}}
		e.Spec.CustomNetworkInterfaceName = "tidb-nic"
		e.Create(t)
		var audit *endpoint.Audit
		done := make(chan error, 1)
		go func() {
			var err error
			audit, err = e.Client.Audit(t.Context(), e.scope(), &endpoint.AuditOptions{Interval: 5 * time.Minute})
			done <- err
		}()
		synctest.Wait()
		e.DeleteInAzure(t, true)
		e.named(t, "tidb")
		e.Create(t)
		fixture.Check(t, <-done)
		if got, want := briefs(audit), []string{"tidb NotRegistered: "}; !slices.Equal(got, want) {
			t.Errorf("got the findings %q, want %q", got, want)
		}
	})
}

// A dead endpoint is registered with a cluster outside the scope. A mark only in Azure would leave its registration.
func TestAuditDoesNotOverlookARegistrationElsewhere(t *testing.T) {
	t.Parallel()
	for name, transport := range map[string]func(*simulator.Simulator, simulator.ClusterIDs) policy.Transporter{
		"the service has no resource ID": func(sim *simulator.Simulator, other simulator.ClusterIDs) policy.Transporter {
			return fixture.Rewrite(fixture.TiDBHost, other.ServiceID, "")(sim)
		},
		"the first list is empty and the second fails": func(sim *simulator.Simulator, _ simulator.ClusterIDs) policy.Transporter {
			start := time.Now()
			listsProject := func(r *http.Request) bool { return strings.Contains(r.URL.Path, "/clusters/-/") }
			return fixture.TransportFunc(sim.Do).Divert(listsProject, func(r *http.Request) (*http.Response, error) {
				if time.Since(start) < time.Minute {
					return fixture.Respond(http.StatusOK, `{"privateEndpointConnections":[]}`)(r)
				}
				return fixture.Respond(http.StatusServiceUnavailable, `{}`)(r)
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &estate{Site: &fixture.Site{Clouds: fixture.New(t, fixture.Options{})}}
				other := e.Sim.AddCluster(simulator.Cluster{})
				e.Spec.NodeGroup.Cluster = other.ClusterID
				e.Connect(t)
				fixture.Check(t, e.Sim.RejectConnection(e.Spec.EndpointID.String(), "unknown caller"))
				e.UseTransport(t, transport(e.Sim, other), e.Sim.Account().APIKey, policy.RetryOptions{})
				audit, err := e.Client.Audit(t.Context(), e.scope(), nil)
				fixture.Check(t, err)
				if got, want := briefs(audit), []string{"tidb Dead: "}; !slices.Equal(got, want) {
					t.Errorf("got the findings %q, want %q", got, want)
				}
			})
		})
	}
}
