package cli

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// TestDefaultGroupFigures measures what the check for duplicates adds to a plan.
func TestDefaultGroupFigures(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShort(t)
	n := 60
	if testsize.Full() {
		n = 3000
	}
	synctest.Test(t, func(t *testing.T) {
		s, entries := largeFleet(t, n)
		s.play("> sim AddResourceGroup name=apps location=eastus2\n")
		var azure, tidb atomic.Int64
		s.hooks = append(s.hooks, func(req *http.Request) {
			if strings.HasPrefix(req.URL.Path, "/subscriptions/") {
				azure.Add(1)
			} else if strings.HasPrefix(req.URL.Path, "/v1beta1/") {
				tidb.Add(1)
			}
		})
		plan := func(what, file string, code int) (azureRequests, tidbRequests int64) {
			time.Sleep(time.Hour) // the rate limits recover
			start := time.Now()
			r := s.command(step{words: strings.Fields("fleet -f - --dry-run --timeout 2h"), input: file})
			azureRequests, tidbRequests = azure.Swap(0), tidb.Swap(0)
			t.Logf("%d entries, %s: %s, %d Azure and %d TiDB Cloud requests", n, what, time.Since(start).Round(time.Second), azureRequests, tidbRequests)
			if r.code != code || strings.Contains(r.log, "Warning") {
				t.Errorf("%s: got exit code %d, want %d and no warning\n%.2000s", what, r.code, code, r.log)
			}
			return azureRequests, tidbRequests
		}
		const lists = 2 // of the clusters, and of the registrations
		for _, test := range []struct {
			created, code int
			extra         int64
		}{{0, exit.Done, 0}, {1, exit.Pending, lists}, {n, exit.Pending, lists}} {
			file := strings.Replace(shop(entries...), "app-", "new-", test.created)
			statedAzure, statedTiDB := plan(fmt.Sprint(test.created, " new, with a group"), "defaults: {resourceGroup: network}\n"+file, test.code)
			gotAzure, gotTiDB := plan(fmt.Sprint(test.created, " new, without a group"), file, test.code)
			if onePage := n <= 100; onePage && (gotAzure > statedAzure || gotTiDB > statedTiDB+test.extra) {
				t.Errorf("%d new: got %d and %d requests, want at most %d and %d", test.created, gotAzure, gotTiDB, statedAzure, statedTiDB+test.extra)
			}
		}
		s.play("> profile subscription=$SUB resource-group=apps\n")
		if requests, _ := plan("all duplicates", shop(entries...), exit.Usage); requests > 5 {
			t.Errorf("got %d Azure requests for the namesakes, want a list", requests)
		}
	})
}
