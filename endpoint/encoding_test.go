package endpoint_test

import (
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func throughJSON[T any](t *testing.T, value T) (decoded T, text string) {
	t.Helper()
	data, err := json.Marshal(value)
	fixture.Check(t, err)
	fixture.Check(t, json.Unmarshal(data, &decoded))
	return decoded, string(data)
}

// wantRoundTrip checks that a value survives JSON, and that its JSON contains the parts.
func wantRoundTrip[T any](t *testing.T, value T, parts ...string) T {
	t.Helper()
	decoded, text := throughJSON(t, value)
	if diff := cmp.Diff(value, decoded); diff != "" {
		t.Errorf("%T (-original +decoded):\n%s", value, diff)
	}
	if _, again := throughJSON(t, decoded); again != text {
		t.Errorf("encoded again as %s, want %s", again, text)
	}
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s does not contain %s", text, part)
		}
	}
	return decoded
}

// wantEmbeddable checks the JSON of a struct that embeds a failed result and has the field Team.
func wantEmbeddable(t *testing.T, row any, code endpoint.Code) {
	t.Helper()
	data, err := json.Marshal(row)
	fixture.Check(t, err)
	var got struct {
		Team string
		Err  struct {
			Found string
			Err   struct{ Code endpoint.Code }
		}
	}
	fixture.Check(t, json.Unmarshal(data, &got))
	if got.Team != "sales" || got.Err.Found == "" || got.Err.Err.Code != code {
		t.Errorf("got %s, want the team, the error's text and the code %s", data, code)
	}
	if diff := cmp.Diff(row, row); diff != "" { // panics on unexported fields
		t.Error(diff)
	}
}

func TestListSurvivesJSON(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		for _, state := range simulator.PossibleEndpointStates() {
			_, err := clouds.AddEndpoint(string(state), state)
			fixture.Check(t, err)
		}
		all, err := clouds.Client.List(t.Context(), nil)
		fixture.Check(t, err)
		wantRoundTrip(t, all, `"Name":"Gone"`, `"Err":null`)
		type row struct {
			endpoint.Listed
			Team string
		}
		wantRoundTrip(t, row{all[0], "sales"}, `"Team":"sales"`)
		wantRoundTrip(t, endpoint.Listed{}, `"Endpoint":null`)
		if cmp.Equal(all[0].Endpoint, all[1].Endpoint) || cmp.Equal(all[0], endpoint.Listed{}) {
			t.Error("different endpoints are equal")
		}

		fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Status: 503, Times: -1}))
		all, _ = clouds.Client.List(t.Context(), nil)
		wantEmbeddable(t, row{all[0], "sales"}, endpoint.CodeUnavailable)
		if got := wantRoundTrip(t, all[0].Endpoint).String(); got != "Active (Unknown)" {
			t.Errorf("during the outage: decoded %s", got)
		}

		clouds.Simulator.ClearFaults()
		fixture.Check(t, all[0].Endpoint.Refresh(t.Context(), nil))
		if got := all[0].Endpoint.String(); got != "Active (Active)" {
			t.Errorf("after the outage: got %s", got)
		}
	})
}

