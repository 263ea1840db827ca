package cli

import (
	"io"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestEmptyListHidesNoAcceptanceDuringThePrompt(t *testing.T) {
	t.Parallel()
	for line, emptyLists := range map[string]int{
		"disconnect orders --no-azure": 1,
		"disconnect orders":            2, // Azure still shows the acceptance
	} {
		synctest.Test(t, func(t *testing.T) {
			const think = 20 * time.Minute
			s, start := newScript(t, simulator.Options{}), time.Now()
			s.play("> sim AddEndpoint name=orders subnetId=$SUBNET state=Discovered\n")
			s.front = func(req *http.Request) (*http.Response, error) {
				if time.Since(start) < think || path.Base(req.URL.Path) != "privateEndpointConnections" || emptyLists == 0 {
					return s.sim.Do(req)
				}
				emptyLists--
				return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(`{"privateEndpointConnections":[]}`))}, nil
			}
			s.do(step{words: strings.Fields("after 1m must accept orders")})
			r := s.command(step{words: strings.Fields(line), prompts: true, input: "y\n", think: think})
			s.join(step{})
			if r.code != exit.Failed || !strings.Contains(r.log, "it was accepted after the plan was made") || emptyLists > 0 {
				t.Errorf("%s: got exit code %d, %d unused lists and\n%s", line, r.code, emptyLists, r.log)
			}
			if left := s.endpoints(step{}); !strings.Contains(left, "Approved, ACTIVE") {
				t.Errorf("%s: got %swant a working endpoint", line, left)
			}
		})
	}
}
