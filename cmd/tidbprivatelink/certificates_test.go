package main

import (
	"runtime/debug"
	"slices"
	"testing"
)

// Without the setting, a proxy's CA in SSL_CERT_FILE would end the trust in public CAs on macOS and Windows.
func TestCertificateFileDoesNotReplaceTheSystemCAs(t *testing.T) {
	info, _ := debug.ReadBuildInfo()
	if want := (debug.BuildSetting{Key: "DefaultGODEBUG", Value: "x509sslcertoverrideplatform=0"}); !slices.Contains(info.Settings, want) {
		t.Errorf("the build settings %v lack %v", info.Settings, want)
	}
}
