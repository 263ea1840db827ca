package pipeline_test

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

func TestSharedRoundTripper(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ca.pem")
	t.Setenv("SSL_CERT_FILE", file)
	first := pipeline.SharedRoundTripper()
	if pipeline.SharedRoundTripper() != first || pipeline.DefaultRoundTripper() == first {
		t.Error("only SharedRoundTripper must return the shared transport")
	}
	if got := first.(*http.Transport).TLSClientConfig.Renegotiation; got != tls.RenegotiateFreelyAsClient {
		t.Errorf("Renegotiation is %d, want RenegotiateFreelyAsClient", got)
	}
	// privatelinksim writes a new CA to the same path each time it starts.
	if err := os.WriteFile(file, []byte("another CA"), 0o600); err != nil {
		t.Fatal(err)
	}
	if pipeline.SharedRoundTripper() == first {
		t.Error("the transport was not rebuilt after the CA file changed")
	}
}

// docker run --env-file keeps the quotes around a value.
func TestQuotedCertificateFileIsRead(t *testing.T) {
	certificate, text := newCertificate()
	file := certificateFile(t, text)
	for _, quote := range []string{`"`, `'`} {
		t.Setenv("SSL_CERT_FILE", quote+file+quote)
		roots := pipeline.DefaultRoundTripper().(*http.Transport).TLSClientConfig.RootCAs
		if _, err := certificate.Verify(x509.VerifyOptions{Roots: roots}); err != nil {
			t.Errorf("with the quote %s: %v", quote, err)
		}
	}
}
