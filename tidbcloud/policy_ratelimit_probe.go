package tidbcloud

import (
	"context"
	"net/http"
	"time"
)

// maxProbeOutage is how long requests may fail one at a time. After that they are sent concurrently, so that
// their timeouts do not add up. Like those timeouts, it does not follow a simulator's clock.
const maxProbeOutage = time.Minute

// probe lets one request with a [Budget] through at a time while the rate limit is unknown, except in an
// outage. Concurrent requests could exceed what is left of the limit.
func (p *rateLimitPolicy) probe(ctx context.Context) (release func(), err error) {
	if !p.needsProbe() {
		return func() {}, nil
	}
	release, err = p.probes.Wait(ctx)
	if err == nil && !p.needsProbe() { // earlier requests have shown the limit or an outage
		release()
		return func() {}, nil
	}
	return release, err
}

func (p *rateLimitPolicy) needsProbe() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.limit == 0 && p.outage < maxProbeOutage
}

// trackOutage ends or extends the outage with the result of a request.
func (p *rateLimitPolicy) trackOutage(ctx context.Context, resp *http.Response, err error, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case err == nil && resp.StatusCode < http.StatusInternalServerError:
		p.outage = 0
	case ctx.Err() == nil: // if the caller gave up, TiDB Cloud may only be slow
		p.outage += took
	}
}
