package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
)

func TestArchiveIsValidAfterARestartAndALoad(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "state.json")
	for _, start := range []struct {
		name        string
		load        bool
		wantRebuilt int // each start sends one request
	}{{"first", false, 0}, {"restart", false, 1}, {"load", true, 3}} {
		t.Run(start.name, func(t *testing.T) {
			env := serving(t, "-quiet", "-state", file)
			client, base := trusting(t, env), env["PRIVATELINKSIM_URL"]+"/_sim/"
			call(t, client, "POST", base+"requests", `{"method":"PUT","path":"/subscriptions/`+env["AZURE_SUBSCRIPTION_ID"]+
				`/resourceGroups/`+start.name+`?api-version=2021-04-01","body":{"location":"eastus2"}}`)
			if start.load {
				_, state := call(t, client, "GET", base+"state", "")
				call(t, client, "PUT", base+"state", state)
			}
			_, archive := call(t, client, "GET", base+"journal?format=har", "")
			testhar.Check(t, archive)
			if got := strings.Count(archive, "delivery unknown"); got != start.wantRebuilt {
				t.Errorf("%d entries are marked as rebuilt, want %d:\n%s", got, start.wantRebuilt, archive)
			}
		})
	}
}
