package prune

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/clientext"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A working endpoint is deleted from Azure first, and its ownership tags disappear with it. Until TiDB Cloud
// accepts the deletion of the registration, the deletion is half done, and no later run could finish it. The
// window limits how many deletions are in that state.
const (
	minWindow = 50
	// windowShare raises the window to a fraction of a larger plan. Each group of new deletions needs a list of
	// all registrations, so a fixed size would make the requests grow quadratically.
	windowShare = 30
	// oneSidedWeight is the part of a place that a target takes if it exists in only one cloud. It cannot
	// be half done, and it spends minutes on confirmations.
	oneSidedWeight = 1.0 / 8
)

func (d *deletion) window() int { return max(minWindow, len(d.targets)/windowShare) }

func (t Target) weight() float64 {
	if len(t.Actions()) == 1 {
		return oneSidedWeight
	}
	return 1
}

// fitting returns the first waiting targets, as many as the window has room for.
func (d *deletion) fitting() []int {
	room := float64(d.window() - d.leftovers)
	for _, i := range d.active {
		if d.effectsOn(i).Registration != effects.Deleted {
			room -= d.targets[i].weight()
		}
	}
	if room < float64(d.window())/2 {
		return nil // a small group is not worth its list
	}
	for n, i := range d.waiting {
		if room -= d.targets[i].weight(); room < 0 {
			return d.waiting[:n]
		}
	}
	return d.waiting
}

// graceMinutes is the time for finishing a full window: three minutes to carry out and confirm a deletion,
// and a cautious estimate for TiDB Cloud's rate limit of 100 requests per minute.
func (d *deletion) graceMinutes() int {
	const perMinute = 50
	return 3 + d.window()/perMinute
}

// withGrace returns the context for the scheduler's requests. It outlasts ctx by the grace period, so that
// no deletion loses its response when ctx ends.
func (d *deletion) withGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	const margin = 10 * time.Second // requests do not get faster on an accelerated clock
	grace := clientext.Clock(d.Client).Real(time.Duration(d.graceMinutes())*time.Minute) + margin
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		defer cancel()
		if d.Abort == nil && errors.Is(ctx.Err(), context.Canceled) {
			return
		}
		select {
		case <-time.After(grace):
		case <-d.Abort:
		case <-work.Done():
		}
	})
	return work, func() {
		stop()
		cancel()
	}
}

// LeftoverError wraps the error of a deletion that may have left a registration without a private endpoint.
type LeftoverError struct{ Err error }

func (e *LeftoverError) Error() string { return e.Err.Error() }

func (e *LeftoverError) Unwrap() error { return e.Err }

// leavesRegistration reports whether a member that has failed or is abandoned may be half done.
func leavesRegistration(m endpoint.FleetMember, did effects.Endpoint) bool {
	switch state := m.Endpoint.ProvisioningState; {
	case did.PrivateEndpoint == effects.NotDeleted, did.Registration == effects.Deleted:
		return false
	case m.Endpoint.Connection.Status == endpoint.StatusNotRegistered, !lasting(tidbcloud.EndpointState(m.Endpoint.Connection.Status)):
		return false
	case state == "", state == privatelink.ProvisioningStateDeleting:
		return true
	}
	// The last read shows the private endpoint, but only a final error proves that it has survived.
	return m.Err == nil || errors.Is(m.Err, endpoint.ErrTemporary) || errors.Is(m.Err, endpoint.ErrAuthentication)
}
