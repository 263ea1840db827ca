package pipeline_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

func TestRemedyReportsAnInvalidProxyURL(t *testing.T) {
	t.Setenv("https_proxy", "")
	for value, valid := range map[string]bool{
		"":                                     true,
		"proxy:8080":                           true,
		"user@corp:hun@ter!@proxy:8080":        true,
		"socks5://[::1]:1080":                  true,
		"http://CORP%5Cuser:hunter@proxy:8080": true,
		`http://CORP\user:hunter@proxy:8080`:   false,
		`CORP\user:hunter@proxy:8080`:          false,
		"http://user:50%hunter@proxy:8080":     false,
		"http://user:hunter^@proxy:8080":       false,
		"http://user:12#hunter@proxy:8080":     false,
		"http://user:12/hunter@proxy:8080":     false,
		"http://user:12?hunter@proxy:8080":     false,
		`"http://proxy:8080"`:                  false,
		"http://proxy:8080 ":                   false,
		"http://proxy:8080\n":                  false,
	} {
		t.Setenv("HTTPS_PROXY", value)
		remedy := pipeline.RemedyNetwork("try again").String()
		explained := strings.HasPrefix(remedy, "HTTPS_PROXY is not a valid URL") && strings.HasSuffix(remedy, "Otherwise, try again")
		if valid && remedy != "try again" || !valid && !explained || strings.Contains(remedy, "hunter") {
			t.Errorf("%q: got the remedy %q", value, remedy)
		}
	}
}

func TestRemedyBlamesOnlyTheProxyVariableThatGoReads(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the names of environment variables ignore case")
	}
	t.Setenv("https_proxy", `"proxy:8080"`)
	for upper, want := range map[string]string{"": "https_proxy is not a valid URL", "proxy:8080": "try again"} {
		t.Setenv("HTTPS_PROXY", upper)
		if remedy := pipeline.RemedyNetwork("try again").String(); !strings.HasPrefix(remedy, want) {
			t.Errorf("with HTTPS_PROXY=%s: got %q, want %q first", upper, remedy, want)
		}
	}
}
