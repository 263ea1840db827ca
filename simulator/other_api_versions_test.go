package simulator_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestOtherAPIVersionsAreNotSimulated(t *testing.T) {
	t.Parallel()
	const onlyV1beta1 = "Only version v1beta1 of the TiDB Cloud API is simulated, such as GET /v1beta1/projects."
	for path, advice := range map[string]string{
		"/api/v1beta":                       onlyV1beta1,
		"/api/v1beta/projects":              onlyV1beta1,
		"/api/v1beta/projects/1/clusters/2": onlyV1beta1,
		"/api/v1beta1/clusters":             onlyV1beta1,
		"/v1beta2/clusters":                 onlyV1beta1,
		"/v1beta1/projects/1":               "The closest simulated route is GET /v1beta1/projects.",
	} {
		test := &fakeT{}
		sim := simulator.ForTest(test, nil)
		status, text := get(t, sim, "https://simulator.invalid"+path)
		test.end()
		var body struct {
			Code    int
			Message string
		}
		succeed(t, json.Unmarshal([]byte(text), &body))
		problem := "GET " + path + " is not simulated"
		if want := problem + ". " + advice; status != http.StatusNotImplemented || body.Code != status || body.Message != want {
			t.Errorf("got %d %s, want 501 with the message %q", status, text, want)
		}
		if got, want := sim.Journal()[0].String(), "simulator GET "+path+" -> 501"; got != want {
			t.Errorf("the journal has %q, want %q", got, want)
		}
		if got, want := strings.Join(test.errors, "\n"), "simulator: "+problem; got != want {
			t.Errorf("the test failed with %q, want %q", got, want)
		}
	}
}

func TestOtherAPIVersionsKeepSecretsOutOfTheJournal(t *testing.T) {
	t.Parallel()
	for _, body := range []string{
		`{"name":"prod","config":{"root_password":"hunter2"}}`,
		`{"spec":{"source":{"aws_key_access":{"secret_access_key":"hunter2"}}}}`,
		`{"config":{"root_password":"hunter2"`,
		`root_password=hunter2`,
	} {
		sim := simulator.New(nil)
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "https://simulator.invalid/api/v1beta/projects/1/clusters", strings.NewReader(body))
		succeed(t, err)
		send(t, sim, r)
		if kept := string(sim.Journal()[0].Exchange.RequestBody); kept == "" || strings.Contains(kept, "hunter2") {
			t.Errorf("the journal has %q, want the redacted form of %s", kept, body)
		}
	}
}
