package simulator_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

// Each state file is the result of the transcript with its name in release 0c7afc01, which ignored these settings.
func TestSavedRequestsStillIgnoreTheirSettings(t *testing.T) {
	t.Parallel()
	const (
		providers = "/subscriptions/$S/resourceGroups/network/providers/"
		network   = providers + "Microsoft.Network/"
		version   = "?api-version=2026-05-01"
	)
	for name, test := range map[string]struct{ file, path, want string }{
		"billing SKU":       {"settings_obeyed", network + "privateEndpoints/e" + version, `"billingSku":"PayAsYouGo"`},
		"IP version":        {"settings_obeyed", network + "privateEndpoints/f" + version, `"ipVersionType":"IPv4"`},
		"peering of ranges": {"settings_obeyed", network + "virtualNetworks/v/virtualNetworkPeerings/p" + version, `"peerCompleteVnets":false`},
		"status Removed":    {"settings_obeyed", providers + "Microsoft.Resources/deployments/d?api-version=2025-09-01", `"code":"InvalidRequestFormat"`},
		"validate_only":     {"validate_only", "/v1beta1/clusters", `"clusters":[]`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file, err := os.ReadFile("testdata/0c7afc01/" + test.file + ".json")
			succeed(t, err)
			state := string(file)
			for _, when := range []string{"loaded", "saved and loaded again"} {
				sim, err := loadText(state)
				succeed(t, err)
				path := strings.Replace(test.path, "$S", sim.Account().SubscriptionID, 1)
				if _, got := newCaller(t, sim).call(http.MethodGet, path, ""); !strings.Contains(got, test.want) {
					t.Errorf("%s: the response is %s, want it to contain %s", when, got, test.want)
				}
				state = saved(t, sim)
			}
		})
	}
}

func TestNewRequestToAnEarlierStateKeepsItsSetting(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/0c7afc01/settings_obeyed.json")
	succeed(t, err)
	sim, err := loadText(string(file))
	succeed(t, err)
	azure := newCaller(t, sim)
	path := strings.Replace(networkPath(sim, "privateEndpoints/e"), "2025-09-01", "2026-05-01", 1)
	_, read := azure.call(http.MethodGet, path, "")
	if status, got := azure.call(http.MethodPut, path, strings.Replace(read, "PayAsYouGo", "Fixed", 1)); status != http.StatusOK {
		t.Fatalf("the update got %d %s", status, got)
	}
	sim.Advance(time.Minute)

	reloaded, err := loadText(saved(t, sim))
	succeed(t, err)
	if _, got := newCaller(t, reloaded).call(http.MethodGet, path, ""); !strings.Contains(got, `"billingSku":"Fixed"`) {
		t.Errorf("the endpoint is %s, want the SKU Fixed", got)
	}
}
