package truth

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestLikeliestRemedyComesFirst(t *testing.T) {
	t.Parallel()
	const (
		page  = "<html><title>Upstream down</title><h1>Upstream down</h1><hr>nginx</html>"
		retry = "try again later; if the error persists, check that the "
		busy  = "if another operation is in progress, wait and try again; then delete the endpoint again"
	)
	for name, test := range map[string]struct {
		call, situation string
		fault           simulator.Fault
		remedy          string
	}{
		"Azure's gateway":        {"Client.Get", "Active", simulator.Fault{Cloud: "azure", Status: 502, Body: page}, retry + "Azure"},
		"TiDB Cloud's gateway":   {"Client.Get", "Active", simulator.Fault{Cloud: "tidbcloud", Status: 502, Body: page}, retry + "TiDB Cloud"},
		"a proxy's denial":       {"Client.Get", "Active", simulator.Fault{Cloud: "tidbcloud", Status: 403, Body: page}, "check that the TiDB Cloud"},
		"a dropped connection":   {"Client.Get", "Active", simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindResetBefore}, "check your network connection to Azure"},
		"throttled reads":        {"Endpoint.Reject", "Discovered", simulator.Fault{Cloud: "tidbcloud", Status: 429}, "call again to continue waiting"},
		"a busy deletion":        {"Client.Disconnect", "Active", simulator.Fault{Cloud: "tidbcloud", Method: "DELETE", Status: 409}, busy},
		"a deletion with code 6": {"Client.Disconnect", "Active", simulator.Fault{Cloud: "tidbcloud", Method: "DELETE", Status: 409, Body: `{"code":6,"message":"Busy."}`}, busy},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := situations()[test.situation].start(t, true, azcore.ClientOptions{})
				test.fault.For = 30 * time.Minute
				fixture.Check(t, b.Simulator.InjectFault(test.fault))
				_, err := calls[test.call].run(b)
				var got *endpoint.Error
				if !errors.As(err, &got) || !strings.HasPrefix(got.Remedy, test.remedy) {
					t.Fatalf("got %v, want a remedy that begins with %q", err, test.remedy)
				}
				wantReadable(t, err.Error())

				time.Sleep(time.Hour)
				b.ctx = t.Context()
				fixture.Check(t, errOf(calls[test.call].run(b)))
			})
		})
	}
}

func TestNoRepairRestsOnAFailedRead(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		situation, failingPath string
		check                  endpoint.CheckName
		remedy                 string
	}{
		{"gone since", "", endpoint.CheckNameProvisioned, "check the endpoint again when TiDB Cloud can be read"},
		{"other node group", "privateLinkService", endpoint.CheckNameElsewhere, "check the cluster and the node group (set with Spec.NodeGroup)"},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := situations()[test.situation].start(t, true, azcore.ClientOptions{})
			fixture.Check(t, b.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Path: test.failingPath, Status: 503, Times: -1}))
			checks := must(b.client.Inspect(b.ctx, b.Spec, nil)).Checks
			if got := checks[slices.IndexFunc(checks, func(c endpoint.Check) bool { return c.Name == test.check })]; got.Remedy != test.remedy {
				t.Errorf("%s: got the remedy %q, want %q", test.situation, got.Remedy, test.remedy)
			}
		})
	}
}

func TestPeriodOfASkippedCheckEndsNoClause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := situations()["Active"].start(t, true, azcore.ClientOptions{})
		fixture.Check(t, b.Simulator.RejectConnection(b.id, "Not approved."))
		fixture.Check(t, errOf(b.TiDB.BeginDeleteCluster(b.ctx, b.cluster, nil)))
		if report := must(b.client.Inspect(b.ctx, b.Spec, nil)).String(); !strings.Contains(report, "Not approved; see ") {
			t.Errorf("want Azure's message without its period in:\n%s", report)
		}
	})
}

func TestTimeoutReportsTheLastFailureOnce(t *testing.T) {
	t.Parallel()
	for _, code := range []string{"InvalidResourceReference", "RetryableError"} {
		most := 0
		for timeout := 20 * time.Second; timeout <= 2*time.Minute; timeout += 7 * time.Second {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Method: "PUT", Later: true, Times: -1, Code: code}))
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				_, err := w.Client.Connect(ctx, w.Spec, nil)
				if !errors.Is(err, context.DeadlineExceeded) {
					t.Fatalf("%s: got %v after %v, want a timeout", code, err, timeout)
				}
				wantReadable(t, err.Error())
				most = max(most, strings.Count(err.Error(), code))
			})
		}
		if most != 1 {
			t.Errorf("the errors contain %s up to %d times, want once", code, most)
		}
	}
}

func TestPeriodOfACloudsMessageEndsNoClause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		for range 2 {
			fixture.Check(t, w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "No capacity."))
		}
		w.Spec.MaxReplacements = 1
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		report := must(w.Client.Inspect(t.Context(), w.Spec, nil))
		audit := must(w.Client.Audit(t.Context(), endpoint.AuditScope{
			SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID},
		}, nil))
		for _, result := range []any{err, report, report.Err(), audit} {
			if text := fmt.Sprint(result); !strings.Contains(text, "No capacity; ") || strings.Contains(text, ".;") {
				t.Errorf("want TiDB Cloud's message without its period in: %s", text)
			}
		}
	})
}
