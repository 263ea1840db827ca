package cli

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/progress"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestNoAzureUsesOnlyTheAPIKey(t *testing.T) {
	for name, value := range map[string]string{
		"AZURE_TOKEN_CREDENTIALS": "invalid", "AZURE_AUTHORITY_HOST": "invalid", "ARM_ENDPOINT": "invalid", "AZURE_TENANT_ID": "in valid",
	} {
		t.Setenv(name, value) // azidentity reads the process environment
	}
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, simulator.Options{})
		s.play(`> sim AddEndpoint name=orders subnetId=$SUBNET state=Discovered
> sim AddEndpoint name=billing subnetId=$SUBNET state=Discovered
> env AZURE_TOKEN_CREDENTIALS=invalid AZURE_AUTHORITY_HOST=invalid ARM_ENDPOINT=invalid AZURE_CLIENT_SECRET=
`)
		s.hooks = append(s.hooks, func(req *http.Request) {
			if progress.CloudOf(req) != progress.CloudTiDB {
				t.Errorf("unexpected request: %s %s", req.Method, req.URL)
			}
		})
		for _, test := range []struct {
			line string
			code int
		}{
			{"status", exit.Done},
			{"status -A --broken", exit.Done},
			{"status mistyped", exit.Failed},
			{"verify orders --ip 10.0.0.4", exit.Done},
			{"accept orders --ip 10.0.0.4 --dry-run", exit.Pending},
			{"accept orders --ip 10.0.0.4", exit.Done},
			{"status orders --wait", exit.Done},
			{"connection-string orders", exit.Done},
			{"disconnect orders --dry-run", exit.Pending},
			{"reject billing --dry-run", exit.Pending},
			{"reject billing --yes", exit.Done},
			{"reject billing --yes", exit.Done},
		} {
			if r := s.command(step{words: s.split(test.line + " --no-azure")}); r.code != test.code || !strings.Contains(r.log, "Azure is not checked") {
				t.Errorf("%s: got %+v, want exit code %d and a note about Azure", test.line, r, test.code)
			}
		}
		for _, command := range []string{"status", "verify", "accept", "reject", "connection-string", "disconnect"} {
			r := s.command(step{words: []string{"__complete", command, "--no-azure", ""}, progress: true})
			if want := "orders\tUnknown\n:4\n"; r.out != want {
				t.Errorf("completion of %s: got %q, want %q", command, r.out, want)
			}
		}
		s.play("> must disconnect <$SUB/network/orders> --yes --no-azure\n")
	})
}

// Each endpoint state gets each command, with reads that lag by almost the time of a confirmation.
func TestAcceptAndRejectChangeNothingElse(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for state := range strings.FieldsSeq("Creating Discovered Pending Active Failed Rejected Disconnected Deleting Gone WrongAddress") {
		for _, line := range []string{"accept orders", "accept orders --no-azure --ip 10.0.0.4", "reject orders --yes", "reject orders --yes --no-azure"} {
			cases.Add(state+" "+line, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newScript(t, simulator.Options{Record: true})
					s.play("> sim SetReadLag azure=110s tidbCloud=110s\n> wait 10m\n> sim AddEndpoint name=orders subnetId=$SUBNET state=" + state + "\n")
					s.hooks = append(s.hooks, func(req *http.Request) {
						switch cloud := progress.CloudOf(req); {
						case cloud == progress.CloudAzure && req.Method != http.MethodGet:
							t.Errorf("Azure was changed: %s %s", req.Method, req.URL)
						case req.Method == http.MethodDelete:
							if status := s.sim.Snapshot().Connections[0].State; strings.HasPrefix(line, "accept") || status != "DISCOVERED" && status != "FAILED" {
								t.Errorf("a %s registration was deleted", status)
							}
						}
					})
					if r := s.command(step{words: s.split(line)}); r.code != exit.Done && r.code != exit.Failed {
						t.Errorf("got %+v, want exit code 0 or 1", r)
					}
				})
			})
		}
	}
	cases.Run()
}
