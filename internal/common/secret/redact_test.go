package secret

import (
	"strings"
	"testing"
)

func TestRedact(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{
		"client secret": "abc8Q~" + strings.Repeat("Z", 34),
		"token":         "eyJhbGciOiJub25lIn0.eyJzdWIiOiJ4In0.c2ln",
		"PEM key":       "-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----",
		"Base64 key":    "MII" + strings.Repeat("A", 120),
	} {
		if got, want := Redact(`invalid ID "`+value+`"`), `invalid ID "[redacted secret]"`; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	for _, text := range []string{"", `cluster "FAQ~2" not found`, "/subscriptions/0000/resourceGroups/MIIS"} {
		if got := Redact(text); got != text {
			t.Errorf("got %q, want %q unchanged", got, text)
		}
	}
}
