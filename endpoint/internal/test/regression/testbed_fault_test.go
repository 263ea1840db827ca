package regression

import (
	"net/http"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// fault changes the requests of a client that match all of its conditions. It can do what a
// [simulator.Fault] cannot: affect one client, depend on earlier requests, or edit a response.
// The test fails if an enabled fault never fires.
type fault struct {
	conditions []condition
	action     func(r *http.Request, next wire) (*http.Response, error)
	limit      int
	duration   time.Duration

	mu       sync.Mutex
	disabled bool
	count    int
	first    time.Time
	until    time.Time
}

// on returns a fault for the matching requests. Without an action it only observes them, so that
// another fault can depend on it.
func (w testbed) on(conditions ...condition) *fault {
	f := &fault{conditions: conditions}
	_, file, line, _ := runtime.Caller(1)
	w.t.Cleanup(func() {
		if f.missed() {
			w.t.Errorf("the fault at %s:%d never fired", path.Base(file), line)
		}
	})
	return f.before(func() {})
}

func (f *fault) missed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.disabled && f.count == 0
}

func (f *fault) times(n int) *fault {
	f.limit = n
	return f
}

func (f *fault) once() *fault { return f.times(1) }

// lasting ends the fault some time after it first fires.
func (f *fault) lasting(d time.Duration) *fault {
	f.duration = d
	return f
}

// enable switches the fault on or off. A table uses it for the row without the fault.
func (f *fault) enable(on bool) *fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.disabled = !on
	return f
}

// later disables the fault until enable or enableFor is called.
func (f *fault) later() *fault { return f.enable(false) }

// enableFor enables the fault from now on for a time. Zero disables it.
func (f *fault) enableFor(d time.Duration) *fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.disabled, f.until = d == 0, time.Now().Add(d)
	return f
}

// fire reports whether the fault is in effect, and counts the request if it is.
func (f *fault) fire() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if f.disabled || f.limit > 0 && f.count == f.limit || !f.until.IsZero() && !now.Before(f.until) {
		return false
	}
	if f.count++; f.count == 1 {
		if f.first = now; f.duration > 0 {
			f.until = now.Add(f.duration)
		}
	}
	return true
}

// fired returns how often the fault has fired.
func (f *fault) fired() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.count
}

// hasFired is a condition. It is also true for the request that fires f, if f comes first in the
// client's list of faults.
func (f *fault) hasFired(*http.Request) bool { return f.fired() > 0 }

// firedWithin is like hasFired, but ends some time after f first fires.
func (f *fault) firedWithin(d time.Duration) condition {
	return func(*http.Request) bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return f.count > 0 && time.Since(f.first) < d
	}
}

// handle replaces the exchange with a custom one.
func (f *fault) handle(handler func(r *http.Request, next wire) (*http.Response, error)) *fault {
	f.action = func(r *http.Request, next wire) (*http.Response, error) {
		if !f.fire() {
			return next(r)
		}
		return handler(r, next)
	}
	return f
}

// before calls a function and then sends the request.
func (f *fault) before(do func()) *fault {
	return f.handle(func(r *http.Request, next wire) (*http.Response, error) {
		do()
		return next(r)
	})
}

// respond responds instead of the cloud, which does not receive the request.
func (f *fault) respond(with wire) *fault {
	return f.handle(func(r *http.Request, _ wire) (*http.Response, error) { return with(r) })
}

// replace lets the cloud carry out the request, and replaces its response if it was successful.
func (f *fault) replace(with wire) *fault {
	f.action = func(r *http.Request, next wire) (*http.Response, error) {
		response, err := next(r)
		if err != nil || response.StatusCode >= http.StatusMultipleChoices || !f.fire() {
			return response, err
		}
		_ = response.Body.Close()
		return with(r)
	}
	return f
}

// after calls a function between a successful request and the arrival of its response.
func (f *fault) after(do func()) *fault {
	f.action = func(r *http.Request, next wire) (*http.Response, error) {
		response, err := next(r)
		if err == nil && response.StatusCode < http.StatusMultipleChoices && f.fire() {
			do()
		}
		return response, err
	}
	return f
}

// edit changes the body of a successful response. The fault fires only if the result differs.
func (f *fault) edit(change func(body string) string) *fault {
	f.action = func(r *http.Request, next wire) (*http.Response, error) {
		response, err := next(r)
		if err != nil || response.StatusCode >= http.StatusMultipleChoices {
			return response, err
		}
		return fixture.EditBody(response, func(body string) string {
			if changed := change(body); changed != body && f.fire() {
				return changed
			}
			return body
		})
	}
	return f
}

// rewrite replaces a text in the body of a successful response.
func (f *fault) rewrite(from, to string) *fault {
	return f.edit(func(body string) string { return strings.ReplaceAll(body, from, to) })
}

// omit hides a JSON field of a successful response.
func (f *fault) omit(field string) *fault { return f.rewrite(`"`+field+`":`, `"omitted":`) }

// wrap returns next with the fault in front of it.
func (f *fault) wrap(next wire) wire {
	matchesAll := func(r *http.Request) bool {
		return !slices.ContainsFunc(f.conditions, func(matches condition) bool { return !matches(r) })
	}
	return next.Divert(matchesAll, func(r *http.Request) (*http.Response, error) { return f.action(r, next) })
}

func TestFaultIsMissedUnlessItHasAnEffect(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault  *fault
		cloud  wire
		missed bool
	}{
		"responds":                  {new(fault).respond(azureDenied), noEndpoints, false},
		"matches no request":        {(&fault{conditions: []condition{deletes}}).respond(azureDenied), noEndpoints, true},
		"has expired":               {new(fault).enableFor(-time.Second).respond(azureDenied), noEndpoints, true},
		"edits the body":            {new(fault).omit("value"), noEndpoints, false},
		"finds nothing to edit":     {new(fault).omit("subnet"), noEndpoints, true},
		"has no success to replace": {new(fault).replace(azureTimeout), azureDenied, true},
		"is disabled":               {new(fault).later().respond(azureDenied), noEndpoints, false},
	} {
		_, err := test.fault.wrap(test.cloud)(&http.Request{Method: http.MethodGet})
		if check(t, err); test.fault.missed() != test.missed {
			t.Errorf("a fault that %s: got missed %v, want %v", name, !test.missed, test.missed)
		}
	}
}

// observe passes the body of a successful response to a function.
func (f *fault) observe(see func(body string)) *fault {
	return f.edit(func(body string) string {
		if f.fire() {
			see(body)
		}
		return body
	})
}

// forbid returns a fault that fails the test if the client sends a matching request.
func (w testbed) forbid(conditions ...condition) *fault {
	return (&fault{conditions: conditions}).handle(func(r *http.Request, next wire) (*http.Response, error) {
		w.t.Errorf("unexpected request %s %s", r.Method, r.URL.Path)
		return next(r)
	})
}
