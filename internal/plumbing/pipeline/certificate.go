package pipeline

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"os"

	"github.com/tidb-azure/tidbprivatelink/internal/common/pemfile"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

const envCertFile = "SSL_CERT_FILE"

// extraRoots returns the PEM text of the file in SSL_CERT_FILE, or "" if the variable is not set or the file cannot
// be read as text. With x509sslcertoverrideplatform=0, Go ignores the variable on macOS and Windows (see crypto/x509).
func extraRoots() (string, error) {
	file := os.Getenv(envCertFile)
	if file == "" {
		return "", nil
	}
	data, err := os.ReadFile(file)
	if err != nil { // docker run --env-file keeps the quotes around a value
		data, err = os.ReadFile(failure.Pasted(file))
	}
	if err == nil {
		data, err = pemfile.Normalize(data)
	}
	return string(data), err
}

// RemedyCertificate returns the remedy for an error that [IsCertificateError] recognizes. It starts with what is
// wrong with the file in SSL_CERT_FILE, if anything.
func RemedyCertificate() failure.Advice {
	const remedy = "if you use a proxy that intercepts TLS, or privatelinksim, set SSL_CERT_FILE to a readable PEM file that contains its CA certificate; " +
		"otherwise check the URL, this machine's clock and, in a container, that the ca-certificates package is installed"
	const format = "the file must be in " + pemfile.Format
	switch roots, err := extraRoots(); {
	case os.Getenv(envCertFile) == "":
		return remedy
	case errors.As(err, new(*fs.PathError)):
		return failure.Advicef("SSL_CERT_FILE cannot be read (%v); ", errors.Unwrap(err)) + remedy
	case err != nil:
		return failure.Advicef("SSL_CERT_FILE cannot be read (%v); ", err) + format + "; " + remedy
	case roots == "":
		return "the file in SSL_CERT_FILE is empty; " + remedy
	case !x509.NewCertPool().AppendCertsFromPEM([]byte(roots)):
		if reason := pemfile.ParseError([]byte(roots)); reason != nil {
			return failure.Advicef("Go rejects the certificate in SSL_CERT_FILE (%v); ", reason) + remedy
		}
		return "SSL_CERT_FILE has no readable certificate; " + format + "; " + remedy
	}
	return remedy
}

// IsCertificateError reports whether a request failed because the server's certificate could not be
// verified. The request was then not sent.
func IsCertificateError(err error) bool {
	var failed *tls.CertificateVerificationError
	return errors.As(err, &failed)
}
