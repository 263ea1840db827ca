package endpoint

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// ConnectAllOptions are the optional settings of [Client.ConnectAll].
type ConnectAllOptions struct {
	// Concurrency is the maximum number of concurrent requests to each cloud. The default is 16. It must
	// not be negative.
	Concurrency int
}

// ConnectAllResult is the result of one spec of [Client.ConnectAll].
type ConnectAllResult struct {
	// Index is the index of the spec in the slice that ConnectAll was given.
	Index int
	// Spec is the spec, with the complete ID of its endpoint.
	Spec Spec
	// Endpoint was ready to use when it was last read; nil if Err is not nil. A result can wait for the
	// loop body, so it does not reflect a Disconnect in an earlier iteration.
	Endpoint *Endpoint
	// Err is the error that Connect would return for the spec.
	Err error
}

// ConnectAll connects many endpoints as [Client.Connect] does, and yields one result for each spec as
// it finishes. The specs may refer to any number of clusters, node groups and subscriptions, in any
// order.
//
//	for result := range client.ConnectAll(ctx, specs, nil) {
//		fmt.Println(result.Spec.EndpointID, result.Err)
//	}
//
// TiDB Cloud allows 100 requests per minute (documented), so the endpoints share their reads. Each
// endpoint needs one request for its registration, and one list of all connections serves every
// endpoint. After a 429 response from Azure, no request is sent to that subscription until the
// Retry-After time has passed.
//
// An error for one spec does not stop the others. Two specs with the same endpoint or IP address are
// rejected before any request is sent, and so is a call with more than 50,000 specs.
//
// When the context ends, the remaining specs are yielded with its error. Leaving the loop also stops
// all work. Nothing is rolled back. To resume, call ConnectAll again with the same specs.
func (c *Client) ConnectAll(ctx context.Context, specs []Spec, options *ConnectAllOptions) iter.Seq[ConnectAllResult] {
	return func(yield func(ConnectAllResult) bool) {
		var failed error // the first one, for the span
		ctx, end := c.startSpan(ctx, "Client.ConnectAll")
		defer end(&failed)
		report := func(result ConnectAllResult) bool {
			failed = cmp.Or(failed, result.Err)
			return yield(result)
		}
		concurrency := 0
		if options != nil {
			concurrency = options.Concurrency
		}
		concurrency, problem := concurrent("ConnectAllOptions.Concurrency", concurrency)
		specs := complete(specs...)
		conflicts := conflicts(specs)
		fleet := newFleet()
		fleet.use(c, concurrency, nil)
		for i, spec := range specs {
			err := joinProblems(opCheckSpec, spec.EndpointID.String(), problem, spec.NodeGroup.validate(), spec.validate(), conflicts[i])
			if err == nil {
				fleet.set(spec).index = i
			} else if !report(ConnectAllResult{Index: i, Spec: spec, Err: err}) {
				return
			}
		}
		fleet.expect()
		fleet.connect(ctx, report)
	}
}

// connect yields the result of each member. There is no budget: requests wait for the
// rate limit.
func (f *fleet) connect(ctx context.Context, yield func(ConnectAllResult) bool) {
	left := false
	done := func(m *member) bool {
		f.dismiss(m)
		left = !yield(m.result())
		return !left
	}
	for len(f.members) > 0 {
		if now := time.Now(); now.Sub(f.view.began) > time.Minute { // ConnectAll has no steps that would end the cache
			f.view.began, f.view.cache = now, new(cache)
		}
		err := f.round(ctx, done)
		if left {
			return
		}
		if err == nil {
			err = pipeline.Sleep(ctx, time.Until(f.report(0).Next))
		}
		if err != nil {
			f.giveUp(err, yield)
			return
		}
	}
}

// giveUp yields the remaining members with the context's error.
func (f *fleet) giveUp(err error, yield func(ConnectAllResult) bool) {
	for _, m := range f.members {
		switch {
		case m.Resting:
		case m.interruption != nil:
			m.err = m.withLeftovers(asError(m.Action.String(), m.resource(), m.interruption))
		default:
			m.err = m.unfinished(err)
		}
		if !yield(m.result()) {
			return
		}
	}
}

// defaultConcurrency is the default of every Concurrency option.
const defaultConcurrency = 16

// concurrent returns the value of a Concurrency option, or an error if it is negative.
func concurrent(option string, n int) (int, error) {
	if n < 0 {
		return defaultConcurrency, invalidArgument(option, strconv.Itoa(n), "it is negative", "use 0 for the default")
	}
	return cmp.Or(n, defaultConcurrency), nil
}

// maxSpecs is the maximum size of a fleet. At 100 requests per minute, registering this many endpoints
// takes eight hours. They need about a gigabyte of memory.
const maxSpecs = 50_000

// conflicts returns an error for each spec that contradicts another spec, by index. If there are too
// many specs, every index has an error.
func conflicts(specs []Spec) map[int]error {
	problems := map[int]error{}
	if len(specs) > maxSpecs {
		tooMany := invalidArgument("specs", strconv.Itoa(len(specs)), "there are too many endpoints", "divide them into fleets of at most "+strconv.Itoa(maxSpecs))
		for i := range specs {
			problems[i] = tooMany
		}
		return problems
	}
	report := func(field, value string, i, j int) {
		for _, index := range []int{i, j} {
			other := i + j - index
			problems[index] = invalidArgument(field, value, fmt.Sprintf("endpoint %s (index %d) has the same value", specs[other].EndpointID.Name, other), "remove or correct one of the two")
		}
	}
	endpoints, addresses := map[string]int{}, map[string]int{}
	for i, spec := range specs {
		endpoint := spec.key()
		if j, taken := endpoints[endpoint]; taken {
			report("endpoint ID", spec.EndpointID.String(), i, j)
			continue
		}
		endpoints[endpoint] = i
		if spec.PrivateIPAddress == "" {
			continue
		}
		address := strings.ToLower(spec.SubnetID.String()) + " " + spec.PrivateIPAddress
		if j, taken := addresses[address]; taken {
			report("private IP address", spec.PrivateIPAddress, i, j)
			continue
		}
		addresses[address] = i
	}
	return problems
}
