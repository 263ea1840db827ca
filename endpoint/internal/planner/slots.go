package planner

import (
	"context"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// slots limits the concurrent plans of PlanAll. If the specs span several subscriptions, none of them gets
// every slot, so that the others continue while Azure throttles one.
type slots struct {
	all            chan struct{}
	bySubscription map[string]chan struct{}
}

func newSlots(concurrency int, specs []model.Spec) slots {
	s := slots{make(chan struct{}, concurrency), map[string]chan struct{}{}}
	for _, spec := range specs {
		s.bySubscription[subscriptionOf(spec)] = nil
	}
	share := concurrency
	if len(s.bySubscription) > 1 {
		share = max(1, concurrency-max(1, concurrency/4))
	}
	for id := range s.bySubscription {
		s.bySubscription[id] = make(chan struct{}, share)
	}
	return s
}

func subscriptionOf(spec model.Spec) string { return strings.ToLower(spec.EndpointID.SubscriptionID) }

// acquire waits for a slot, or returns the context's error.
func (s slots) acquire(ctx context.Context, spec model.Spec) (release func(), _ error) {
	own := s.bySubscription[subscriptionOf(spec)]
	own <- struct{}{} // its holders return when the context ends
	select {
	case s.all <- struct{}{}:
		return func() {
			<-s.all
			<-own
		}, nil
	case <-ctx.Done():
		<-own
		return nil, ctx.Err()
	}
}
