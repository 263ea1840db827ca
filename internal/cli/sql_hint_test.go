package cli

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Only a real cluster has a CA certificate in the TiDB Cloud console.
func TestSQLHintIsAnInstructionOnlyForARealCluster(t *testing.T) {
	t.Parallel()
	const (
		instruction = "To open a SQL session, download the CA certificate from the TiDB Cloud console as ca.pem and run:\n  mysql "
		example     = "To open a SQL session with a real cluster, you would download the CA certificate from the TiDB Cloud console as ca.pem and run:\n  mysql "
	)
	for name, test := range map[string]struct {
		command   string
		looksReal bool
		want      string
	}{
		"real clouds":        {"connect orders", true, instruction},
		"simulator server":   {"connect orders", false, example},
		"built-in simulator": {"connect orders --simulator", false, example},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newScript(t, simulator.Options{})
				s.front = func(req *http.Request) (*http.Response, error) {
					resp, err := s.sim.Do(req)
					if err == nil && test.looksReal {
						resp.Header.Del("Simulated-By")
					}
					return resp, err
				}
				if log := s.command(step{words: strings.Fields(test.command), progress: true}).log; !strings.Contains(log, test.want) {
					t.Errorf("got\n%s\nwant the hint\n%s", log, test.want)
				}
			})
		})
	}
}
