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
	for _, test := range []struct {
		line string
		next *simulator.Fault // for TiDB Cloud's requests after the empty list
	}{
		{"disconnect orders --no-azure", nil},
		{"disconnect orders", nil},
		// Azure has shown the acceptance, so a 404 that looks like a deleted cluster must not count.
		{"disconnect orders", &simulator.Fault{Cloud: "tidbcloud", Status: http.StatusNotFound, Code: "49900004", Times: 1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			const think = 20 * time.Minute
			s, start, emptied := newScript(t, simulator.Options{}), time.Now(), false
			s.play("> sim AddEndpoint name=orders subnetId=$SUBNET state=Discovered\n")
			s.front = func(req *http.Request) (*http.Response, error) {
				if time.Since(start) < think || path.Base(req.URL.Path) != "privateEndpointConnections" || emptied {
					return s.sim.Do(req)
				}
				emptied = true
				if test.next != nil {
					if err := s.sim.InjectFault(*test.next); err != nil {
						t.Error(err)
					}
				}
				return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(`{"privateEndpointConnections":[]}`))}, nil
			}
			s.do(step{words: strings.Fields("after 1m must accept orders")})
			r := s.command(step{words: strings.Fields(test.line), prompts: true, input: "y\n", think: think})
			s.join(step{})
			if r.code != exit.Failed || !strings.Contains(r.log, "it was accepted after the plan was made") || !emptied {
				t.Errorf("%s: got exit code %d (empty list sent: %t) and\n%s", test.line, r.code, emptied, r.log)
			}
			if left := s.endpoints(step{}); !strings.Contains(left, "Approved, ACTIVE") {
				t.Errorf("%s: got %swant a working endpoint", test.line, left)
			}
		})
	}
}
