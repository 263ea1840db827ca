package deployments_test

import (
	_ "embed"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// service has a private link service and an endpoint to it. A NAT gateway, a load balancer and a
// network interface each use a public IP address.
//
//go:embed testdata/service.json
var service string

func TestWhatIfOfAddressesInUse(t *testing.T) {
	t.Parallel()
	changed := strings.NewReplacer(`"Static"}`, `"Static", "idleTimeoutInMinutes": 9}`, `"requestMessage": "first"`, `"requestMessage": "second"`).Replace(service)
	world().Run(t, succeeds(service,
		armtest.Step{Do: "POST " + deployment + "/whatIf", Body: sent(changed, ``), Status: 202},
		armtest.Step{Do: "GET $Location", Status: 200, Wait: ended, Has: `ip0","changeType":"Modify" & ip1","changeType":"Modify" & ip2","changeType":"Modify" & "before":"first","after":"second"`},
		armtest.Step{Do: "GET privateEndpoints/sql", Status: 200, Has: `"requestMessage":"first"`},
	))
}

// eachVariant calls try once for each way to replace one value in v with a malformed value.
func eachVariant(v any, set func(any), try func()) {
	for _, malformed := range []any{nil, "", -1, map[string]any{}, []any{nil}} {
		set(malformed)
		try()
	}
	set(v)
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			eachVariant(v[name], func(x any) { v[name] = x }, try)
		}
	case []any:
		for i := range v {
			eachVariant(v[i], func(x any) { v[i] = x }, try)
		}
	}
}

// TestHostileValues previews and deploys malformed variants of a template over its resources. No
// variant may cause a panic or a server error.
func TestHostileValues(t *testing.T) {
	testsize.SkipIfShortOrRace(t)
	t.Parallel()
	var template any
	if err := json.Unmarshal([]byte(service), &template); err != nil {
		t.Fatal(err)
	}
	w, now := world(), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	path := slices.Collect(maps.Values(w.State.Groups))[0].ID + "/providers/" + deployment
	send := func(method, path, template string) {
		reply := w.State.Answer(now, &kernel.Request{As: w.Owner, Method: method, BaseURL: "https://example.com", Path: path, Query: "api-version=2025-04-01", Body: []byte(sent(template, ``))})
		if reply.Status >= 500 {
			t.Errorf("%s %s returned %d %s for %s", method, path, reply.Status, reply.Body, template)
		}
		now = now.Add(ended)
		w.State.Revision++
		w.State.Settle(now)
	}
	send("PUT", path, service)
	eachVariant(template, func(x any) { template = x }, func() {
		variant := string(kernel.Encode(template))
		send("POST", path+"/whatIf", variant)
		send("PUT", path, variant)
	})
}
