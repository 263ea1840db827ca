package simulator_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// lastError records the error with which a test would fail.
type lastError struct {
	simulator.TB
	text string
}

func (l *lastError) Errorf(format string, args ...any) { l.text = fmt.Sprintf(format, args...) }

func TestAssertWrites(t *testing.T) {
	t.Parallel()
	const providers, connections = "/subscriptions/s/resourceGroups/g/providers/", "/v1beta1/privateEndpointConnections"
	journal := simulator.Journal{
		{Cloud: "azure", Method: "PUT", Path: providers + "Microsoft.Network/privateEndpoints/listings", Status: 201},
		{Cloud: "tidbcloud", Method: "POST", Path: connections, Status: 409},
		{Cloud: "tidbcloud", Method: "POST", Path: connections, Status: 401},
		{Cloud: "tidbcloud", Method: "POST", Path: connections, Status: 200, ValidateOnly: true},
		{Cloud: "tidbcloud", Method: "GET", Path: connections, Status: 200},
		{Cloud: "azure", Method: "POST", Path: providers + "Microsoft.Resources/deployments/d/whatIf", Status: 202},
		{Cloud: "entra", Method: "POST", Path: "/tenant/oauth2/v2.0/token", Status: 200},
		{Cloud: "azure", Resource: "listings", To: "Succeeded"},
	}
	const differ = "simulator: the writes differ:\n" + ` got: ["PUT privateEndpoints/listings" "POST /v1beta1/privateEndpointConnections"]` + "\nwant: "
	for name, test := range map[string]struct {
		journal simulator.Journal
		want    []string
		failure string
	}{
		"equal":            {journal, []string{"PUT privateEndpoints/listings", "POST privateEndpointConnections"}, ""},
		"patterns":         {journal, []string{" put  PRIVATEENDPOINTS/* ", "POST /v1beta1/**"}, ""},
		"no writes":        {journal[2:], nil, ""},
		"unexpected write": {journal, nil, differ + `[]`},
		"other order":      {journal, []string{"POST *", "PUT *"}, differ + `["POST *" "PUT *"]`},
		"other name":       {journal, []string{"PUT orders", "POST *"}, differ + `["PUT orders" "POST *"]`},
		"dropped entries": {
			simulator.Journal{{Forgotten: 3}}, nil,
			"simulator: cannot check the writes: 3 earlier entries were dropped: raise Options.JournalLimit and Options.JournalBytes to keep more",
		},
	} {
		got := &lastError{TB: t}
		if test.journal.AssertWrites(got, test.want...); got.text != test.failure {
			t.Errorf("%s: got the failure %q, want %q", name, got.text, test.failure)
		}
	}
}

func TestAssertWritesFailsIfAnEmptyJournalIsIncomplete(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{-1, 1} {
		sim := simulator.New(&simulator.Options{JournalLimit: limit})
		sim.AddCluster(simulator.Cluster{})
		sim.AddCluster(simulator.Cluster{})
		for i, journal := range []simulator.Journal{sim.Journal(), sim.Journal().Requests(), sim.Journal().Writes()} {
			got := &lastError{TB: t}
			if journal.AssertWrites(got); !strings.Contains(got.text, " dropped: raise Options.JournalLimit") {
				t.Errorf("limit %d, journal %d: got the failure %q", limit, i, got.text)
			}
		}
	}
}
