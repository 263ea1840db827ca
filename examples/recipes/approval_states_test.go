package recipes

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// handled is the expected result of a sample.
type handled struct {
	errorText    string // a part of the error, or "" for success
	registration string // the status in TiDB Cloud 15 minutes later, or "" for none
}

// handler calls a sample.
type handler func(context.Context, *endpointtest.Clouds, *endpoint.EndpointService) error

func wantErrorText(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Fatalf("got the error %v, want %q", err, want)
	}
}

// inEveryState calls a sample with the deadline of a request handler, once for each endpoint state.
func inEveryState(t *testing.T, handle handler, results map[simulator.EndpointState]handled) {
	t.Helper()
	for _, state := range simulator.PossibleEndpointStates() {
		t.Run(string(state), func(t *testing.T) {
			want, ok := results[state]
			if !ok {
				t.Fatal("the state has no expected result")
			}
			synctest.Test(t, func(t *testing.T) {
				clouds := sharedClouds(t, &endpointtest.Options{EndpointState: state, EndpointOptions: endpoint.ClientOptions{FailFast: true}})
				ctx, cancel := context.WithTimeout(t.Context(), 25*time.Second)
				defer cancel()
				service, err := clouds.ClientWithoutAzure.Service(ctx, clouds.Spec.NodeGroup, nil)
				wantErrorText(t, err, "")
				err = handle(ctx, clouds, service)
				time.Sleep(15 * time.Minute)
				wantErrorText(t, err, want.errorText)
				registration := ""
				for _, c := range inGroup(clouds, "network").Connections {
					registration += c.State
				}
				if registration != want.registration {
					t.Errorf("got the registration %q, want %q", registration, want.registration)
				}
			})
		})
	}
}

func reviewing(approve bool) handler {
	return func(ctx context.Context, clouds *endpointtest.Clouds, service *endpoint.EndpointService) error {
		return review(ctx, service, clouds.Spec.ID().String(), "10.0.0.4", approve)
	}
}

func TestApprovalInEveryState(t *testing.T) {
	inEveryState(t, reviewing(true), map[simulator.EndpointState]handled{
		"Creating":     {"try again later", "DISCOVERED"},
		"Discovered":   {"", "ACTIVE"},
		"Pending":      {"", "ACTIVE"},
		"Active":       {"", "ACTIVE"},
		"Failed":       {"the acceptance failed", "FAILED"},
		"Rejected":     {"re-create", "DISCOVERED"},
		"Disconnected": {"", "ACTIVE"}, // only Azure shows that it is broken
		"Gone":         {"", "ACTIVE"},
		"Deleting":     {"being deleted", ""},
		"WrongAddress": {"has registered 192.0.2.1", "ACTIVE"},
	})
}

func TestDeclineInEveryState(t *testing.T) {
	accepted := handled{"cannot be declined", "ACTIVE"}
	inEveryState(t, reviewing(false), map[simulator.EndpointState]handled{
		"Creating": {"not listed", "DISCOVERED"}, "Rejected": {},
		"Discovered": {}, "Failed": {}, "Deleting": {},
		"Pending": accepted, "Active": accepted, "Disconnected": accepted, "Gone": accepted, "WrongAddress": accepted,
	})
}

func TestWithdrawalInEveryState(t *testing.T) {
	inEveryState(t, func(ctx context.Context, clouds *endpointtest.Clouds, service *endpoint.EndpointService) error {
		return withdraw(ctx, service, clouds.Spec.ID().String())
	}, map[simulator.EndpointState]handled{
		"Creating": {"not confirmed", "DISCOVERED"}, "Rejected": {},
		"Discovered": {}, "Pending": {}, "Active": {}, "Failed": {}, "Disconnected": {}, "Gone": {}, "Deleting": {}, "WrongAddress": {},
	})
}

func TestRequestInEveryState(t *testing.T) {
	inEveryState(t, func(ctx context.Context, clouds *endpointtest.Clouds, _ *endpoint.EndpointService) error {
		// A creation takes longer than a request handler may.
		return request(context.WithoutCancel(ctx), clouds.Azure, clouds.ServiceID.String(), clouds.Spec.SubnetID, io.Discard)
	}, map[simulator.EndpointState]handled{
		"Creating":     {"is Updating", "DISCOVERED"},
		"Discovered":   {"", "DISCOVERED"},
		"Pending":      {"", "ACTIVE"},
		"Active":       {"", "ACTIVE"},
		"Rejected":     {"is Rejected", "DISCOVERED"},
		"Disconnected": {"is Disconnected", "ACTIVE"},
		// Only TiDB Cloud shows these problems.
		"Failed": {"", "FAILED"}, "Deleting": {}, "Gone": {"", "ACTIVE"}, "WrongAddress": {"", "ACTIVE"},
	})
}

func TestRequestDoesNotReuseAnotherEndpoint(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	service := clouds.Simulator.AddCluster(simulator.Cluster{}).ServiceID
	wantErrorText(t, request(t.Context(), clouds.Azure, service, clouds.Spec.SubnetID, io.Discard), "another service or subnet")
	subnet, err := privatelink.ParseSubnetID(clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other"}))
	wantErrorText(t, err, "")
	wantErrorText(t, request(t.Context(), clouds.Azure, clouds.ServiceID.String(), subnet, io.Discard), "another service or subnet")
}

func TestDeclineWithAReadOnlyKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered})
		service, err := clouds.ClientWithoutAzure.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		wantErrorText(t, err, "")
		wantErrorText(t, clouds.Simulator.InjectFault(simulator.Fault{Method: "POST", Status: 403, Times: -1}), "")
		if err := reviewing(false)(t.Context(), clouds, service); endpoint.CodeOf(err) != endpoint.CodePermissionDenied {
			t.Errorf("got %v, want PermissionDenied", err)
		}
	})
}

func TestWithdrawalOfAHiddenRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lag := simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{ReadLag: lag}})
		id, ip := requestTwice(t, clouds)
		service, err := clouds.ClientWithoutAzure.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		wantErrorText(t, err, "")
		wantErrorText(t, review(t.Context(), service, id, ip, true), "")
		wantErrorText(t, withdraw(t.Context(), service, id), "not confirmed")
		time.Sleep(2 * time.Minute)
		// The stale list shows the new registration by now.
		wantErrorText(t, withdraw(t.Context(), service, id), "")
		if got := inGroup(clouds, "network").Connections[0].State; got != "DELETING" {
			t.Errorf("the registration is %s, want DELETING", got)
		}
	})
}
