package cli

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An optional read uses up the time, so the request that reports the timeout is never sent.
func TestTimeoutNamesAnEarlierCertificateError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, simulator.Options{})
		s.front = func(req *http.Request) (*http.Response, error) {
			if err := req.Context().Err(); err != nil {
				return nil, err
			}
			return nil, &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}
		}
		const want = "timed out; the TLS certificate of dedicated.tidbapi.com could not be verified\n"
		if got := s.play("> audit --timeout 3s\n"); !strings.Contains(got, want) {
			t.Errorf("want %q, got\n%s", want, got)
		}
	})
}
