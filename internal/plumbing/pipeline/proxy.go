package pipeline

import (
	"net/url"
	"os"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// RemedyNetwork returns the remedy for a network failure. If the proxy's URL is invalid, it reports that before the
// usual advice, because Go silently dials another host or bypasses the proxy. It never contains the URL, which can
// have a password.
func RemedyNetwork(usual failure.Advice) failure.Advice {
	name := "HTTPS_PROXY"
	if os.Getenv(name) == "" {
		name = "https_proxy" // Go reads it only if HTTPS_PROXY is empty (documented in net/http)
	}
	if isProxyURL(os.Getenv(name)) {
		return usual
	}
	return failure.Advice(name) + " is not a valid URL; remove any quotes and white space, and percent-encode the user name and password, " +
		"such as %5C for a backslash. Otherwise, " + usual
}

// isProxyURL reports whether Go reads the value of a proxy variable as it was meant. The scheme is optional.
func isProxyURL(value string) bool {
	if !strings.Contains(value, "://") {
		value = "http://" + value
	}
	proxy, err := url.Parse(value)
	// A password with a slash, a question mark or a number sign ends the host early, which leaves the @ behind it.
	return err == nil && !strings.Contains(proxy.Path+proxy.RawQuery+proxy.Fragment, "@")
}
