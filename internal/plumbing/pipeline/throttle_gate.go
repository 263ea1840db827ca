package pipeline

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// GatePolicy withholds the requests to an Azure subscription during the pause that Azure has requested. It
// repeats Azure's 429 with the remaining time, so that callers treat both responses alike. It belongs after
// [ThrottlePolicy] and every other policy that waits.
//
// A pause applies to the rest of a blocking call. It also applies to the client's other
// blocking calls, unless it is too long to wait for, because one wrong response must not disable a client.
// Calls that do not block save their pauses themselves, so that they behave the same in a new process.
type GatePolicy struct {
	// Throttle is the policy that waits.
	Throttle ThrottlePolicy

	shared pauses
}

// Do implements policy.Policy.
func (g *GatePolicy) Do(req *policy.Request) (*http.Response, error) {
	subscription := SubscriptionOf(req.Raw())
	if subscription == "" {
		return req.Next()
	}
	ctx := req.Raw().Context()
	tally := TallyOf(req)
	call := CallOf(ctx)
	own := call.history.requested
	blocks := !call.Once || call.YieldPauses
	for _, known := range []*pauses{own, &g.shared} {
		pause := known.get(subscription)
		if left := time.Until(pause.until); blocks && left > 0 {
			tally.throttled = subscription
			tally.Withheld = true
			return pause.repeat(req.Raw(), left), nil
		}
	}

	resp, err := req.Next()
	if err != nil || !pausesSubscription(resp) {
		return resp, err
	}
	tally.throttled = subscription
	if call.optional && g.Throttle.checkPause(ctx, resp) != nil {
		return resp, nil
	}
	pause := newActivePause(resp)
	if call.YieldPauses && g.Throttle.checkPause(ctx, resp) == nil {
		// A run continues after the longest wait, even if Azure has asked for more.
		pause.until = time.Now().Add(min(RetryAfter(resp), g.Throttle.maxWait()))
	}
	own.extend(subscription, pause)
	if blocks && g.Throttle.retriesAfter(resp) {
		g.shared.extend(subscription, pause)
	}
	return resp, nil
}

// SubscriptionOf returns the Azure subscription ID in a request's path in lowercase, or "".
func SubscriptionOf(req *http.Request) string {
	_, path, _ := strings.Cut(strings.ToLower(req.URL.Path), "/subscriptions/")
	id, _, _ := strings.Cut(path, "/")
	return id
}

func pausesSubscription(resp *http.Response) bool {
	return resp.StatusCode == http.StatusTooManyRequests && RetryAfter(resp) > 0 && !ResourceBusy(runtime.NewResponseError(resp))
}

// activePause is the end of a pause, with the response that requested it.
type activePause struct {
	until  time.Time
	speed  float64 // of the cloud's clock
	header http.Header
	body   []byte
}

func newActivePause(resp *http.Response) activePause {
	wait := RetryAfter(resp)
	body, _ := runtime.Payload(resp) // azcore has buffered it
	return activePause{time.Now().Add(wait), float64(RequestedPause(resp)) / float64(wait), resp.Header.Clone(), body}
}

func (p activePause) inCloudTime(d time.Duration) time.Duration {
	return max(time.Second, time.Duration(float64(d)*p.speed).Round(time.Second))
}

// repeat returns the response for a request that is withheld for the time left.
func (p activePause) repeat(req *http.Request, left time.Duration) *http.Response {
	header := p.header.Clone()
	header.Set("Retry-After-Ms", strconv.FormatInt((left+time.Millisecond-1).Milliseconds(), 10))
	header.Set("Retry-After", strconv.Itoa(int(p.inCloudTime(left).Seconds())))
	return &http.Response{
		Status:     "429 Too Many Requests",
		StatusCode: http.StatusTooManyRequests,
		Header:     header,
		Body:       io.NopCloser(bytes.NewReader(p.body)),
		Request:    Unsigned(req),
	}
}

// pauses contains the latest pause of each subscription. A nil value stores nothing.
type pauses struct {
	mu     sync.Mutex
	latest map[string]activePause
}

func (p *pauses) get(subscription string) activePause {
	if p == nil {
		return activePause{}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.latest[subscription]
}

// extend records a pause unless a known pause ends later. It reports whether no pause was in progress.
func (p *pauses) extend(subscription string, pause activePause) (began bool) {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest == nil {
		p.latest = map[string]activePause{}
	}
	known := p.latest[subscription]
	if pause.until.After(known.until) {
		p.latest[subscription] = pause
	}
	return !known.until.After(time.Now())
}
