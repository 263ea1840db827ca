package runner

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// Connect implements endpoint.Client.Connect.
func (c *Client) Connect(ctx context.Context, spec model.Spec) (_ *remote.Endpoint, err error) {
	ctx, end := c.StartSpan(pipeline.With(ctx, pipeline.Call{WillChange: true}), "Client.Connect")
	defer end(&err)
	spec = model.CompleteSpecs(spec)[0]
	if err := spec.ValidateConnect(); err != nil {
		return nil, err
	}
	run := New(Config{Client: c, Spec: spec, Goal: decide.Connecting()})
	if err := run.finish(ctx); err != nil {
		return nil, err
	}
	return run.endpoint, nil
}
