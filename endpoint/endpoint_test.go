package endpoint_test

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestFromSnapshotBehavesLikeTheOriginal(t *testing.T) {
	t.Parallel()
	clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	got, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
	noError(t, err)
	results := func(ep *endpoint.Endpoint) []any {
		dsn, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		noError(t, err)
		return []any{ep.Snapshot(), ep.Status(), ep.FullSpec(), ep.String(), dsn}
	}
	if diff := cmp.Diff(results(got.Endpoint), results(endpoint.FromSnapshot(got.Endpoint.Snapshot()))); diff != "" {
		t.Errorf("(-original +fake):\n%s", diff)
	}
}

func TestMethodsWithoutAClientDoNotPanic(t *testing.T) {
	t.Parallel()
	for _, fake := range []any{new(endpoint.Endpoint), endpoint.FromSnapshot(endpoint.EndpointSnapshot{}), new(endpoint.EndpointService)} {
		value := reflect.ValueOf(fake)
		for i := range value.NumMethod() {
			method := value.Method(i)
			var args []reflect.Value
			for in := range method.Type().Ins() {
				args = append(args, reflect.Zero(in))
			}
			results := method.Call(args)
			if len(args) == 0 || args[0].Type() != reflect.TypeFor[context.Context]() {
				continue
			}
			if err, _ := results[len(results)-1].Interface().(error); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Errorf("%T.%s returned %v, want ErrInvalidArgument", fake, value.Type().Method(i).Name, err)
			}
		}
	}
	if _, err := new(endpoint.EndpointService).NewListEndpointsPager(nil).NextPage(t.Context()); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("the pager returned %v, want ErrInvalidArgument", err)
	}
}

func TestParseStatus(t *testing.T) {
	t.Parallel()
	valid := map[string]endpoint.Status{" active\n": endpoint.StatusActive, "Not registered": ""}
	for _, status := range endpoint.PossibleStatusValues() {
		valid[string(status)], valid[status.String()] = status, status
	}
	for text, want := range valid {
		if got, err := endpoint.ParseStatus(text); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
	for _, text := range []string{"", "Rejected", "Activ"} {
		if _, err := endpoint.ParseStatus(text); !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("%q: got %v, want ErrInvalidArgument", text, err)
		}
	}
}

func TestWithProgressReceivesTheEventsOfItsCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var ofClient, outer, inner []endpoint.Event
		into := func(events *[]endpoint.Event) func(endpoint.Event) {
			return func(e endpoint.Event) { *events = append(*events, e) }
		}
		clouds := fixture.ForTest(t, &endpointtest.Options{
			Cluster: simulator.Cluster{JustCreated: true}, EndpointOptions: endpoint.ClientOptions{Progress: into(&ofClient)},
		})
		ctx := endpoint.WithProgress(endpoint.WithProgress(t.Context(), into(&outer)), nil)
		ep, err := clouds.Client.Connect(endpoint.WithProgress(ctx, into(&inner)), clouds.Spec, nil)
		noError(t, err)
		ofConnect := ofClient
		_, err = ep.Verify(ctx, nil)
		noError(t, err)
		noError(t, clouds.Client.Disconnect(ctx, clouds.Spec, nil))
		for result := range clouds.Client.ConnectAll(ctx, []endpoint.Spec{clouds.Spec}, nil) {
			noError(t, result.Err)
		}
		if diff := cmp.Diff(ofConnect, inner) + cmp.Diff(ofClient, outer); diff != "" || inner[0].Step != endpoint.StepService {
			t.Errorf("got %v, want the client's events, starting with the service:\n%s", inner, diff)
		}
	})
}

func TestDisconnectReportsWhatItDeleted(t *testing.T) {
	t.Parallel()
	const active, refuse = simulator.EndpointStateActive, simulator.FaultKindRefuse
	both, azure := endpoint.Deleted{PrivateEndpoint: true, Registration: true}, endpoint.Deleted{PrivateEndpoint: true}
	for name, test := range map[string]struct {
		state simulator.EndpointState
		fault simulator.Fault
		want  endpoint.Deleted
		err   error
	}{
		"absent":          {},
		"active":          {state: active, want: both},
		"discovered":      {state: simulator.EndpointStateDiscovered, want: azure},
		"lost in Azure":   {active, simulator.Fault{Kind: simulator.FaultKindLoseReply, Cloud: "azure"}, both, nil},
		"lost in TiDB":    {active, simulator.Fault{Kind: simulator.FaultKindLoseReply, Cloud: "tidbcloud"}, both, nil},
		"denied by Azure": {active, simulator.Fault{Kind: refuse, Cloud: "azure", Status: 403, Code: "AuthorizationFailed", Times: -1}, endpoint.Deleted{}, endpoint.ErrPermission},
		"denied by TiDB":  {active, simulator.Fault{Kind: refuse, Cloud: "tidbcloud", Status: 403, Times: -1}, azure, endpoint.ErrPermission},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: test.state})
				if test.fault.Method = "DELETE"; test.fault.Kind != "" {
					noError(t, clouds.Simulator.InjectFault(test.fault))
				}
				got := both // must be overwritten
				if err := clouds.Client.Disconnect(t.Context(), clouds.Spec, &endpoint.DisconnectOptions{Deleted: &got}); got != test.want || !errors.Is(err, test.err) {
					t.Errorf("got %+v, %v; want %+v, %v", got, err, test.want, test.err)
				}
			})
		})
	}
}
