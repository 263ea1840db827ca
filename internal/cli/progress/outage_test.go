package progress

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/url"
	"testing"
)

func TestDescribeFailure(t *testing.T) {
	untrusted := &url.Error{Err: &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}}
	for err, want := range map[error]string{
		untrusted:           "presented a TLS certificate that could not be verified",
		io.ErrUnexpectedEOF: "is not responding",
	} {
		if got := describeFailure(err); got != want {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
	}
}
