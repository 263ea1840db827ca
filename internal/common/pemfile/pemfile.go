// Package pemfile reads files of CA certificates.
package pemfile

import (
	"bytes"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Format describes the files that this package can read, for a remedy.
const Format = "PEM format, which Windows calls Base-64 encoded X.509, as UTF-8 with a line break after each certificate"

const wideBegin = "-\x00B\x00E\x00G\x00I\x00N" // in UTF-16 of either byte order

// joined matches a block that directly follows the end of another block, or a byte order mark.
var joined = regexp.MustCompile(`(-----END [^-\n]+-----|\x{feff})-----BEGIN `)

// Normalize returns data as text that encoding/pem can read. It returns an error for a bundle of which that
// package would silently skip a certificate.
func Normalize(data []byte) ([]byte, error) {
	// The text between blocks is not validated, because openssl and keytool write it in a code page.
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	switch {
	case bytes.Contains(text, []byte(wideBegin)):
		return nil, errors.New("a certificate is in UTF-16, but the file does not start with a byte order mark")
	case joined.Match(text):
		return nil, errors.New("a certificate does not start on a new line, or follows a joined file's byte order mark")
	}
	return bytes.TrimSpace(text), err
}

// ParseError returns Go's reason for rejecting a certificate in normalized text, or nil if it rejects none.
// [x509.CertPool.AppendCertsFromPEM] silently skips such a certificate, although other programs may accept it.
func ParseError(text []byte) error {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if !isCertificate(block) {
			continue
		}
		switch _, err := x509.ParseCertificate(block.Bytes); {
		case err == nil:
		case strings.Contains(err.Error(), "negative serial number"): // the error has no type
			return fmt.Errorf("%w, which GODEBUG=x509negativeserial=1 allows", err)
		default:
			return err
		}
	}
	return nil
}

// isCertificate reports whether block has the label and the three parts of a certificate. The label is not enough,
// because Windows's certutil -encode gives it to any file, such as a PKCS #7 chain.
func isCertificate(block *pem.Block) bool {
	if block.Type != "CERTIFICATE" {
		return false
	}
	var parts struct {
		Contents, Algorithm asn1.RawValue
		Signature           asn1.BitString
	}
	_, err := asn1.Unmarshal(block.Bytes, &parts)
	return err == nil
}
