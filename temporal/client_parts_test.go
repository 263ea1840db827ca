package temporal

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// partsServer records the arguments of Updates.
type partsServer struct {
	client.Client
	parts    []any
	rejected int // the number of the Update that fails, counted from 1
}

func (s *partsServer) UpdateWorkflow(_ context.Context, options client.UpdateWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	if s.parts = append(s.parts, options.Args[0]); len(s.parts) == s.rejected {
		return nil, rejection(&endpoint.Error{Op: "check", Found: "no room", Err: endpoint.ErrConflict})
	}
	return completedUpdate{}, nil
}

func idsOf(specs []endpoint.Spec) (ids []EndpointID) {
	for _, s := range specs {
		ids = append(ids, s.ID())
	}
	return ids
}

// checkParts checks that the parts contain a list in its order, and that ten of them fit into one
// message, together with the largest input of a step.
func checkParts[T any](t *testing.T, want []T, parts int, call func(*Client, context.Context, string, ...T) error) {
	t.Helper()
	var server partsServer
	err := call(NewClient(&server, "fleets", nil), t.Context(), "production", want...)
	var got []T
	for _, part := range server.parts {
		if size := jsonSize(part); 10*size+maxPayload > 4<<20 {
			t.Errorf("a part has %d bytes", size)
		}
		got = append(got, part.([]T)...)
	}
	if err != nil || !reflect.DeepEqual(got, want) || len(server.parts) != parts {
		t.Errorf("got %d of %d elements in %d parts and the error %v, want %d parts", len(got), len(want), len(server.parts), err, parts)
	}
}

func TestLargeCallsAreSentInParts(t *testing.T) {
	t.Parallel()
	checkParts(t, nil, 1, (*Client).Set)
	checkParts(t, many(400), 1, (*Client).Set)
	checkParts(t, many(3000), 7, (*Client).Set)
	checkParts(t, tagged(0, 400), 3, (*Client).Set)
	checkParts(t, idsOf(many(1000)), 1, (*Client).Remove)
	checkParts(t, idsOf(many(3000)), 2, (*Client).Remove)
	checkParts(t, idsOf(many(3000)), 2, (*Client).Release)
	checkParts(t, idsOf(many(3000)), 2, (*Client).LookNow)
}

func TestFailedPartEndsTheCall(t *testing.T) {
	t.Parallel()
	for _, rejected := range []int{1, 3} {
		server := &partsServer{rejected: rejected}
		err := NewClient(server, "fleets", nil).Set(t.Context(), "production", many(3000)...)
		accepted, want := 0, "check: no room"
		for _, part := range server.parts[:rejected-1] {
			accepted += len(part.([]endpoint.Spec))
		}
		if accepted > 0 {
			want = fmt.Sprintf("the first %d specs were accepted, and then: %s", accepted, want)
		}
		if endpoint.CodeOf(err) != endpoint.CodeConflict || err.Error() != want || len(server.parts) != rejected {
			t.Errorf("got %q after %d parts, want %q after %d", err, len(server.parts), want, rejected)
		}
	}
}

func TestInvalidLargeCallSendsNothing(t *testing.T) {
	t.Parallel()
	specs, huge := many(1000), spec(strings.Repeat("x", 300_000))
	for want, call := range map[string]func(*Client) error{
		"10.7.0": func(c *Client) error {
			return c.Set(t.Context(), "a", append(slices.Clip(specs), at("b", "10.7.0"))...)
		},
		"(index 1000)":    func(c *Client) error { return c.Set(t.Context(), "a", append(slices.Clip(specs), specs[0])...) },
		"10001 endpoints": func(c *Client) error { return c.Set(t.Context(), "a", many(10_001)...) },
		"spec at index 0": func(c *Client) error { return c.Set(t.Context(), "a", huge) },
		"ID at index 1": func(c *Client) error {
			return c.Remove(t.Context(), "a", specs[0].ID(), spec(strings.Repeat("x", maxID)).ID())
		},
		"needs a subscription": func(c *Client) error { return c.Release(t.Context(), "a", append(idsOf(many(3000)), EndpointID{})...) },
	} {
		var server partsServer
		err := call(NewClient(&server, "fleets", nil))
		if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), want) || len(server.parts) > 0 {
			t.Errorf("got %v after %d Updates, want an invalid argument with %q", err, len(server.parts), want)
		}
	}
}
