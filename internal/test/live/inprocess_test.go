package live

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A difference changes how the simulator handles a request.
type difference func(*exchange)

// localClouds is a transport to the simulator for use in a synctest bubble, where the suite keeps its default waits.
type localClouds struct {
	clouds
	t        *testing.T
	settings settings
	differ   difference // nil for none
	direct   *accounts  // bypasses the difference

	variables []string // the environment of a run
	log       strings.Builder

	mu     sync.Mutex
	writes []*exchange // that have succeeded
}

func newLocalClouds(t *testing.T, differ difference) *localClouds {
	t.Helper()
	sim := simulator.New(&simulator.Options{Record: true}) // for SetReadLag
	c := &localClouds{sim: sim, cluster: sim.AddCluster(simulator.Cluster{}), t: t, differ: differ}
	account := sim.Account()
	c.settings = settings{
		subscription: account.SubscriptionID, publicKey: account.APIKey.Public, privateKey: account.APIKey.Private,
		cluster: c.cluster.ClusterID, region: "eastus2", otherRegion: "westus2",
	}
	var err error
	c.direct, err = c.settings.open(sim.Credential(), sim)
	must(t, err)
	return c
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// play runs steps in a new virtual network, without a recording or a cleanup.
func (c *localClouds) play(steps []step) *stage {
	const run = "abcdef"
	c.t.Helper()
	plain, err := c.settings.open(c.sim.Credential(), c)
	must(c.t, err)
	s, err := newStage(c.t.Context(), c, plain, c.settings, run, c.t.Logf)
	must(c.t, err)
	must(c.t, s.play(c.t.Context(), slices.Concat(stepsNamed(c.t, "make the resource group", "make the network"), steps)))
	return s
}

// stepsNamed returns, for each text, the first step of the suite whose name contains it.
func stepsNamed(t *testing.T, texts ...string) []step {
	t.Helper()
	var steps []step
	for _, text := range texts {
		i := slices.IndexFunc(suite, func(s step) bool { return strings.Contains(s.name, text) })
		if i < 0 {
			t.Fatalf("no step is named %q", text)
		}
		steps = append(steps, suite[i])
	}
	return steps
}

// record runs the whole suite next to endpoints of the cluster's owner. It checks that the run ends before the
// timeout, writes a recording, and leaves both clouds as it found them.
func (c *localClouds) record(timeout time.Duration) (result, error) {
	c.t.Helper()
	subnet := c.sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	for _, e := range []simulator.Endpoint{{Name: approvedName}, {Name: declinedName, State: simulator.EndpointStateDiscovered}} {
		e.SubnetID = subnet
		_, err := c.sim.AddEndpoint(e)
		must(c.t, err)
	}
	want, deadline := c.sim.Snapshot(), time.Now().Add(timeout)
	got, err := c.run(c.t.Context(), deadline)
	if late := time.Since(deadline); late >= 0 {
		c.t.Errorf("the run ended %v after the timeout", late)
	}
	if got.file == "" {
		c.t.Errorf("nothing was recorded: %v", err)
	}
	want.Now = c.sim.Now()
	if diff := cmp.Diff(want, c.sim.Snapshot()); diff != "" {
		c.t.Errorf("the clouds (-before +after):\n%s", diff)
	}
	return got, err
}

// run runs the whole suite, and keeps its log.
func (c *localClouds) run(ctx context.Context, deadline time.Time) (result, error) {
	c.settings.folder = c.t.TempDir()
	return record(ctx, c.settings, surroundings{c.sim.Credential(), c, c.variables, deadline}, func(format string, args ...any) {
		c.t.Logf(format, args...)
		fmt.Fprintf(&c.log, format+"\n", args...)
	})
}

// Do implements policy.Transporter.
func (c *localClouds) Do(req *http.Request) (*http.Response, error) {
	body, err := drain(&req.Body)
	if err != nil {
		return nil, err
	}
	x := &exchange{localClouds: c, req: req, sent: string(body), at: time.Now()}
	if c.differ != nil && req.Context().Err() == nil {
		c.differ(x)
	}
	if x.succeeded() && req.Method != http.MethodGet {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.writes = append(c.writes, x)
	}
	return x.resp, x.err
}

// An exchange is a request and its response. The request reaches the simulator when the response is first needed.
type exchange struct {
	*localClouds
	req  *http.Request
	sent string
	at   time.Time
	resp *http.Response
	err  error

	invented bool // the response is not the simulator's
}

func (x *exchange) status() int {
	if x.resp == nil && x.err == nil {
		x.resp, x.err = x.sim.Do(x.req)
	}
	if x.err != nil {
		return 0
	}
	return x.resp.StatusCode
}

func (x *exchange) succeeded() bool { return x.status()/100 == 2 }

// A condition selects exchanges.
type condition func(*exchange) bool

// sends matches a method and a part of the path. Validations have the method VALIDATE.
func sends(method, path string) condition {
	return func(x *exchange) bool {
		got := x.req.Method
		if strings.Contains(x.req.URL.RawQuery, "validateOnly") {
			got = "VALIDATE"
		}
		return got == method && strings.Contains(x.req.URL.Path, path)
	}
}

func (c condition) and(other condition) condition {
	return func(x *exchange) bool { return c(x) && other(x) }
}

func (c condition) containing(text string) condition {
	return c.and(func(x *exchange) bool { return strings.Contains(x.sent, text) })
}

func (c condition) getting(status int) condition {
	return c.and(func(x *exchange) bool { return x.status() == status })
}

// between matches for a period after each successful write of a kind.
func (c condition) between(from, to time.Duration, write condition) condition {
	return c.and(func(x *exchange) bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return slices.ContainsFunc(x.writes, func(w *exchange) bool {
			age := x.at.Sub(w.at)
			return from <= age && age < to && write(w)
		})
	})
}

func (c condition) after(write condition) condition { return c.between(0, abandoned, write) }

func (c condition) then(differ difference) difference {
	return func(x *exchange) {
		if c(x) {
			differ(x)
		}
	}
}

func all(differences ...difference) difference {
	return func(x *exchange) {
		for _, differ := range differences {
			differ(x)
		}
	}
}

func respond(status int, body string) difference {
	return func(x *exchange) {
		header := http.Header{"Content-Type": {"application/json"}, "Simulated-By": {"tidbprivatelink"}}
		x.resp = &http.Response{StatusCode: status, Header: header, Body: streaming(body), Request: x.req}
		x.invented = true
	}
}

func azureError(status int, code string) difference {
	return respond(status, fmt.Sprintf(`{"error":{"code":%q,"message":"different"}}`, code))
}

func tidbError(status, code int) difference {
	return respond(status, fmt.Sprintf(`{"code":%d,"message":"different","details":[]}`, code))
}

// replace edits the body of a successful response.
func replace(pattern, replacement string) difference {
	re := regexp.MustCompile(pattern)
	return func(x *exchange) {
		if x.succeeded() {
			body, _ := drain(&x.resp.Body) // it is in memory
			body = re.ReplaceAll(body, []byte(replacement))
			x.resp.Body, x.resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		}
	}
}
