package simulator_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Each request comes from a new client, as with curl, and is therefore challenged first.
func TestFaultsAndTheDigestChallenge(t *testing.T) {
	t.Parallel()
	type faults = []simulator.Fault
	const lose = simulator.FaultKindLoseReply
	for name, test := range map[string]struct {
		faults faults
		want   []string
	}{
		"lose-reply":           {faults{{Kind: lose}}, []string{"401", "200 lose-reply", "401", "200"}},
		"truncate":             {faults{{Kind: simulator.FaultKindTruncate}}, []string{"401", "200 truncate", "401", "200"}},
		"garble":               {faults{{Kind: simulator.FaultKindGarble}}, []string{"401", "200 garble", "401", "200"}},
		"twice":                {faults{{Kind: lose, Times: 2}}, []string{"401", "200 lose-reply", "401", "200 lose-reply"}},
		"skip the challenge":   {faults{{Kind: lose, Skip: 1}}, []string{"401", "200 lose-reply", "401", "200"}},
		"skip both rounds":     {faults{{Kind: lose, Skip: 2}}, []string{"401", "200", "401", "200 lose-reply"}},
		"an outage meets it":   {faults{{Status: 503}}, []string{"503 refuse", "401", "200"}},
		"a reset meets it":     {faults{{Kind: simulator.FaultKindResetBefore}}, []string{"0 reset-before", "401", "200"}},
		"a newer fault waits":  {faults{{Kind: lose}, {Status: 503}}, []string{"401", "200 lose-reply", "503 refuse"}},
		"an older fault fires": {faults{{Status: 503}, {Kind: lose}}, []string{"503 refuse", "401", "200 lose-reply"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})
			for _, f := range test.faults {
				if err := sim.InjectFault(f); err != nil {
					t.Fatal(err)
				}
			}
			key := sim.Account().APIKey
			for range 2 {
				client := &http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: sim}}
				if response, err := client.Get("https://simulator.invalid/v1beta1/clusters"); err == nil {
					_ = response.Body.Close()
				}
			}
			var got []string
			for _, e := range sim.Journal().Requests() {
				got = append(got, strings.TrimSpace(fmt.Sprintf("%d %s", e.Status, e.Fault)))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestFaultMistakes(t *testing.T) {
	t.Parallel()
	for fault, want := range map[simulator.Fault]string{
		{Cloud: " Azure", Method: "put", Path: "privateEndpoints/*"}: "",
		{Method: "PUT", Path: "privateEndpoint/*"}:                   `path "privateEndpoint/*"`,
		{Method: "PUTT"}: `"PUTT" is not an HTTP method`,
	} {
		got := strings.Join(fault.Mistakes(), "; ")
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%v: got %q, want %q", fault, got, want)
		}
	}
}
