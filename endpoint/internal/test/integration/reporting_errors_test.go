package integration

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func wantMatches(t *testing.T, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Errorf("%v does not match %q", err, target)
		}
	}
}

var (
	working = subject{fixture: simulator.EndpointStateActive, state: endpoint.StateActive}
	paused  = condition{code: endpoint.CodeClusterPaused}
)

// Callers may test for the sentinel of the general code.
func TestSpecificCodesKeepGeneralSentinels(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ep := newScene(t, subject{fixture: simulator.EndpointStateDiscovered, state: endpoint.StateDiscovered}, paused).earlier
		report, err := ep.Verify(t.Context(), nil)
		check(t, err)
		for _, err := range []error{report.Err(), ep.Accept(t.Context(), nil)} {
			wantMatches(t, err, endpoint.CodeClusterPaused, endpoint.ErrInvalidState, endpoint.ErrInvalidArgument)
		}
		for _, s := range subjects {
			if _, err := newScene(t, s, condition{}).earlier.ConnectionString(endpoint.FormatGoDriver, nil); s.code != "" {
				wantMatches(t, err, s.code, endpoint.ErrInvalidState)
			}
		}
	})
}

func TestDeadlineKeepsCause(t *testing.T) {
	t.Parallel()
	for _, cloud := range []string{"azure", "tidbcloud"} {
		synctest.Test(t, func(t *testing.T) {
			s := newScene(t, working, condition{cloud: cloud, status: 503})
			ctx, cancel := context.WithTimeout(t.Context(), hurried)
			defer cancel()
			_, err := s.Client.List(ctx, nil)
			wantMatches(t, err, endpoint.ErrTemporary, endpoint.ErrInterrupted, context.DeadlineExceeded)
			if text := err.Error(); !strings.HasPrefix(text, cloud) || !strings.Contains(text, "503") {
				t.Errorf("%q does not name the cloud and the status", text)
			}
		})
	}
}

func TestDeadlineKeepsOwnRateLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t, working, condition{})
		ctx, cancel := context.WithTimeout(t.Context(), hurried)
		defer cancel()
		var err error
		for i := 0; i < 100 && err == nil; i++ {
			_, err = s.Client.List(ctx, nil)
		}
		wantMatches(t, err, endpoint.CodeRateLimited, endpoint.ErrInterrupted)
		ctx, cancel = context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		_, err = s.Client.Get(ctx, s.Spec, nil)
		wantMatches(t, err, endpoint.CodeRateLimited, endpoint.ErrInterrupted)
	})
}

func TestDeadlineKeepsCertificateError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		untrusted := &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}
		clouds := fixture.New(t, fixture.Options{})
		proxy := fixture.TransportFunc(func(*http.Request) (*http.Response, error) { return nil, untrusted })
		clouds.UseTransport(t, proxy, clouds.Sim.Account().APIKey, policy.RetryOptions{})
		ctx, cancel := context.WithTimeout(t.Context(), hurried)
		defer cancel()
		_, err := clouds.Client.List(ctx, nil)
		wantMatches(t, err, untrusted, endpoint.ErrInterrupted)
		if !strings.Contains(err.Error(), "SSL_CERT_FILE") {
			t.Errorf("%q does not have the remedy for a certificate", err)
		}
	})
}

func TestRefreshNoticesPausedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t, working, condition{})
		service, err := s.Client.Service(t.Context(), s.Spec.NodeGroup, nil)
		check(t, err)
		check(t, paused.begin(t.Context(), s.Clouds))
		time.Sleep(time.Hour)
		check(t, s.earlier.Refresh(t.Context(), nil))
		if got := s.earlier.String(); got != "tidb (Paused)" {
			t.Errorf("got %s, want tidb (Paused)", got)
		}
		check(t, service.Refresh(t.Context(), nil))
		if got := service.Snapshot().ClusterState; got != "PAUSED" {
			t.Errorf("got cluster state %s, want PAUSED", got)
		}
	})
}

func TestRefreshNoticesResumedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t, working, paused)
		listed, err := s.Client.Get(t.Context(), s.Spec, nil)
		check(t, err)
		_, err = s.TiDB.BeginResumeCluster(t.Context(), s.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		check(t, listed.Endpoint.Refresh(t.Context(), nil))
		if got := listed.Endpoint.String(); got != "tidb (Active)" {
			t.Errorf("got %s, want tidb (Active)", got)
		}
	})
}
