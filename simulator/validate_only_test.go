package simulator_test

import (
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// lastRequest returns the newest journal entry of a request.
func lastRequest(sim *simulator.Simulator) (last simulator.Entry) {
	for _, e := range sim.Journal() {
		if e.Method != "" {
			last = e
		}
	}
	return last
}

func TestValidateOnlyIsABoolean(t *testing.T) {
	t.Parallel()
	type outcome struct {
		status             int
		changed, validated bool
	}
	validated, written, rejected := outcome{200, false, true}, outcome{200, true, false}, outcome{400, false, false}
	requests := map[string]string{
		"POST clusters": `{"displayName":"second","regionId":"azure-eastus2","port":4000,"rootPassword":"password123",` +
			`"tidbNodeSetting":{"nodeSpecKey":"8C32G","tidbNodeGroups":[{"nodeCount":1}]},"tikvNodeSetting":{"nodeSpecKey":"8C32G","nodeCount":3,"storageSizeGi":200}}`,
		"PATCH clusters/$C":                                             `{"displayName":"renamed"}`,
		"DELETE clusters/$C":                                            "",
		"POST clusters/$C/tidbNodeGroups":                               `{"displayName":"third","nodeCount":1}`,
		"PATCH clusters/$C/tidbNodeGroups/$R":                           `{"nodeCount":3}`,
		"DELETE clusters/$C/tidbNodeGroups/$R":                          "",
		"POST clusters/$C/tidbNodeGroups/$G/privateEndpointConnections": `{"endpointId":"$E"}`,
	}
	for request, body := range requests {
		for query, want := range map[string]outcome{
			"validateOnly=true": validated, "validateOnly=True": validated, "validateOnly=1": validated,
			"validateOnly=False": written, "validateOnly=0": written, "validateOnly=": written,
			"validateOnly=yes": rejected, "validateOnly=%20true": rejected,
			"validate_only=true": validated, "validate_only=false": written, "validate_only=yes": rejected,
		} {
			w := simtest.New(t, simulator.Durations{})
			key := w.Sim.Account().APIKey
			_, group := w.TiDBAs(key, "POST", "clusters/"+w.Cluster.ClusterID+"/tidbNodeGroups", `{"displayName":"reports","nodeCount":1}`)
			w.PutEndpoint("pe", w.Cluster.ServiceID)
			w.Sim.Advance(time.Hour)
			groupID, _ := group["tidbNodeGroupId"].(string)
			expand := strings.NewReplacer("$C", w.Cluster.ClusterID, "$G", w.Cluster.NodeGroupID, "$R", groupID, "$E", w.Net+"/privateEndpoints/pe").Replace
			method, path, _ := strings.Cut(expand(request), " ")

			state := func() []any {
				_, clusters := w.TiDBAs(key, "GET", "clusters", "")
				return []any{clusters, w.Sim.Snapshot().Connections}
			}
			before := state()
			status, _ := w.TiDBAs(key, method, path+"?"+query, expand(body))
			journaled := lastRequest(w.Sim).ValidateOnly
			w.Sim.Advance(time.Hour)
			if got := (outcome{status, !reflect.DeepEqual(before, state()), journaled}); got != want {
				t.Errorf("%s?%s: got %+v, want %+v", request, query, got, want)
			}
		}
	}
}

func TestRouteWithoutValidateOnlyWrites(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	status, _ := w.TiDBAs(w.Sim.Account().APIKey, "POST", "clusters/"+w.Cluster.ClusterID+":pauseCluster?validateOnly=true", "{}")
	if state := w.Sim.Snapshot().Clusters[0].State; status != http.StatusOK || state != "PAUSING" || lastRequest(w.Sim).ValidateOnly {
		t.Errorf("status %d, the cluster is %s, journal entry %+v; want a write that pauses the cluster", status, state, lastRequest(w.Sim))
	}
}

func TestFaultsParseValidateOnly(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	for _, fault := range []simulator.Fault{
		{Path: "privateEndpointConnections?validateOnly=1", Status: 500, MayMiss: true}, // never matches
		{Operation: simulator.OperationRegistration, Status: 502},
		{Operation: simulator.OperationValidation, Status: 503},
	} {
		if err := w.Sim.InjectFault(fault); err != nil {
			t.Fatal(err)
		}
	}
	validation, _ := w.TiDB("POST", "privateEndpointConnections?validate_only=True", "{}")
	registration, _ := w.TiDB("POST", "privateEndpointConnections?validateOnly=False", "{}")
	if validation != 503 || registration != 502 {
		t.Errorf("the validation got %d and the registration %d, want 503 and 502", validation, registration)
	}
}
