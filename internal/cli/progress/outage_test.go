package progress

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/url"
	"testing"
)

func TestDescribeFailure(t *testing.T) {
	untrusted := &url.Error{Err: &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}}
	tunnel := &url.Error{Err: &net.OpError{Op: "proxyconnect", Err: io.EOF}}
	for err, want := range map[error]string{
		untrusted:           "presented a TLS certificate that could not be verified",
		tunnel:              "cannot be reached through the proxy",
		io.ErrUnexpectedEOF: "is not responding",
	} {
		if got := describeFailure(err); got != want {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
	}
}
