package inspect_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

type codes = map[endpoint.CheckName]endpoint.Code

func wantCodes(t *testing.T, report *endpoint.Report, want codes, sentinel error) {
	t.Helper()
	got, err := codes{}, report.Err()
	for _, check := range report.Checks {
		if check.Code != "" || check.Outcome == endpoint.OutcomeFailed {
			if got[check.Name] = check.Code; !errors.Is(err, check.Code) {
				t.Errorf("the error does not match %q", check.Code)
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("codes (-want +got):\n%s", diff)
	}
	if endpoint.CodeOf(err) != endpoint.CodeNotVerified || !errors.Is(err, endpoint.ErrNotVerified) {
		t.Errorf("got code %q, want NotVerified", endpoint.CodeOf(err))
	}
	for _, other := range []error{endpoint.ErrTemporary, endpoint.ErrAuthentication, endpoint.ErrPermission, endpoint.ErrMismatch} {
		if errors.Is(err, other) != errors.Is(sentinel, other) {
			t.Errorf("matches %q: %t", other, errors.Is(err, other))
		}
	}
}

func TestFailedRequestsKeepTheirCause(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		status   int
		code     endpoint.Code
		sentinel error
	}{
		{503, endpoint.CodeUnavailable, endpoint.ErrTemporary},
		{429, endpoint.CodeRateLimited, endpoint.ErrTemporary},
		{401, endpoint.CodeAuthenticationFailed, endpoint.ErrAuthentication},
		{403, endpoint.CodePermissionDenied, endpoint.ErrPermission},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{MaxRetries: -1})
			ep := w.Create(t)
			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: "azure", Status: test.status, Times: -1}))
			report, err := w.Client.Inspect(t.Context(), w.Spec, nil)
			fixture.Check(t, err)
			wantCodes(t, report, codes{endpoint.CheckNameProvisioned: test.code}, test.sentinel)

			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: "tidbcloud", Method: "POST", Status: test.status, Times: -1}))
			report, err = ep.Verify(t.Context(), nil)
			fixture.Check(t, err)
			wantCodes(t, report, codes{endpoint.CheckNameProvisioned: test.code, endpoint.CheckNameTiDBCloud: test.code}, test.sentinel)
		})
	}
}

func TestPastedAndWrongAddresses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.PrivateIPAddress = " 10.0.0.9\u00a0\r\n"
		report, err := w.Create(t).Verify(t.Context(), &endpoint.VerifyOptions{PrivateIPAddress: w.Spec.PrivateIPAddress})
		fixture.Check(t, err)
		fixture.Check(t, report.Err())

		report, err = w.Connect(t).Verify(t.Context(), &endpoint.VerifyOptions{PrivateIPAddress: "10.0.0.8"})
		fixture.Check(t, err)
		wantCodes(t, report, codes{endpoint.CheckNamePrivateIPAddress: endpoint.CodeMismatch}, endpoint.ErrMismatch)

		fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		w.WantDisconnected(t)
	})
}

func TestCodesOfAPausedClusterAndARejectedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		paused := false
		w := fixture.New(t, fixture.Options{Transport: fixture.ClusterState("PAUSED", &paused)})
		w.Create(t)
		paused = true
		report, err := w.Client.Inspect(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		wantCodes(t, report, codes{endpoint.CheckNameCluster: endpoint.CodeClusterPaused}, nil)
		if got := report.Checks[0].Remedy; got != "resume the cluster in the TiDB Cloud console, then try again" {
			t.Errorf("the remedy for a paused cluster is %q", got)
		}

		paused = false
		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
		report, err = w.Client.Inspect(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		wantCodes(t, report, codes{endpoint.CheckNameConnection: endpoint.CodeUnusable}, nil)
	})
}
