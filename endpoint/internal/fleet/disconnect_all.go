package fleet

import (
	"cmp"
	"context"
	"iter"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/runner"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// DisconnectAll implements endpoint.Client.DisconnectAll. It yields the index and the error of each spec.
func DisconnectAll(ctx context.Context, c *runner.Client, specs []model.Spec, concurrency int) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		var failed error // the first one, for the span
		ctx, end := c.StartSpan(pipeline.With(ctx, pipeline.Call{WillChange: true}), "Client.DisconnectAll")
		defer end(&failed)
		report := func(index int, err error) bool {
			failed = cmp.Or(failed, err)
			return yield(index, err)
		}
		concurrency, problem := remote.CheckConcurrency("DisconnectAllOptions.Concurrency", concurrency)
		problem = cmp.Or(c.RequireAzure(errs.OpDisconnect), problem)
		specs := model.CompleteSpecs(specs...)
		conflicts := model.Conflicts(specs)
		var removals []Removal
		var indexes []int
		for i, spec := range specs {
			err := errs.JoinProblems(model.OpCheckSpec, spec.EndpointID.String(), problem, spec.ValidateNames(), conflicts[i])
			if err == nil {
				removals, indexes = append(removals, Removal{Spec: spec, Goal: decide.Disconnecting()}), append(indexes, i)
			} else if !report(i, err) {
				return
			}
		}
		for k, err := range RemoveAll(ctx, c, removals, concurrency) {
			if !report(indexes[k], err) {
				return
			}
		}
	}
}
