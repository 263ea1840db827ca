package chaos

import (
	"encoding/json"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
)

// outage is how a cloud, or what stands before it, answers every request.
type outage func(*http.Request) *http.Response

// outageKinds returns what refuses every request to one cloud for a time, and what comes of
// processes and replies that are mixed up.
func outageKinds() []chaosKind {
	down := func(name string, meets func(wire.Request) bool, answer outage) chaosKind {
		return chaosKind{name: name, meets: meets, act: func(w *chaosWorld, f chaosFault) bool {
			azure := f.request.Azure()
			w.answerFor(azure, answer)
			w.later(f.length, func() { w.answerFor(azure, nil) })
			return true
		}}
	}
	azure := func(k wire.Request) bool { return k.Azure() }
	tidb := func(k wire.Request) bool { return !k.Azure() && k != wire.GetToken }
	unavailable := func(r *http.Request) *http.Response { return wire.Refusal(r, http.StatusServiceUnavailable) }
	page := func(r *http.Request) *http.Response {
		return &http.Response{StatusCode: http.StatusForbidden, Request: r, Header: http.Header{"Content-Type": {"text/html"}}, Body: io.NopCloser(strings.NewReader("<html>sign in to the proxy</html>"))}
	}
	return []chaosKind{
		down("Azure is down", azure, unavailable),
		down("TiDB Cloud is down", tidb, unavailable),
		down("a proxy stands before Azure", azure, page),
		down("a proxy stands before TiDB Cloud", tidb, page),
		{name: "a deleted name stays taken", meets: only(wire.DeleteEndpoint), act: func(w *chaosWorld, f chaosFault) bool {
			w.sim.HoldEndpointNames(f.length)
			w.later(f.length, func() { w.sim.HoldEndpointNames(-1) })
			return true
		}},
		{name: "the reply to another question", meets: only(wire.GetCluster, wire.GetService, wire.GetEndpoint, wire.GetConnection), single: true,
			wire: func(w *chaosWorld, r *http.Request, pass func() (*http.Response, error)) (*http.Response, error) {
				resp, err := pass()
				if err != nil || resp.StatusCode >= 300 {
					return resp, err
				}
				if other := w.otherReply(r); other != nil {
					return fixture.EditBody(resp, func(string) string { return string(other) })
				}
				return resp, nil
			}},
		clockKind("Reconcile"), clockKind("StepFleet"),
	}
}

// clockKind returns the fault of a process whose clock differs from that of the next one.
func clockKind(verb string) chaosKind {
	return chaosKind{name: "clocks differ in " + verb, meets: anyRequest, verb: verb, act: func(w *chaosWorld, f chaosFault) bool {
		differ := f.length
		if f.skip%2 == 0 {
			differ = -differ
		}
		w.differ.Store(int64(differ))
		return true
	}}
}

// answerFor sets what answers in place of one of the clouds; nil for the cloud itself.
func (w *chaosWorld) answerFor(azure bool, answer outage) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.down[azure] = answer
}

// mostRefused is the number of requests a minute that a verb may send for one endpoint to a cloud
// that refuses them all: some looks, whose pauses begin at 5 seconds, each of a few requests that
// azcore sends 4 times.
const mostRefused = 60

// refuse returns the reply of an outage, nil if there is none, and checks that it is asked seldom.
func (w *chaosWorld) refuse(r *http.Request, kind wire.Request) *http.Response {
	w.mu.Lock()
	answer := w.down[kind.Azure()]
	if kind == wire.GetToken || answer == nil {
		w.mu.Unlock()
		return nil
	}
	minute := time.Now().Truncate(time.Minute)
	w.refused[minute]++
	n := w.refused[minute]
	w.mu.Unlock()
	if n == mostRefused*len(w.specs)+1 {
		w.fail("%s sends more than %d requests in a minute to a cloud that refuses them, the last one %s %s", w.plan.verb, n-1, r.Method, r.URL.Path)
	}
	return answer(r)
}

// keep remembers the body of a reply about something that has a name, if a fault of the plan may
// send it in answer to another question.
func (w *chaosWorld) keep(kind wire.Request, pass func() (*http.Response, error)) (*http.Response, error) {
	resp, err := pass()
	if err != nil || resp.StatusCode >= 300 || !w.mixes || !kind.Reads() {
		return resp, err
	}
	return fixture.EditBody(resp, func(body string) string {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.replies[resp.Request.URL.Path] = []byte(body)
		return body
	})
}

// otherReply returns the last reply to a question of the same kind about something else, nil if
// there was none.
func (w *chaosWorld) otherReply(r *http.Request) []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	first := ""
	for asked := range w.replies {
		same := path.Base(asked) == path.Base(r.URL.Path) || path.Base(path.Dir(asked)) == path.Base(path.Dir(r.URL.Path))
		if same && asked != r.URL.Path && strings.Count(asked, "/") == strings.Count(r.URL.Path, "/") && (first == "" || asked < first) {
			first = asked
		}
	}
	return w.replies[first]
}

var times = regexp.MustCompile(`"\d{4}-\d\d-\d\dT[^"]*"`)

// elsewhere returns an encoded state as a process has saved it whose clock differs, once after that
// fault.
func (w *chaosWorld) elsewhere(state []byte) []byte {
	differ := time.Duration(w.differ.Swap(0))
	if differ == 0 {
		return state
	}
	return times.ReplaceAllFunc(state, func(text []byte) []byte {
		var at time.Time
		if json.Unmarshal(text, &at) != nil || at.IsZero() {
			return text
		}
		return must(json.Marshal(at.Add(differ)))
	})
}