func TestResultsSurviveJSON(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateRejected})
		ctx, spec := t.Context(), clouds.Spec
		service, err := clouds.Client.Service(ctx, spec.NodeGroup, nil)
		fixture.Check(t, err)
		if err := wantRoundTrip(t, service, `"Region":"eastus2"`).Refresh(ctx, nil); !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("refreshing a decoded service: got %v, want ErrInvalidArgument", err)
		}

		entry := fleetfile.Entry{Endpoint: spec.EndpointID.Name, Cluster: spec.NodeGroup.Cluster, Subnet: spec.SubnetID.String()}
		plan, err := fleetfile.NewPlan(ctx, clouds.Client, &fleetfile.File{Endpoints: []fleetfile.Entry{entry}}, nil)
		fixture.Check(t, err)
		if !cmp.Equal(plan, plan) || cmp.Equal(plan, &fleetfile.Plan{}) {
			t.Error("a plan must equal itself and differ from an empty plan")
		}
		result, _ := plan.Apply(ctx, nil)
		for _, item := range []fleetfile.Item{plan.Entries[0], result.Entries[0]} {
			wantEmbeddable(t, struct {
				fleetfile.Item
				Team string
			}{item, "sales"}, endpoint.CodeUnusable)
		}

		specs := []endpoint.Spec{spec}
		wantEmbeddable(t, struct {
			endpoint.PlanAllResult
			Team string
		}{slices.Collect(clouds.Client.PlanAll(ctx, specs, nil))[0], "sales"}, endpoint.CodeUnusable)
		wantEmbeddable(t, struct {
			endpoint.ConnectAllResult
			Team string
		}{slices.Collect(clouds.Client.ConnectAll(ctx, specs, nil))[0], "sales"}, endpoint.CodeUnusable)
	})
}

func TestEmbeddedNilPointersInJSON(t *testing.T) {
	t.Parallel()
	for _, value := range []any{&struct{ *endpoint.Endpoint }{}, &struct{ *endpoint.EndpointService }{}} {
		if data, err := json.Marshal(value); err != nil || string(data) != "null" {
			t.Errorf("encoding %T: got %s and %v, want null", value, data, err)
		}
		var invalid *json.InvalidUnmarshalError
		if err := json.Unmarshal([]byte("{}"), value); !errors.As(err, &invalid) {
			t.Errorf("decoding %T: got %v, want an InvalidUnmarshalError", value, err)
		}
	}
}

func TestValuesInLogs(t *testing.T) {
	t.Parallel()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDisconnected, Simulator: simulator.Options{Clock: simulator.Manual()}})
	listed, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
	fixture.Check(t, err)
	service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
	fixture.Check(t, err)
	for _, test := range []struct {
		value      any
		text, json string
	}{
		{listed, "tidb (Disconnected)", `"Name":"tidb"`},
		{listed.Endpoint, "tidb (Disconnected)", `"State":"Disconnected"`},
		{service, listed.Service.NodeGroup.String() + " (Active)", `"Status":"ACTIVE"`},
		{(*endpoint.Endpoint)(nil), "value=<nil>", `"value":null`},
	} {
		var asText, asJSON strings.Builder
		slog.New(slog.NewTextHandler(&asText, nil)).Info("read", "value", test.value)
		slog.New(slog.NewJSONHandler(&asJSON, nil)).Info("read", "value", test.value)
		if !strings.Contains(asText.String(), test.text) || !strings.Contains(asJSON.String(), test.json) {
			t.Errorf("want %s and %s in:\n%s%s", test.text, test.json, &asText, &asJSON)
		}
	}
}

func TestStoredEndpointResumesAfterItsCreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		clouds.Spec.Tags = map[string]string{"team": "not-for-logs"}
		service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		fixture.Check(t, err)
		created, err := service.CreateEndpoint(t.Context(), clouds.Spec, nil)
		fixture.Check(t, err)
		loaded := wantRoundTrip(t, created)
		if _, text := throughJSON(t, created); strings.Contains(text, "not-for-logs") {
			t.Errorf("the JSON contains a tag: %s", text)
		}
		if got := loaded.FullSpec().NodeGroup; got != clouds.Spec.NodeGroup {
			t.Errorf("FullSpec has the node group %v, want %v", got, clouds.Spec.NodeGroup)
		}

		connected, err := clouds.Client.Connect(t.Context(), loaded.FullSpec(), nil)
		fixture.Check(t, err)
		clouds.Simulator.Journal().AssertWrites(t, "PUT privateEndpoints/tidb", "POST privateEndpointConnections")
		if _, text := throughJSON(t, connected); !strings.HasSuffix(text, `"State":"Active"}`) {
			t.Errorf("the JSON of a listed endpoint has a new field: %s", text)
		}
	})
}
