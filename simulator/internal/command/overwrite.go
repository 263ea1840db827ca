package command

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/common/textfile"
)

// maxOwnFile is larger than any file that a server writes for -env or -ca.
const maxOwnFile = 1 << 20

// checkOverwrites returns an error if -env or -ca would erase anything that no server has written.
func (s *server) checkOverwrites() error {
	return cmp.Or(checkOverwrite("-env", s.config.env, s.isEnvironment), checkOverwrite("-ca", s.config.ca, s.isAuthority))
}

func checkOverwrite(flag, path string, isOwn func(text string) bool) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil // writing it erases nothing, and reports any problem
	}
	text, err := readStart(path)
	switch {
	case err != nil:
		return fmt.Errorf("%s: cannot check whether the file may be overwritten: %w; use another path", flag, err)
	case text == "" || isOwn(text):
		return nil
	}
	return fmt.Errorf("%s %s: the server would overwrite this file, which has content that no server has written; use another path, or delete the file", flag, path)
}

// readStart returns the text of a file up to maxOwnFile, without surrounding white space.
func readStart(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(io.LimitReader(file, maxOwnFile))
	if text, err := textfile.Decode(data); err == nil { // any other data is not a server's
		data = text
	}
	return strings.TrimSpace(string(data)), err
}

// isEnvironment reports whether a text has only the variables of a server, starting with its first one.
func (s *server) isEnvironment(text string) bool {
	variables := s.variables()
	for line := range strings.Lines(text) {
		exports := func(v [2]string) bool { return strings.HasPrefix(line, "export "+v[0]+"='") }
		if !slices.ContainsFunc(variables, exports) && strings.TrimSpace(line) != strings.TrimSpace(readyLine) {
			return false
		}
	}
	return strings.HasPrefix(text, "export "+variables[0][0]+"=")
}

// isAuthority reports whether a text is the CA certificate of a simulator, and nothing else.
func (s *server) isAuthority(text string) bool {
	subject := certificateSubject([]byte(text))
	return subject != "" && subject == certificateSubject(s.world.authority.PEM())
}

// certificateSubject returns the subject of a text that is exactly one certificate, and otherwise "".
func certificateSubject(text []byte) string {
	block, _ := pem.Decode(text)
	if block == nil || !slices.Equal(strings.Fields(string(text)), strings.Fields(string(pem.EncodeToMemory(block)))) {
		return ""
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	return certificate.Subject.String()
}
