package temporal

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
)

// cloudClient behaves like a client of Temporal Cloud. Calling the operator service panics.
type cloudClient struct {
	client.Client
	missing []string
	err     error
	queries int
}

func (c *cloudClient) CountWorkflow(_ context.Context, r *workflowservice.CountWorkflowExecutionsRequest) (*workflowservice.CountWorkflowExecutionsResponse, error) {
	c.queries++
	for _, name := range c.missing {
		if strings.Contains(r.GetQuery(), name) {
			return nil, serviceerror.NewInvalidArgument("invalid search attribute: " + name)
		}
	}
	return &workflowservice.CountWorkflowExecutionsResponse{}, c.err
}

func TestAttributesWithoutOperatorService(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		cloud   cloudClient
		queries int
	}{
		"all exist":   {cloudClient{}, 1},
		"one missing": {cloudClient{missing: []string{attributeWorking}}, 4},
		"all missing": {cloudClient{missing: attributeNames()}, 4},
		"unavailable": {cloudClient{err: serviceerror.NewUnavailable("try again")}, 1},
	} {
		all, err := readAttributes(t.Context(), &test.cloud, "fleets.a2dd6")
		if (err != nil) != (test.cloud.err != nil) || test.cloud.queries != test.queries {
			t.Errorf("%s: error %v after %d queries, want %v after %d", name, err, test.cloud.queries, test.cloud.err, test.queries)
		}
		if diff := cmp.Diff(test.cloud.missing, all.missing()); err == nil && diff != "" {
			t.Errorf("%s: missing attributes (-want +got):\n%s", name, diff)
		}
	}
}
