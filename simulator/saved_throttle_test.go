package simulator_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestLoadAppliesThrottleAzure(t *testing.T) {
	t.Parallel()
	// throttled sends more writes than Azure allows at once, and reports whether one gets status 429.
	throttled := func(sim *simulator.Simulator) bool {
		token, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
		if err != nil {
			t.Fatal(err)
		}
		handler := sim.Handler(nil)
		for i := range 250 {
			url := fmt.Sprintf("https://management.azure.com/subscriptions/%s/resourceGroups/g%d?api-version=2021-04-01", sim.Account().SubscriptionID, i)
			request := httptest.NewRequestWithContext(t.Context(), http.MethodPut, url, strings.NewReader(`{"location":"eastus2"}`))
			request.Header.Set("Authorization", "Bearer "+token.Token)
			response := httptest.NewRecorder()
			if handler.ServeHTTP(response, request); response.Code == http.StatusTooManyRequests {
				return true
			}
			if response.Code != http.StatusOK && response.Code != http.StatusCreated {
				t.Fatalf("write %d failed with %d: %s", i, response.Code, response.Body)
			}
		}
		return false
	}
	for _, test := range []struct{ inFile, inOptions, want bool }{{false, false, false}, {true, false, true}, {false, true, true}} {
		sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true, ThrottleAzure: test.inFile})
		throttled(sim) // Load must replay these writes without a limit
		loaded, err := simulator.Load(strings.NewReader(saved(t, sim)), &simulator.Options{Clock: simulator.Manual(), ThrottleAzure: test.inOptions})
		if err != nil {
			t.Fatal(err)
		}
		if got := throttled(loaded); got != test.want {
			t.Errorf("%+v: got throttling %t", test, got)
		}
	}
}

func TestOldStatesLoadWithThrottleAzure(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"saved-1.json", "tagged-endpoint-14b06757.json", "canceled-deployment-1a14401a.json"} {
		state, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		load := func(throttle bool) simulator.Snapshot {
			sim, err := simulator.Load(bytes.NewReader(state), &simulator.Options{Clock: simulator.Manual(), ThrottleAzure: throttle})
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			return sim.Snapshot()
		}
		if got, want := load(true), load(false); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
