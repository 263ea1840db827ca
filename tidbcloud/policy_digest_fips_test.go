package tidbcloud_test

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// TestFIPSOnlyMode runs itself in a child process, because Go reads the setting at startup.
func TestFIPSOnlyMode(t *testing.T) {
	t.Parallel()
	const setting = "fips140=only"
	if os.Getenv("GODEBUG") != setting {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestFIPSOnlyMode$")
		child.Env = append(os.Environ(), "GODEBUG="+setting)
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	list := func(algorithms ...string) error {
		_, err := newClient(t, transportFunc(func(req *http.Request) (*http.Response, error) {
			resp := reply{Status: http.StatusOK, Body: "{}"}.response(req)
			if req.Header.Get("Authorization") == "" {
				resp.StatusCode = http.StatusUnauthorized
				for _, algorithm := range algorithms {
					resp.Header.Add("WWW-Authenticate", `Digest realm="r", nonce="n", qop="auth", algorithm=`+algorithm)
				}
			}
			return resp, nil
		})).NewListClustersPager(nil).NextPage(t.Context())
		return err
	}
	if err := list("MD5"); !errors.Is(err, tidbcloud.ErrAuthentication) || !strings.Contains(err.Error(), "fips140=on ") {
		t.Errorf("MD5: got %v, want ErrAuthentication with the setting that works", err)
	}
	if err := list("MD5", "SHA-256"); err != nil {
		t.Errorf("MD5 or SHA-256: %v", err)
	}
}
