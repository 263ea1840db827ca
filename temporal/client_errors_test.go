package temporal

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	querypb "go.temporal.io/api/query/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// overdue is a context whose deadline has passed, but whose timer has not fired yet.
type overdue struct{ context.Context }

func (overdue) Deadline() (time.Time, bool) { return time.Unix(0, 0), true }

func TestOnlyTheCallersContextIsAddedToAnError(t *testing.T) {
	t.Parallel()
	running, stop := context.WithTimeout(t.Context(), time.Hour)
	defer stop()
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	expired := overdue{t.Context()}
	stopped, late := serviceerror.NewCanceled("stopped"), serviceerror.NewDeadlineExceeded("late")
	unlisted := func(err error) error {
		return &endpoint.Error{Op: opRecover, Found: "cannot list its runs", Err: errors.Join(endpoint.CodeUnavailable, err)}
	}
	for name, test := range map[string]struct {
		ctx   context.Context
		err   error
		code  endpoint.Code
		added error // nil if the error must be returned as it is
	}{
		"canceled":           {canceled, stopped, endpoint.CodeCanceled, context.Canceled},
		"canceled Update":    {canceled, client.NewWorkflowUpdateServiceTimeoutOrCanceledError(errors.New("EOF")), endpoint.CodeCanceled, context.Canceled},
		"canceled list":      {canceled, unlisted(stopped), endpoint.CodeCanceled, context.Canceled},
		"deadline":           {expired, late, endpoint.CodeTimeout, context.DeadlineExceeded},
		"deadline of a list": {expired, unlisted(late), endpoint.CodeUnavailable, context.DeadlineExceeded},
		"SDK's timeout":      {running, late, endpoint.CodeUnexpected, nil},
		"closed connection":  {t.Context(), stopped, endpoint.CodeUnexpected, nil},
		"response":           {canceled, serviceerror.NewNotFound("no run"), endpoint.CodeUnexpected, nil},
		"context's error":    {canceled, context.Canceled, endpoint.CodeCanceled, nil},
		"success":            {canceled, nil, "", nil},
	} {
		got := withContextError(test.ctx, test.err)
		if code := endpoint.CodeOf(got); code != test.code || fmt.Sprint(got) != fmt.Sprint(test.err) || !errors.Is(got, test.err) {
			t.Errorf("%s: got %v with the code %q, want %v with %q", name, got, code, test.err, test.code)
		}
		if test.added == nil && got != test.err {
			t.Errorf("%s: got %#v, want the unchanged error", name, got)
		}
		if test.added != nil && !errors.Is(got, test.added) {
			t.Errorf("%s: %v does not match %v", name, got, test.added)
		}
	}
}

// canceledRecovery is a server with a closed workflow. The caller cancels while the client reads that workflow.
type canceledRecovery struct {
	overloaded
	cancel context.CancelFunc
}

func (*canceledRecovery) QueryWorkflowWithOptions(context.Context, *client.QueryWorkflowWithOptionsRequest) (*client.QueryWorkflowWithOptionsResponse, error) {
	return &client.QueryWorkflowWithOptionsResponse{QueryRejected: &querypb.QueryRejected{}}, nil
}

func (s *canceledRecovery) DescribeWorkflow(context.Context, string, string) (*client.WorkflowExecutionDescription, error) {
	s.cancel()
	return nil, serviceerror.NewCanceled("stopped")
}

func TestCancelWhileReadingAClosedWorkflow(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(context.Context, *Client) error{
		"Set":    func(ctx context.Context, c *Client) error { return c.Set(ctx, "production") },
		"Status": func(ctx context.Context, c *Client) error { _, err := c.Status(ctx, "production"); return err },
	} {
		ctx, cancel := context.WithCancel(t.Context())
		err := call(ctx, NewClient(&canceledRecovery{overloaded{noRun: true}, cancel}, "fleets", nil))
		if code := endpoint.CodeOf(err); code != endpoint.CodeCanceled || !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %v with the code %q, want a cancellation", name, err, code)
		}
	}
}
