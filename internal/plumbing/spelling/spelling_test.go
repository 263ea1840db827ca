package spelling

import (
	"strings"
	"testing"
)

const id = "/subscriptions/s/resourceGroups/g/providers/Microsoft.Network/privateLinkServices/one"

func TestPlainID(t *testing.T) {
	t.Parallel()
	for _, text := range []string{id, id + "/", id[1:], "/" + id, strings.ReplaceAll(id, "/", "//")} {
		if got := PlainID(text); got != id {
			t.Errorf("PlainID(%q) = %q, want %q", text, got, id)
		}
	}
	if got, want := PlainID(strings.ToUpper(id)+"/"), strings.ToUpper(id); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, text := range []string{"", "/", "one/", "https://management.azure.com" + id, strings.ToUpper(id), id + "/../two"} {
		if got := PlainID(text); got != text {
			t.Errorf("PlainID(%q) = %q, want no change", text, got)
		}
	}
}

func TestPlainAddress(t *testing.T) {
	t.Parallel()
	const address = "10.0.0.4"
	for _, text := range []string{address, " 10.0.0.4\n", `"10.0.0.4"`, "10.0.0.4/32", "::ffff:10.0.0.4", "::FFFF:10.0.0.4", "'10.0.0.4/32' "} {
		if got := PlainAddress(text); got != address {
			t.Errorf("PlainAddress(%q) = %q, want %q", text, got, address)
		}
	}
	for _, text := range []string{"", " ", "10.0.0.256", "010.000.0.4", "10.0.*.*", "10.0.0.4/24", "fd00::4", "fd00::4/32", "db.example.com "} {
		if got := PlainAddress(text); got != text || IsIPv4(got) {
			t.Errorf("PlainAddress(%q) = %q, and IsIPv4 is %t; want no change and false", text, got, IsIPv4(got))
		}
	}
}

func FuzzSpellings(f *testing.F) {
	for _, text := range []string{id + "/", "subscriptions//", " 10.0.0.4/32", "::ffff:10.0.0.4%eth0"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		plain := PlainID(text)
		if PlainID(plain) != plain || strings.ReplaceAll(plain, "/", "") != strings.ReplaceAll(text, "/", "") {
			t.Errorf("PlainID(%q) = %q, which is not final or has changed more than slashes", text, plain)
		}
		if address := PlainAddress(text); address != text && !IsIPv4(address) {
			t.Errorf("PlainAddress(%q) = %q, which is not an IPv4 address", text, address)
		}
	})
}
