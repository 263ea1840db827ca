// Package spelling removes harmless differences from the values that the clouds return. Call it once, where a
// value is read, so that later code can compare the value as text.
package spelling

import (
	"net/netip"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// PlainID returns an Azure resource ID without stray slashes, and any other text unchanged. Azure can keep a
// target as the endpoint's creator spelled it, for example with a trailing slash (reported for a key vault).
func PlainID(text string) string {
	first, _, _ := strings.Cut(strings.TrimLeft(text, "/"), "/")
	if !strings.EqualFold(first, "subscriptions") {
		return text
	}
	return "/" + strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '/' }), "/")
}

// PlainAddress returns an IPv4 address without surrounding spaces, quotes, "/32" or "::ffff:", and any other text
// unchanged. Users paste the registered address into the TiDB Cloud console, which may store it as it is (assumed).
func PlainAddress(text string) string {
	plain := strings.TrimSuffix(failure.Pasted(text), "/32")
	if ip, _ := netip.ParseAddr(plain); ip.Unmap().Is4() {
		return ip.Unmap().String()
	}
	return text
}

// IsIPv4 reports whether text is a plain IPv4 address. Two such texts are equal only if the addresses are equal.
func IsIPv4(text string) bool {
	ip, _ := netip.ParseAddr(text)
	return ip.Is4()
}
