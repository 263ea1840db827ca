package privatelink

import (
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// Azure allows each principal 250 reads of a subscription at once, and refills that budget at 25 reads per
// second (documented in "Understand how Azure Resource Manager throttles requests").
const (
	minReadInterval = time.Second / 25
	maxReadInterval = time.Second
	// readReserve is the budget below which reads are paced. It covers the requests that are in flight.
	readReserve = 50
)

// pacePolicy spaces out the reads of a subscription while Azure reports that few are left. Without it,
// concurrent reads compete for each refill, and some of them exhaust their retries. It delays nothing
// until Azure has reported a low budget.
type pacePolicy struct {
	clock pipeline.Clock

	mu    sync.Mutex
	paced map[string]*pace // by subscription ID in lowercase
}

type pace struct {
	interval time.Duration
	next     time.Time // when the next read may be sent
	slowed   time.Time // when interval was last increased
}

// Do implements [policy.Policy].
func (p *pacePolicy) Do(req *policy.Request) (*http.Response, error) {
	raw := req.Raw()
	subscription := pipeline.SubscriptionOf(raw)
	if subscription == "" || raw.Method != http.MethodGet {
		return req.Next()
	}
	queued := time.Now()
	if !pipeline.CallOf(raw.Context()).Once { // the caller of a fleet step or of Reconcile does the waiting
		if wait := p.reserve(subscription, queued); wait > 0 {
			if err := pipeline.Sleep(raw.Context(), wait); err != nil {
				return nil, err
			}
		}
	}
	resp, err := req.Next()
	if err == nil && !pipeline.TallyOf(req).Withheld {
		p.observe(subscription, queued, resp)
	}
	return resp, err
}

// reserve returns how long a read must wait for its turn.
func (p *pacePolicy) reserve(subscription string, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.paced[subscription]
	if s == nil {
		return 0
	}
	wait := max(s.next.Sub(now), 0)
	s.next = now.Add(wait + p.clock.Real(s.interval))
	return wait
}

// observe adjusts the pace to the response to a read that was queued at the given time.
func (p *pacePolicy) observe(subscription string, queued time.Time, resp *http.Response) {
	remaining, reported := remainingReads(resp.Header)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch s := p.paced[subscription]; {
	case reported && remaining >= readReserve:
		delete(p.paced, subscription)
	case s == nil:
		if reported {
			p.paced[subscription] = &pace{interval: minReadInterval, slowed: time.Now()}
		}
	case resp.StatusCode != http.StatusTooManyRequests:
		s.interval = max(s.interval-s.interval/100, minReadInterval)
	case queued.After(s.slowed): // the current pace is too fast, because other clients share the budget
		s.interval, s.slowed = min(2*s.interval, maxReadInterval), time.Now()
	}
}

// remainingReads returns the smaller of the principal's and the whole subscription's budget.
func remainingReads(header http.Header) (remaining int, reported bool) {
	for _, name := range []string{"X-Ms-Ratelimit-Remaining-Subscription-Reads", "X-Ms-Ratelimit-Remaining-Subscription-Global-Reads"} {
		if n, err := strconv.Atoi(header.Get(name)); err == nil && (!reported || n < remaining) {
			remaining, reported = n, true
		}
	}
	return remaining, reported
}
