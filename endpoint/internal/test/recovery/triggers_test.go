package recovery

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// trigger disturbs a service for as long as its scenario specifies.
type trigger func(*service)

func inject(fault simulator.Fault) trigger {
	return func(s *service) {
		fault.For = s.lasts
		if err := s.Simulator.InjectFault(fault); err != nil {
			s.t.Error(err)
		}
	}
}

// burst raises the service's own load tenfold.
func burst(s *service) { s.load(s.interval/9, s.lasts).running.Wait() }

func azureNeighbor(s *service) {
	s.neighbor(25*time.Millisecond, func(ctx context.Context) {
		unpaced := pipeline.With(ctx, pipeline.Call{Once: true})
		_, _ = s.Azure.GetSubnet(unpaced, s.Spec.SubnetID, nil)
	})
}

func tidbNeighbor(s *service) {
	s.neighbor(250*time.Millisecond, func(ctx context.Context) { _, _ = s.TiDB.GetCluster(ctx, s.Spec.NodeGroup.Cluster, nil) })
}

// neighbor uses up a rate limit with reads whose results do not matter.
func (s *service) neighbor(interval time.Duration, read func(context.Context)) {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	every(interval, s.lasts, func() { go read(ctx) })
}

func signInHangs(s *service) {
	s.turnOn(&s.signInHangs)
	s.Simulator.ExpireCredentials()
}

func signInFails(s *service) {
	s.turnOn(&s.signInFails)
	s.Simulator.ExpireCredentials()
}

func proxyPages(s *service) { s.turnOn(&s.behindProxy) }

func (s *service) turnOn(condition *atomic.Bool) {
	condition.Store(true)
	time.AfterFunc(s.lasts, func() { condition.Store(false) })
}

func missingRole(s *service) {
	assign := func(role simulator.AzureRole) {
		if err := s.Simulator.AssignRole(s.Spec.SubnetID.SubscriptionID, role); err != nil {
			s.t.Error(err)
		}
	}
	assign("")
	time.AfterFunc(s.lasts, func() { assign(simulator.AzureRoleOwner) })
}
