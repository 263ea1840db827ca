package page

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"
)

// vendored is the checksum of htm 3.1.1's preact/standalone.module.js.
const vendored = "72284e8e9079c87817145df1110f74e8a2aa040b2fc384922e18dfcb46fc1fd7"

// TestSize: a browser loads at most 70 kB. Who does not accept gzip gets the same files.
func TestSize(t *testing.T) {
	t.Parallel()
	total, handler := 0, Handler()
	for name, content := range Files() {
		for accepted, want := range map[string]string{"gzip, deflate, br": "gzip", "": "", "br, gzip;q=0": ""} {
			rec, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/_sim/page/"+name, nil)
			r.Header.Set("Accept-Encoding", accepted)
			handler.ServeHTTP(rec, r)
			if got := rec.Header().Get("Content-Encoding"); got != want {
				t.Errorf("%s, accepted %q: encoded with %q, want %q", name, accepted, got, want)
			}
			var body io.Reader = rec.Body
			if want == "gzip" {
				if path.Ext(name) != ".txt" { // notices, which no page loads
					total += rec.Body.Len()
				}
				var err error
				if body, err = gzip.NewReader(body); err != nil {
					t.Fatal(err)
				}
			}
			if got, err := io.ReadAll(body); err != nil || string(got) != string(content) {
				t.Errorf("%s, accepted %q: %v, or the content differs", name, accepted, err)
			}
		}
	}
	t.Logf("%d bytes", total)
	if total > 70_000 {
		t.Errorf("%d bytes, want at most 70,000", total)
	}
}

// TestJoinedScripts: no two modules declare the same name, every import leads to an export
// of another one, and nothing of an import or a type is left in what arrives.
func TestJoinedScripts(t *testing.T) {
	t.Parallel()
	declaration := regexp.MustCompile(`(?m)^(export )?(?:async )?(?:function|const|let|class) (\w+)`)
	files, owner, exported := read("assets/scripts"), map[string]string{}, map[string]bool{}
	for name, content := range files {
		for _, m := range declaration.FindAllStringSubmatch(string(content), -1) {
			if other := owner[m[2]]; other != "" {
				t.Errorf("%s and %s declare %s", name, other, m[2])
			}
			owner[m[2]] = name
			exported[name+" "+m[2]] = m[1] != ""
		}
	}
	for name, content := range files {
		for _, m := range imports.FindAllStringSubmatch(string(content), -1) {
			for symbol := range strings.SplitSeq(m[1], ", ") {
				if from := strings.TrimPrefix(m[2], "./"); m[2] != library && !exported[from+" "+symbol] {
					t.Errorf("%s imports %q, which %s does not export", name, symbol, from)
				}
			}
		}
	}
	if left := regexp.MustCompile(`(?m)^(import .*|export .*|/\*\*.*)| // .*`).FindAllString(string(Files()["app.js"]), -1); len(left) != 1 {
		t.Errorf("app.js has %q, want one import", left)
	}
}

// TestSelfContained: no file names another server, and what index.html loads is there.
func TestSelfContained(t *testing.T) {
	t.Parallel()
	all := Files()
	address := regexp.MustCompile(`https?:/{2}[\w.-]+`)
	for name, content := range all {
		if path.Ext(name) == ".txt" { // licences
			continue
		}
		for _, a := range address.FindAllString(string(content), -1) {
			if a != "http://www.w3.org" && a != "https://management.azure.com" { // a namespace, and the audience of a token
				t.Errorf("%s names %s", name, a)
			}
		}
		for _, m := range regexp.MustCompile(`"/_sim/page/([^"]+)"`).FindAllStringSubmatch(string(content), -1) {
			if len(all[m[1]]) == 0 {
				t.Errorf("%s loads %s, which is not there", name, m[1])
			}
		}
		for _, inline := range []string{"<script>", " onclick=", " style=\"", "javascript:", "eval(", "innerHTML"} {
			if name != "preact-htm.js" && strings.Contains(string(content), inline) {
				t.Errorf("%s has %s, which the policy forbids", name, inline)
			}
		}
	}
	if sum := sha256.Sum256(all["preact-htm.js"]); hex.EncodeToString(sum[:]) != vendored {
		t.Error("preact-htm.js is not what htm 3.1.1 published")
	}
	for _, notice := range []string{"htm-license.txt", "preact-license.txt", "notice.txt"} {
		if len(all[notice]) == 0 {
			t.Errorf("%s is missing", notice)
		}
	}
}

// TestHandler: every file has its type and the policy, and nothing else is served.
func TestHandler(t *testing.T) {
	t.Parallel()
	get := func(target string) *http.Response {
		rec := httptest.NewRecorder()
		Handler().ServeHTTP(rec, httptest.NewRequest(http.MethodGet, target, nil))
		return rec.Result()
	}
	targets := map[string]string{"/_sim/": "text/html; charset=utf-8"}
	for name := range Files() {
		targets["/_sim/page/"+name] = types[path.Ext(name)]
	}
	for target, want := range targets {
		resp := get(target)
		if got := resp.Header.Get("Content-Type"); resp.StatusCode != http.StatusOK || got != want || want == "" {
			t.Errorf("%s: %d %s, want 200 %s", target, resp.StatusCode, got, want)
		}
		if got := resp.Header.Get("Content-Security-Policy"); got != policy {
			t.Errorf("%s: the policy is %q", target, got)
		}
	}
	for _, target := range []string{"/_sim/page/other.js", "/_sim/page/scripts/main.js", "/_sim/page/..", "/_sim/page/../page.go"} {
		if resp := get(target); resp.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", target, resp.StatusCode)
		}
	}
}

func TestStylesLoseOnlyTheirCommentLines(t *testing.T) {
	t.Parallel()
	got := styles(map[string][]byte{
		"list.css": []byte("/* first */ b { order: 2; } /* second */\n"),
		"base.css": []byte("/* Links */\na { order: 1; }\n"),
	})
	if want := "a { order: 1; }\n/* first */ b { order: 2; } /* second */\n"; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
