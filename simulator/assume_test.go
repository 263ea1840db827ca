package simulator_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRejectedAssumptionChangesNothing(t *testing.T) {
	t.Parallel()
	const (
		subscription = "/subscriptions/5b0e2c1a-7f43-4d86-a1c9-3e8d60f2b714"
		group        = subscription + "/resourceGroups/shop"
		network      = group + "/providers/Microsoft.Network/virtualNetworks/app"
		address      = `"kind":"address","resourceId":"` + network + `/subnets/web","address":`
	)
	resource := func(id string) string { return `"kind":"resource","resourceId":"` + id + `"` }
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	rejects := func(fact string, status int) {
		t.Helper()
		before := saved(t, sim)
		var rejected *simulator.CommandError
		if _, err := sim.Apply("Assume", []byte("{"+fact+"}")); !errors.As(err, &rejected) || rejected.Status != status || saved(t, sim) != before {
			t.Errorf("%s: got %v, want status %d and no change", fact, err, status)
		}
	}
	rejects(`"kind":"cluster","cluster":"prod"`, http.StatusConflict)
	facts := []string{
		`"kind":"allowed"`, `"kind":"cluster","cluster":"prod"`, `"kind":"nodeGroup","cluster":"prod","nodeGroup":"7"`,
		resource(subscription), resource(group), resource(network + "/subnets/web"), address + `"10.20.0.4"`,
	}
	for _, fact := range facts {
		if _, err := sim.Apply("Assume", []byte("{"+fact+"}")); err != nil {
			t.Fatalf("%s: %v", fact, err)
		}
	}
	for _, fact := range append(facts,
		`"kind":"other"`, `"kind":"cluster"`, `"kind":"cluster","cluster":"PROD"`, `"kind":"cluster","cluster":"`+strings.Repeat("1", 65)+`"`,
		`"kind":"nodeGroup","cluster":"prod"`, `"kind":"nodeGroup","cluster":"prod","nodeGroup":" "`, `"kind":"nodeGroup","cluster":"other","nodeGroup":"8"`, `"kind":"nodeGroup","cluster":"prod","nodeGroup":" 7"`,
		`"kind":"sameCluster","cluster":"1","endpointId":"missing"`,
		resource(""), resource("/subscriptions/prod"), resource(subscription+"/resourceGroups/a b"), resource(network), resource(network+"/subnets/a b"),
		resource(network+"/subnets/WEB/"), resource(group+"2/providers/Microsoft.Network/applicationSecurityGroups/db"),
		address+`"web"`, address+`"fd00::4"`, address+`"10.0.0.1"`, address+`"240.9.0.4"`,
	) {
		rejects(fact, http.StatusBadRequest)
	}
	if _, err := simulator.Load(strings.NewReader(saved(t, sim)), nil); err != nil {
		t.Error(err)
	}
}
