package endpoint

import (
	"context"
	"iter"
)

// PlanAllOptions are the optional settings of [Client.PlanAll].
type PlanAllOptions struct {
	// Concurrency is the maximum number of specs that are looked at at a time. 0 means
	// 16; less than zero is refused.
	Concurrency int
}

// PlanAllResult is the result of one spec of [Client.PlanAll].
type PlanAllResult struct {
	// Index is the index of the spec in the slice that PlanAll was given.
	Index int
	// Spec is the spec itself.
	Spec Spec
	// Plan is what ConnectAll would do; its zero value if Err is not nil.
	Plan Plan
	// Err is the error that Plan would return for the spec.
	Err error
}

// PlanAll does for many specs what [Client.Plan] does for one: it says what
// [Client.ConnectAll] would do, and changes nothing. It yields one result for each spec
// as it finishes.
//
// The specs share what they ask of TiDB Cloud, which allows 100 requests a minute
// (documented): a few for each node group, and one list of all connections. Only what
// Plan looks at several times takes requests of its own.
//
// The error of one spec does not stop the others. Two specs for the same endpoint or
// the same address are refused before any request, and so are more than 50,000. When the context ends, the
// remaining specs are yielded with its error; leaving the loop stops everything as
// well.
func (c *Client) PlanAll(ctx context.Context, specs []Spec, options *PlanAllOptions) iter.Seq[PlanAllResult] {
	return func(yield func(PlanAllResult) bool) {
		ctx, end := c.startSpan(ctx, "Client.PlanAll")
		defer end(new(error)) // errors belong to the specs
		concurrency := 0
		if options != nil {
			concurrency = options.Concurrency
		}
		concurrency, problem := concurrent("PlanAllOptions.Concurrency", concurrency)
		working, cancel := context.WithCancel(ctx)
		results := make(chan PlanAllResult)
		begun := 0
		defer func() {
			cancel()
			for range begun {
				<-results
			}
		}()
		view, slots := &planView{Client: c}, make(chan struct{}, concurrency)
		specs := complete(specs...)
		conflicts := conflicts(specs)
		for i, spec := range specs {
			err := joinProblems(opCheckSpec, spec.EndpointID.String(), problem, spec.NodeGroup.validate(), spec.validate(), conflicts[i])
			if err != nil {
				if !yield(PlanAllResult{Index: i, Spec: spec, Err: err}) {
					return
				}
				continue
			}
			begun++
			go func() {
				run := &run{client: c, source: view, slots: slots, spec: spec, goal: connecting()}
				var plan Plan
				err := guard("plan endpoint", spec.EndpointID.String(), func() (err error) { plan, err = run.plan(working); return err })
				results <- PlanAllResult{i, spec, plan, err}
			}()
		}
		for begun > 0 {
			result := <-results
			begun--
			if !yield(result) {
				return
			}
		}
	}
}

// planView is the source of the runs of one PlanAll. They share every read, including one list of
// connections for each project.
type planView struct {
	*Client
	cache cache
}

func (v *planView) reads() *cache { return &v.cache }

func (v *planView) findService(ctx context.Context, group NodeGroupID) (*EndpointService, error) {
	return cached(&v.cache, group, func() (*EndpointService, error) { return v.Client.findService(ctx, group) })
}

func (v *planView) refreshConnection(ctx context.Context, endpoint *Endpoint) error {
	listed, err := v.listProject(ctx, &v.cache, endpoint.service.project)
	if err != nil {
		return endpoint.refreshConnection(ctx)
	}
	endpoint.setConnection(listed.of(endpoint)...)
	return nil
}
