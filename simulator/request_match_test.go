package simulator_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/match"
)

// Each request is first challenged, because it has no nonce or a stale one.
func TestFaultSelectsAnOperation(t *testing.T) {
	t.Parallel()
	for operation, want := range map[simulator.Operation][]int{
		simulator.OperationValidation:   {401, 503, 401, 404},
		simulator.OperationRegistration: {401, 404, 401, 503},
		"":                              {503, 401, 404},
	} {
		sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})
		if err := sim.InjectFault(simulator.Fault{Operation: operation, Status: 503}); err != nil {
			t.Fatal(err)
		}
		key := sim.Account().APIKey
		client := &http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: sim}}
		for _, query := range []string{"?validateOnly=true", "?validateOnly=false"} {
			response, err := client.Post("https://simulator.invalid/v1beta1/clusters/1/tidbNodeGroups/2/privateEndpointConnections"+query, "application/json", strings.NewReader("{}"))
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			sim.Advance(time.Hour)
		}
		var got []int
		for _, e := range sim.Journal().Requests() {
			got = append(got, e.Status)
		}
		if !slices.Equal(got, want) {
			t.Errorf("operation %q: got %v, want %v", operation, got, want)
		}
	}
}

// checkSelectable checks that the list of routes is complete. Otherwise, a strict server would
// reject a filter for a request that it serves.
func checkSelectable(t *testing.T, journal simulator.Journal) {
	t.Helper()
	for _, e := range journal.Requests() {
		if e.Status >= http.StatusBadRequest {
			continue
		}
		for _, mistake := range (match.Selection{Cloud: e.Cloud, Method: e.Method, Path: e.Path}).Mistakes() {
			t.Errorf("%s succeeded, but %s", e.Route, mistake)
		}
	}
}
