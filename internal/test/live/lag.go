package live

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// lagMeter is a transport that measures how soon reads show each write to a private endpoint or a registration.
// It reads in the background, because delaying a response would hide the lag from the client.
type lagMeter struct {
	next         policy.Transporter
	run          context.Context // measurements outlast their requests, but not the run
	confirmation time.Duration
	running      sync.WaitGroup

	mu       sync.Mutex
	changes  changeDecoder
	measured []*visibility
	stops    map[string][]context.CancelFunc // by the lowercase path at which a write ends the measurements

	lastAcceptance time.Time
}

// newLagMeter returns a meter that reads with the given clients, which must not send through it.
func newLagMeter(run context.Context, next policy.Transporter, reader *accounts, confirmation time.Duration) *lagMeter {
	return &lagMeter{next: next, run: run, confirmation: confirmation, changes: newChangeDecoder(reader), stops: map[string][]context.CancelFunc{}}
}

// Do implements [policy.Transporter].
func (m *lagMeter) Do(req *http.Request) (*http.Response, error) {
	if req.Method == http.MethodGet || req.URL.Query().Has("validateOnly") {
		return m.next.Do(req)
	}
	m.stop(req.URL.Path)
	resp, err := m.next.Do(req)
	if req.Method == http.MethodPost && registrationPath.MatchString(req.URL.Path) {
		m.mu.Lock()
		m.lastAcceptance = time.Now() // a request without a response may also have been executed
		m.mu.Unlock()
	}
	if err != nil || resp.StatusCode >= http.StatusMultipleChoices {
		return resp, err
	}
	body, err := drain(&resp.Body)
	if err != nil {
		return nil, err
	}
	m.start(req, resp.StatusCode, body)
	return resp, nil
}

// awaitAcceptances waits until a list can be expected to show every registration that the run has created.
func (m *lagMeter) awaitAcceptances(ctx context.Context) {
	m.mu.Lock()
	visible := m.lastAcceptance.Add(m.confirmation)
	m.mu.Unlock()
	_ = pipeline.Sleep(ctx, max(time.Until(visible), 0)) // the caller's next request reports the end of ctx
}

// stop ends the measurements that would mistake the effect of a write at the path for a stale read.
func (m *lagMeter) stop(path string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, cancel := range m.stops[strings.ToLower(path)] {
		cancel()
	}
}

func (m *lagMeter) start(req *http.Request, status int, body []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := m.changes.decode(req, status, body)
	if c == nil {
		return
	}
	ctx, cancel := context.WithTimeout(m.run, patience)
	for _, path := range c.undoneAt {
		path = strings.ToLower(path)
		m.stops[path] = append(m.stops[path], cancel)
	}
	result := new(visibility)
	m.measured = append(m.measured, result)
	m.running.Go(func() {
		defer cancel()
		*result = m.measure(ctx, c)
	})
}

// readTimes are the seconds after a write at which it is read, with the default ConfirmAfter.
var readTimes = []time.Duration{0, 2, 5, 15, 30, 60, 120, 180, 300, 540}

// measure reads for at least ConfirmAfter, because a replica may still be stale after another has shown the change.
func (m *lagMeter) measure(ctx context.Context, c *change) visibility {
	v, written := visibility{write: c.name, staleAt: never, visibleAt: never}, time.Now()
	second := m.confirmation / (defaultConfirmAfter / time.Second)
	for _, seconds := range readTimes {
		due := seconds * second
		settled := due > m.confirmation && v.visibleAt != never
		if settled || pipeline.Sleep(ctx, due-time.Since(written)) != nil {
			break
		}
		sent := time.Since(written)
		switch visible, err := c.visible(ctx); {
		case err != nil, ctx.Err() != nil: // the read proves nothing
		case !visible:
			v.staleAt, v.visibleAt = sent, never
		case v.visibleAt == never:
			v.visibleAt = time.Since(written)
		}
	}
	return v
}

// results waits for the measurements, and returns them in the order of the writes.
func (m *lagMeter) results() []visibility {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.running.Wait()
	results := make([]visibility, len(m.measured))
	for i, v := range m.measured {
		results[i] = *v
	}
	return results
}

// never is the time of a read that did not happen.
const never time.Duration = -1

// visibility contains the bounds of a write's lag, measured from its response.
type visibility struct {
	write     string
	staleAt   time.Duration // the last read that did not show the write
	visibleAt time.Duration // the next read
}

func (v visibility) String() string {
	const precision = 100 * time.Millisecond
	stale, visible := v.staleAt.Round(precision), v.visibleAt.Round(precision)
	switch {
	case v.staleAt == never && v.visibleAt == never:
		return v.write + ": not measured"
	case v.staleAt == never:
		return fmt.Sprintf("%s: visible after %v", v.write, visible)
	case v.visibleAt == never:
		return fmt.Sprintf("%s: stale after %v, at the last read", v.write, stale)
	}
	return fmt.Sprintf("%s: stale after %v, visible after %v", v.write, stale, visible)
}
