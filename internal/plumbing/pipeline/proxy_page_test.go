package pipeline

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"unicode"
)

func reply(status int, body string) *http.Response {
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
}

func TestPage(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]string{
		"<html><head><title>403 Forbidden</title></head><body><center><h1>Forbidden</h1></center>\n<hr>nginx</body></html>": "403 Forbidden Forbidden nginx",
		"\ufeff\n<!DOCTYPE html><style>p{color:red}</style><p>Caf&eacute; &lt;admin&gt;</p><script>if (a<b) {}</script>":    "Café <admin>",
		"<TITLE lang=en>Bl&#111;cked</TITLE><!-- rule 7 --><p>by policy<script>cut off":                                     "Blocked by policy",
		"<title>502 Bad\nGateway</title><h1>502 Bad Gateway</h1><hr>nginx":                                                  "502 Bad Gateway nginx",
		"<title>Down</title><h1>Down</h1>":     "Down",
		"<title>Down</title><h1>Downtime</h1>": "Down Downtime",
		"RBAC: access denied":                  "RBAC: access denied",
		"<p>a\x1b[2J\u202eb":                   "a [2J b",
		"<html></html>":                        "",
	} {
		if got, ok := Page(reply(403, body)); !ok || got != want {
			t.Errorf("%q: %q, %t, want %q", body, got, ok, want)
		}
	}
	for _, body := range []string{"", " \n", `{"error":{}}`, `{"cut`, `["no"]`, `null`, `"text"`} {
		if got, ok := Page(reply(403, body)); ok {
			t.Errorf("%q is a page: %q", body, got)
		}
	}
	challenge := reply(401, "<html>")
	challenge.Header.Set("WWW-Authenticate", "Bearer")
	for _, resp := range []*http.Response{nil, reply(302, "<a href=/>Found</a>"), challenge} {
		if got, ok := Page(resp); ok {
			t.Errorf("%+v is a page: %q", resp, got)
		}
	}
}

func FuzzPage(f *testing.F) {
	f.Add("<html><title>a</title>b&amp;</html>")
	f.Add("<!--<script><title>&#27;")
	f.Fuzz(func(t *testing.T, body string) {
		if text, _ := Page(reply(502, body)); strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("%q", text)
		}
	})
}
