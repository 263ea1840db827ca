package endpoint_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var errUnverified = &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}

// failingCredential cannot reach Microsoft Entra ID.
type failingCredential struct{ err error }

func (c failingCredential) GetToken(context.Context, policy.TokenRequestOptions) (azcore.AccessToken, error) {
	return azcore.AccessToken{}, c.err
}

// listWithUnreachable lists the endpoints with a client whose requests to one service fail with cause.
func listWithUnreachable(t *testing.T, service string, cause error) error {
	t.Helper()
	clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	cause = &net.OpError{Op: "dial", Net: "tcp", Err: cause}
	credential := azcore.TokenCredential(clouds.AzureCredential)
	if service == "sign-in" {
		credential = failingCredential{cause}
	}
	clouds.EndpointOptions.Transport = fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if strings.Contains(r.URL.Path, service) {
			return nil, cause
		}
		return clouds.Simulator.Do(r)
	})
	client, err := endpoint.NewClientWithCredentials(credential, clouds.TiDBCredential, &clouds.EndpointOptions)
	noError(t, err)
	_, err = client.List(t.Context(), &endpoint.ListOptions{ClusterIDs: []string{clouds.Spec.NodeGroup.Cluster}})
	return err
}

func TestEveryServiceReportsAnUnusableVariable(t *testing.T) {
	t.Setenv("SSL_CERT_FILE", filepath.Join(t.TempDir(), "missing.pem"))
	t.Setenv("HTTPS_PROXY", `http://CORP\user:hunter@proxy.invalid:8080`)
	for _, service := range []string{"/v1beta1/", "/subscriptions/", "sign-in"} {
		for want, cause := range map[string]error{"SSL_CERT_FILE cannot be read": errUnverified, "HTTPS_PROXY is not a valid URL": errors.New("no such host")} {
			synctest.Test(t, func(t *testing.T) {
				err := listWithUnreachable(t, service, cause)
				var typed *endpoint.Error
				if !errors.As(err, &typed) || !strings.HasPrefix(typed.Remedy, want) || !errors.Is(err, endpoint.ErrTemporary) || strings.Contains(err.Error(), "hunter") {
					t.Errorf("%s: got %v, want a transient error whose remedy starts with %q", service, err, want)
				}
			})
		}
	}
}
