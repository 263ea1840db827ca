package endpoint_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestParseSpecListsItsProblems(t *testing.T) {
	t.Parallel()
	_, err := endpoint.ParseSpec("", "", "tidb")
	for _, want := range []string{"2 problems: (1) check cluster ID: the ID is empty;", "; (2) check subnet: the ID is empty; use an ID of the form /subscriptions/"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestErrorDoesNotRepeatPathOrCode(t *testing.T) {
	t.Parallel()
	for _, format := range []simulator.ErrorFormat{simulator.ErrorFormatDetails, simulator.ErrorFormatMessage} {
		clouds := fixture.ForTest(t, nil)
		if err := clouds.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{ErrorFormat: format}); err != nil {
			t.Fatal(err)
		}
		for _, group := range []endpoint.NodeGroupID{{Cluster: "1"}, {Cluster: clouds.Spec.NodeGroup.Cluster, ID: "1"}} {
			_, err := clouds.Client.Service(t.Context(), group, nil)
			if err == nil || strings.Count(err.Error(), "clusters/") != 1 || strings.Count(err.Error(), "49900004") != 1 {
				t.Errorf("%s: got %v, want the path and the code once each", format, err)
			}
		}
	}
}

func TestUnregisteredProvider(t *testing.T) {
	t.Parallel()
	unregistered := simulator.Fault{Kind: simulator.FaultKindRefuse, Method: http.MethodPut, Status: http.StatusConflict, Code: "MissingSubscriptionRegistration", Times: -1}
	denied := simulator.Fault{Kind: simulator.FaultKindRefuse, Path: "register", Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}
	twice := unregistered
	twice.Times = 2
	for name, test := range map[string]struct {
		faults []simulator.Fault
		want   endpoint.Code
	}{
		"registration helps":         {[]simulator.Fault{twice}, ""},
		"registration has no effect": {[]simulator.Fault{unregistered}, endpoint.CodeProviderNotRegistered},
		"registration is denied":     {[]simulator.Fault{unregistered, denied}, endpoint.CodeProviderNotRegistered},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := fixture.ForTest(t, nil)
				for _, fault := range test.faults {
					if err := clouds.Simulator.InjectFault(fault); err != nil {
						t.Fatal(err)
					}
				}
				_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
				if endpoint.CodeOf(err) != test.want || err != nil && !strings.Contains(err.Error(), "az provider register") {
					t.Errorf("got %v with code %q, want code %q", err, endpoint.CodeOf(err), test.want)
				}
			})
		})
	}
}

func TestRetryingHelpsAfterATransientOperationFailure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		if err := clouds.Simulator.FailNextOperation(clouds.Spec.ID().String(), "internal error"); err != nil {
			t.Fatal(err)
		}
		_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		var failed *endpoint.Error
		if !errors.Is(err, endpoint.ErrTemporary) || !errors.As(err, &failed) || !strings.HasPrefix(failed.Remedy, "try again") {
			t.Fatalf("got %v, want a transient error that advises a retry", err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Error(err)
		}
	})
}

type untrustedServer struct{}

func (untrustedServer) Do(*http.Request) (*http.Response, error) {
	return nil, &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}
}

func TestUntrustedCertificateHasARemedy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		options := &endpoint.ClientOptions{Transport: untrustedServer{}}
		client, err := endpoint.NewClientWithCredentials(clouds.AzureCredential, clouds.TiDBCredential, options)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Connect(t.Context(), clouds.Spec, nil); err == nil || strings.Count(err.Error(), "set SSL_CERT_FILE") != 2 {
			t.Errorf("got %v, want the remedy for both clouds", err)
		}
	})
}

func TestDisconnectHasNoErrorSpanForAnyNotFoundStatus(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusNotFound, http.StatusInternalServerError, http.StatusForbidden} {
		synctest.Test(t, func(t *testing.T) {
			provider := tracing.NewProvider(func(string, string) tracing.Tracer {
				return tracing.NewTracer(func(ctx context.Context, name string, _ *tracing.SpanOptions) (context.Context, tracing.Span) {
					return ctx, tracing.NewSpan(tracing.SpanImpl{SetStatus: func(got tracing.SpanStatus, description string) {
						if got == tracing.SpanStatusError {
							t.Errorf("with status %d, span %s has an error: %s", status, name, description)
						}
					}})
				}, nil)
			}, nil)
			clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive, ClientOptions: azcore.ClientOptions{TracingProvider: provider}})
			if err := clouds.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: status}); err != nil {
				t.Fatal(err)
			}
			if err := clouds.Client.Disconnect(t.Context(), clouds.Spec, nil); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAuditSummaryUsesTheSingular(t *testing.T) {
	t.Parallel()
	const want = "1 private endpoint connects to TiDB Cloud, 1 finding\n"
	if got := (endpoint.Audit{Endpoints: 1, Findings: make([]endpoint.Finding, 1)}).String(); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want the prefix %q", got, want)
	}
}
