package fleet

import "github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"

// markBlocked gives the error of a shared request or a pause to the waiting members that it keeps from their first
// read. A request that the client's rate limiter has only postponed has not failed.
func (f *scheduler) markBlocked(err error, blocked func(*member) bool) {
	if err == nil || errs.SelfLimited(err) {
		return
	}
	for _, queue := range f.queue {
		for _, m := range queue {
			if !m.Started() && blocked(m) {
				m.MarkInherited(err)
			}
		}
	}
}

func waitsForList(m *member) bool { return m.cloud == toRead }

func (m *member) sharesSubscription(other *member) bool {
	return m.Spec().EndpointID.SubscriptionID == other.Spec().EndpointID.SubscriptionID
}
