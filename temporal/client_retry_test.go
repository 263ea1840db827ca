package temporal

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// overloaded is a Temporal server that fails its first calls.
type overloaded struct {
	client.Client
	err      error
	failures int
	noRun    bool
}

func (s *overloaded) respond() error {
	if s.failures == 0 {
		return nil
	}
	s.failures--
	return s.err
}

func (s *overloaded) QueryWorkflowWithOptions(context.Context, *client.QueryWorkflowWithOptionsRequest) (*client.QueryWorkflowWithOptionsResponse, error) {
	return &client.QueryWorkflowWithOptionsResponse{QueryResult: emptyResult{}}, s.respond()
}

func (s *overloaded) UpdateWorkflow(context.Context, client.UpdateWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	if s.noRun {
		return nil, serviceerror.NewNotFound("no run")
	}
	return completedUpdate{}, s.respond()
}

func (*overloaded) DescribeWorkflow(context.Context, string, string) (*client.WorkflowExecutionDescription, error) {
	return nil, serviceerror.NewNotFound("no run")
}

func (*overloaded) NewWithStartWorkflowOperation(client.StartWorkflowOptions, any, ...any) client.WithStartWorkflowOperation {
	return nil
}

func (s *overloaded) UpdateWithStartWorkflow(context.Context, client.UpdateWithStartWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	return completedUpdate{}, s.respond()
}

type emptyResult struct{}

func (emptyResult) HasValue() bool { return false }
func (emptyResult) Get(any) error  { return nil }

type completedUpdate struct{ client.WorkflowUpdateHandle }

func (completedUpdate) Get(context.Context, any) error { return nil }

func TestClientRetriesTransientFailures(t *testing.T) {
	t.Parallel()
	notReady := serviceerror.NewWorkflowNotReady("the task has failed")
	denied := serviceerror.NewPermissionDenied("denied", "")
	set := func(ctx context.Context, c *Client) error { return c.Set(ctx, "production", spec("a")) }
	status := func(ctx context.Context, c *Client) error {
		_, err := c.Status(ctx, "production")
		return err
	}
	for name, test := range map[string]struct {
		server  overloaded
		call    func(context.Context, *Client) error
		timeout time.Duration
		want    error
		takes   time.Duration
	}{
		"no failure":       {overloaded{}, set, time.Hour, nil, 0},
		"update":           {overloaded{err: notReady, failures: 2}, set, time.Hour, nil, 2 * time.Second},
		"start":            {overloaded{err: notReady, failures: 2, noRun: true}, set, time.Hour, nil, 2 * time.Second},
		"query":            {overloaded{err: notReady, failures: 2}, status, time.Hour, nil, 2 * time.Second},
		"query times out":  {overloaded{err: serviceerror.NewDeadlineExceeded("late"), failures: 1}, status, time.Hour, nil, time.Second},
		"stuck":            {overloaded{err: notReady, failures: 100}, set, time.Hour, endpoint.CodeNotReady, 30 * time.Second},
		"earlier deadline": {overloaded{err: notReady, failures: 100}, status, 5 * time.Second, endpoint.CodeNotReady, 5 * time.Second},
		"permanent":        {overloaded{err: denied, failures: 1}, status, time.Hour, denied, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				start := time.Now()
				err := test.call(ctx, NewClient(&test.server, "fleets", nil))
				if took := time.Since(start); !errors.Is(err, test.want) || took != test.takes {
					t.Errorf("got %v after %v, want %v after %v", err, took, test.want, test.takes)
				}
			})
		})
	}
}
