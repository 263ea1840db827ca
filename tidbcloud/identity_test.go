package tidbcloud_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Every method returns an error if a successful response is for a different resource.
func TestReplyAboutSomethingElse(t *testing.T) {
	t.Parallel()
	unnamed := map[string]bool{ // what they ask for has no name yet, or any name
		"ListClusters": true, "ListClusters filtered": true, "ValidateCluster": true, "ListPrivateEndpointConnections everywhere": true,
	}
	// A cluster, a changed cluster, a connection that was just created, and lists.
	const other = `{"clusterId":"9","displayName":"others"}`
	bodies := []string{
		other, `{"cluster":` + other + `}`, `{"clusterId":"` + clusterID + `","privateEndpointConnectionId":"3","tidbNodeGroupId":"` + nodeGroupID + `","endpointId":"pe-9"}`,
		`{"tidbNodeGroups":[{"tidbNodeGroupId":"1"},` + other + `]}`, `{"privateEndpointConnections":[{"endpointId":"pe"},` + other + `]}`,
	}
	for _, op := range operations {
		refused := 0
		for _, body := range bodies {
			service := replies(reply{Body: body})
			err := op.call(t.Context(), newClient(t, service))
			if err == nil || !strings.Contains(err.Error(), "the response is for a different resource: ") {
				continue
			}
			refused++
			if !errors.Is(err, tidbcloud.ErrTemporary) || errors.Is(err, tidbcloud.ErrNotFound) {
				t.Errorf("%s: error %v, want ErrTemporary alone", op.name, err)
			}
		}
		if (refused == 0) != unnamed[op.name] {
			t.Errorf("%s: %d of %d replies about something else are refused", op.name, refused, len(bodies))
		}
	}
}

// A response may omit the resource's ID or return it in a different case.
func TestReplyAboutTheSame(t *testing.T) {
	t.Parallel()
	for _, body := range []string{
		`{"privateEndpointConnectionId":"3"}`,
		`{"privateEndpointConnectionId":"3","clusterId":"","tidbNodeGroupId":null,"endpointId":"` + strings.ToUpper(endpointID) + `"}`,
	} {
		got, err := newClient(t, replies(reply{Body: body})).CreatePrivateEndpointConnection(t.Context(), clusterID, nodeGroupID, parameters, nil)
		if err != nil || got.PrivateEndpointConnectionID != "3" {
			t.Errorf("%s: %+v, %v", body, got, err)
		}
	}
}

// A response for another connection does not finish a deletion.
func TestWaitMeetsAReplyAboutAnotherConnection(t *testing.T) {
	t.Parallel()
	service := replies(reply{Body: `{}`}, reply{Body: `{"privateEndpointConnectionId":"9","endpointState":"DELETING"}`}, notFound)
	poller, err := newClient(t, service).BeginDeletePrivateEndpointConnection(t.Context(), clusterID, nodeGroupID, connectionID, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.Poll(t.Context()); !errors.Is(err, tidbcloud.ErrTemporary) || poller.Done() {
		t.Errorf("error %v, done: %t", err, poller.Done())
	}
	if _, err := poller.Poll(t.Context()); err != nil || !poller.Done() {
		t.Errorf("the poller cannot go on: %v", err)
	}
}

// A response for a different resource marks the method's span as failed.
func TestSpanTellsOfAReplyAboutSomethingElse(t *testing.T) {
	t.Parallel()
	failures := map[string]string{}
	provider := tracing.NewProvider(func(string, string) tracing.Tracer {
		return tracing.NewTracer(func(ctx context.Context, span string, _ *tracing.SpanOptions) (context.Context, tracing.Span) {
			return ctx, tracing.NewSpan(tracing.SpanImpl{SetStatus: func(_ tracing.SpanStatus, text string) { failures[span] = text }})
		}, nil)
	}, nil)
	client := mustClient(t, &tidbcloud.ClientOptions{
		Transport: replies(reply{Body: `{"clusterId":"9"}`}), TracingProvider: provider,
	})
	if _, err := client.GetCluster(t.Context(), clusterID, nil); !strings.Contains(failures["Client.GetCluster"], "different resource: cluster 9") {
		t.Errorf("error %v, but the spans have %q", err, failures)
	}
}
