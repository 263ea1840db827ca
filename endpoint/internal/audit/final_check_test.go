package audit_test

import (
	"context"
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
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// beforeRead runs a function before the first request whose path has a suffix.
type beforeRead struct {
	suffix string
	run    func()
}

func (b *beforeRead) Do(req *policy.Request) (*http.Response, error) {
	if strings.HasSuffix(req.Raw().URL.Path, b.suffix) && b.run != nil {
		run := b.run
		b.run = nil
		run()
	}
	return req.Next()
}

// The endpoint tidb has passed its second read, and changes while the next candidate is read.
func TestAuditWithdrawsAnOutdatedVerdict(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(context.Context, *endpointtest.Clouds) error
		state  endpoint.State
		safe   bool
	}{
		"unchanged": {func(context.Context, *endpointtest.Clouds) error { return nil }, endpoint.StateDiscovered, true},
		"accepted": {func(ctx context.Context, c *endpointtest.Clouds) error {
			e, err := c.Client.Get(ctx, c.Spec, nil)
			if err != nil {
				return err
			}
			return e.Endpoint.Accept(ctx, nil)
		}, endpoint.StatePending, false},
		"accepted without an IP address": {func(ctx context.Context, c *endpointtest.Clouds) error {
			parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: c.Spec.ID().String()}
			_, err := c.TiDB.CreatePrivateEndpointConnection(ctx, c.Spec.NodeGroup.Cluster, c.Spec.NodeGroup.ID, parameters, nil)
			return err
		}, endpoint.StatePending, false},
		"re-created": {func(ctx context.Context, c *endpointtest.Clouds) error {
			if _, err := c.Azure.BeginDeletePrivateEndpoint(ctx, c.Spec.ID(), nil); err != nil {
				return err
			}
			time.Sleep(time.Minute)
			_, err := c.AddEndpoint("tidb", simulator.EndpointStateDiscovered)
			return err
		}, endpoint.StateDiscovered, false},
		"unreadable": {func(_ context.Context, c *endpointtest.Clouds) error {
			return c.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Path: "privateEndpoints/tidb", Status: 503, Times: -1})
		}, endpoint.StateDiscovered, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hook := &beforeRead{suffix: "/zeta"}
				options := &endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered}
				options.ClientOptions.PerCallPolicies = []policy.Policy{hook}
				c := fixture.ForTest(t, options)
				if _, err := c.AddEndpoint("zeta", simulator.EndpointStateDiscovered); err != nil {
					t.Fatal(err)
				}
				hook.run = func() {
					if err := test.change(t.Context(), c); err != nil {
						t.Error(err)
					}
				}
				scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{c.Spec.NodeGroup.Cluster}}
				audit, err := c.Client.Audit(t.Context(), scope, nil)
				if err != nil || len(audit.Findings) != 4 {
					t.Fatalf("got %v, %v; want Duplicate and NotRegistered for each endpoint", audit, err)
				}
				for _, f := range audit.Findings[:2] {
					safe := test.safe && f.Kind != endpoint.FindingKindDuplicate // no endpoint serves the subnet
					if f.State != test.state || (len(f.SafeToDelete) > 0) != safe {
						t.Errorf("%s: got %s and %q, want %s and safe=%t", f.Kind, f.State, f.SafeToDelete, test.state, safe)
					}
				}
			})
		})
	}
}
