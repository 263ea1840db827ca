package simulator_test

import (
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// The state file is the result of testdata/transcripts/conditions_and_links.txt in release d874647a.
func TestEarlierDeploymentsKeepTheirErrors(t *testing.T) {
	t.Parallel()
	state, err := os.ReadFile("testdata/earlier/d874647a.json")
	if err != nil {
		t.Fatal(err)
	}
	sim, err := simulator.Load(strings.NewReader(string(state)), &simulator.Options{Clock: simulator.Manual()})
	if err != nil {
		t.Fatal(err)
	}
	deployments := "https://management.azure.com/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Resources/deployments/"
	for name, code := range map[string]string{"late": "InvalidTemplate", "link": "BadRequest"} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, deployments+name+"?api-version=2024-03-01", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+simtest.Bearer(t, sim))
		resp, err := sim.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if err != nil || !strings.Contains(string(body), `"code":"`+code+`"`) {
			t.Errorf("deployment %s is %s (%v), want the error %s", name, body, err, code)
		}
	}
}

// The state file has the endpoint "old", with the tag team=web.
func TestEarlierInterfacesStayUntagged(t *testing.T) {
	t.Parallel()
	state, err := os.ReadFile("testdata/tagged-endpoint-14b06757.json")
	succeed(t, err)
	options := &simulator.Options{Clock: simulator.Manual()}
	loaded, err := simulator.Load(strings.NewReader(string(state)), options)
	succeed(t, err)
	_, err = loaded.AddEndpoint(simulator.Endpoint{Name: "new", SubnetID: loaded.Snapshot().PrivateEndpoints[0].SubnetID, Tags: map[string]string{"team": "data"}})
	succeed(t, err)
	reloaded, err := simulator.Load(strings.NewReader(saved(t, loaded)), options)
	succeed(t, err)

	for _, sim := range []*simulator.Simulator{loaded, reloaded} {
		azure := simtest.World{T: t, Sim: sim, Token: simtest.Bearer(t, sim)}
		list := azure.Must(http.MethodGet, "/subscriptions/"+sim.Account().SubscriptionID+"/providers/Microsoft.Network/networkInterfaces", "")
		tags := map[string]any{}
		for _, item := range list["value"].([]any) {
			nic := item.(map[string]any)
			endpoint, _, _ := strings.Cut(nic["name"].(string), ".")
			tags[endpoint] = nic["tags"]
		}
		if diff := cmp.Diff(map[string]any{"old": nil, "new": map[string]any{"team": "data"}}, tags); diff != "" {
			t.Errorf("the interfaces' tags differ (-want +got):\n%s", diff)
		}
	}
}

// The state file has instant durations, and a deployment in complete mode that was canceled between two tries.
func TestEarlierInstantDeploymentStaysCanceled(t *testing.T) {
	t.Parallel()
	state, err := os.ReadFile("testdata/canceled-deployment-1a14401a.json")
	succeed(t, err)
	sim, err := loadText(string(state))
	succeed(t, err)
	azure := &simtest.World{T: t, Sim: sim, Token: simtest.Bearer(t, sim)}
	group := "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/dns"
	if got, kept := deploymentState(azure, group), resourcesIn(azure, group); got != "Canceled" || len(kept) != 1 {
		t.Errorf("the deployment is %s and has kept %q, want Canceled and the DNS zone", got, kept)
	}
}

// Each state file is the result of the transcript with its name in release bbe6b6ae, and each wanted
// text is from that release's response. The transcript shows how the same requests behave today.
func TestRulesKeepSavedResults(t *testing.T) {
	t.Parallel()
	const (
		providers   = "/resourceGroups/network/providers/"
		deployments = providers + "Microsoft.Resources/deployments/"
		whatIf      = "/operationresults/DEPLOYMENTWHATIFJOB-8b64d81c-7780-44de-a267-86d561d32a6a"
	)
	for name, test := range map[string]struct{ path, want string }{
		"address_pools":           {deployments + "d", `"code":"InvalidRequestFormat"`},
		"dns_role":                {deployments + "zone", `"code":"InvalidTemplateDeployment"`},
		"empty_group_ids":         {deployments + "d", `property 'groupIds' doesn't exist`},
		"template_allowed_values": {deployments + "d", `not part of the allowed`},
		"template_types":          {deployments + "d", `"p":{"type":"String","value":"test"}`},
		"template_symbols":        {providers + "Microsoft.Network/routeTables/c", `"tags":{"is":"name"}`},
		"template_options":        {deployments + "d", `"code":"InvalidRequestContent"`},
		"template_unknowns":       {whatIf, `"[PARAMETERS('P')]" & "[tryGet(reference('m').outputs, 'b', 'value')]"`},
		"template_spaces":         {deployments + "d", `"provisioningState":"Failed"`},
		"template_secure_output":  {deployments + "d", `"outputs":{"o":{"type":"Securestring"}}`},
		"template_unsimulated":    {deployments + "d", `"p":{"type":"String","value":"default"}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file, err := os.ReadFile("testdata/bbe6b6ae/" + name + ".json")
			succeed(t, err)
			state := string(file)
			for _, when := range []string{"loaded", "saved and loaded again"} {
				sim, err := loadText(state)
				succeed(t, err)
				path := "/subscriptions/" + sim.Account().SubscriptionID + test.path + "?api-version=2025-09-01"
				_, got := newCaller(t, sim).call(http.MethodGet, path, "")
				for want := range strings.SplitSeq(test.want, " & ") {
					if !strings.Contains(got, want) {
						t.Errorf("%s: the response is %s, want it to contain %s", when, got, want)
					}
				}
				state = saved(t, sim)
			}
		})
	}
}
