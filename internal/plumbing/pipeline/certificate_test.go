package pipeline_test

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

const usualCertificateRemedy = "if you use a proxy that intercepts TLS"

func newCertificate() (certificate *x509.Certificate, text string) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	return server.Certificate(), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
}

func certificateFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "ca")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestCertificateFileIsReadAsWindowsSavesIt(t *testing.T) {
	certificate, text := newCertificate()
	wide := strings.Join(strings.Split(strings.ReplaceAll(text, "\n", "\r\n"), ""), "\x00")
	marked, littleEndian, bigEndian := "\ufeff"+text, "\xff\xfe"+wide+"\x00", "\xfe\xff\x00"+wide
	for name, content := range map[string]string{
		"byte order mark": marked,
		"UTF-16LE":        littleEndian,
		"UTF-16BE":        bigEndian,
		"banner":          "# ----------BEGIN our CAs----------\n" + text,
		"Latin-1 comment": "friendlyName: M\xfcller\n" + text,
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("SSL_CERT_FILE", certificateFile(t, content))
			roots := pipeline.DefaultRoundTripper().(*http.Transport).TLSClientConfig.RootCAs
			if _, err := certificate.Verify(x509.VerifyOptions{Roots: roots}); err != nil {
				t.Error(err)
			}
			if remedy := pipeline.RemedyCertificate().String(); !strings.HasPrefix(remedy, usualCertificateRemedy) {
				t.Errorf("the remedy blames the file: %s", remedy)
			}
		})
	}
}

func TestRemedyStartsWithTheFaultOfTheCertificateFile(t *testing.T) {
	certificate, text := newCertificate()
	inPEM := func(label string, data []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: data}))
	}
	key := inPEM("PRIVATE KEY", []byte("key"))
	negative := bytes.Clone(certificate.Raw)
	const serialNumber = 15 // the offset of its first byte
	negative[serialNumber] = 0x80
	const noCertificate = "SSL_CERT_FILE has no readable certificate; the file must be in PEM format, which Windows calls Base-64 encoded X.509, as UTF-8 with a line break after each certificate; "
	for name, test := range map[string]struct{ file, want string }{
		"not set":   {"", usualCertificateRemedy},
		"missing":   {filepath.Join(t.TempDir(), "missing"), "SSL_CERT_FILE cannot be read ("},
		"directory": {t.TempDir(), "SSL_CERT_FILE cannot be read ("},
		"empty":     {certificateFile(t, "\ufeff\r\n"), "the file in SSL_CERT_FILE is empty; "},
		"DER":       {certificateFile(t, string(certificate.Raw)), noCertificate},
		"key":       {certificateFile(t, key), noCertificate},
		"joined":    {certificateFile(t, text+strings.TrimSpace(text)+text), "SSL_CERT_FILE cannot be read (a certificate does not start on a new line"},
		"marked":    {certificateFile(t, text+"\ufeff"+text), "SSL_CERT_FILE cannot be read (a certificate does not start on a new line, or follows a joined file's byte order mark)"},
		"appended":  {certificateFile(t, text+"\xff\xfe"+strings.Join(strings.Split(text, ""), "\x00")+"\x00"), "SSL_CERT_FILE cannot be read (a certificate is in UTF-16"},
		"rejected":  {certificateFile(t, key+inPEM("CERTIFICATE", negative)), "Go rejects the certificate in SSL_CERT_FILE (x509: negative serial number, which GODEBUG=x509negativeserial=1 allows); "},
		"wrapped":   {certificateFile(t, inPEM("CERTIFICATE", []byte(text))), noCertificate},
	} {
		t.Setenv("SSL_CERT_FILE", test.file)
		if remedy := pipeline.RemedyCertificate().String(); !strings.HasPrefix(remedy, test.want) || !strings.Contains(remedy, usualCertificateRemedy) {
			t.Errorf("%s: got %q, want the usual remedy after %q", name, remedy, test.want)
		}
	}
}
