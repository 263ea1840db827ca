package simulator_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

func sprint(format string, args ...any) string { return fmt.Sprintf(format, args...) }

func TestClock(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock simulator.Clock
		want  time.Duration // after a minute of real time
	}{
		"real":     {simulator.Clock{}, time.Minute},
		"speed 60": {simulator.Speed(60), time.Hour},
		"half":     {simulator.Speed(0.5), 30 * time.Second},
		"negative": {simulator.Speed(-1), time.Minute},
		"manual":   {simulator.Manual(), 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.New(&simulator.Options{Clock: test.clock})
				start := sim.Now()
				if !start.Equal(time.Now()) {
					t.Errorf("starts at %v, want the real time", start)
				}
				time.Sleep(time.Minute)
				if got := sim.Now().Sub(start); got != test.want {
					t.Errorf("a minute later the clock has moved %v, want %v", got, test.want)
				}
				sim.Advance(time.Hour)
				sim.Advance(-time.Hour)
				if got := sim.Now().Sub(start); got != test.want+time.Hour {
					t.Errorf("Advance moved it to %v, want %v", got, test.want+time.Hour)
				}
			})
		})
	}
}

// TestRetryAfter checks that on a clock other than real time, replies give the wait in
// real milliseconds, and in real seconds for pollers that know no other header.
func TestRetryAfter(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock        simulator.Clock
		milliseconds string
		seconds      string
	}{
		"real": {simulator.Clock{}, "", "10"}, "speed": {simulator.Speed(100), "100", "1"}, "slower": {simulator.Speed(0.5), "20000", "20"},
		"speed 1": {simulator.Speed(1), "10000", "10"}, "manual": {simulator.Manual(), "5", "10"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.New(&simulator.Options{Clock: test.clock})
			cluster := sim.AddCluster(simulator.Cluster{})
			subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
			var header http.Header
			options := armOptions(sim)
			options.Transport = transport(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err == nil {
					header = resp.Header
				}
				return resp, err
			})
			client := endpointsClientWith(t, sim, options)
			if _, err := client.BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(subnet, cluster.ServiceID), nil); err != nil {
				t.Fatal(err)
			}
			if got := header.Get("Retry-After-Ms"); got != test.milliseconds {
				t.Errorf("retry-after-ms %q, want %q", got, test.milliseconds)
			}
			if got := header.Get("Retry-After"); got != test.seconds {
				t.Errorf("Retry-After %q, want %q", got, test.seconds)
			}
		})
	}
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) Do(r *http.Request) (*http.Response, error) { return f(r) }

// TestReal checks the real time for which a client should wait. On a manual clock,
// which only Advance moves, it is a short interval.
func TestReal(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock simulator.Clock
		d     time.Duration
		want  time.Duration
	}{
		"real":          {simulator.Clock{}, time.Minute, time.Minute},
		"speed 60":      {simulator.Speed(60), time.Minute, time.Second},
		"half":          {simulator.Speed(0.5), time.Minute, 2 * time.Minute},
		"a millisecond": {simulator.Speed(1e6), time.Minute, time.Millisecond},
		"longest":       {simulator.Speed(1e-9), time.Hour, 1<<63 - 1},
		"manual":        {simulator.Manual(), time.Hour, 5 * time.Millisecond},
		"zero":          {simulator.Speed(60), 0, 0},
		"negative":      {simulator.Manual(), -time.Second, 0},
	} {
		if got := test.clock.Real(test.d); got != test.want {
			t.Errorf("%s: %v of simulated time are %v of real time, want %v", name, test.d, got, test.want)
		}
		sim := simulator.New(&simulator.Options{Clock: test.clock})
		sim.Pause()
		if got := sim.Real(test.d); got != test.want {
			t.Errorf("%s: the simulator says %v, its clock %v", name, got, test.want)
		}
	}
}

// TestClockSaturates checks that no advance and no speed make a clock run backwards or
// leave the years that a reply can show, and that a world at its end can be saved.
func TestClockSaturates(t *testing.T) {
	t.Parallel()
	for name, clock := range map[string]simulator.Clock{
		"real": {}, "manual": simulator.Manual(), "a million": simulator.Speed(1e6), "huge": simulator.Speed(math.MaxFloat64), "infinite": simulator.Speed(math.Inf(1)),
		"tiny": simulator.Speed(math.SmallestNonzeroFloat64), "not a number": simulator.Speed(math.NaN()), "less than nothing": simulator.Speed(math.Inf(-1)),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.New(&simulator.Options{Clock: clock, Record: true, Durations: simulator.Durations{TokenLifetime: math.MaxInt64}})
				last := sim.Now()
				for range 40 {
					sim.AddCluster(simulator.Cluster{JustCreated: true})
					for _, d := range []time.Duration{math.MaxInt64, math.MinInt64, -1, 0, 1} {
						sim.Advance(d)
						time.Sleep(time.Hour)
						now := sim.Now()
						if now.Before(last) || now.Year() > 9000 {
							t.Fatalf("after %v and Advance(%d) it is %v", last, d, now)
						}
						last = now
					}
					if status, text := newCaller(t, sim).call("GET", "/subscriptions/"+sim.Account().SubscriptionID+"?api-version=2022-12-01", ""); status != 200 {
						t.Fatalf("in %v: %d %s", last, status, text)
					}
				}
				if last.Year() != 9000 {
					t.Errorf("it ends in %v, want the year 9000", last)
				}
				var file bytes.Buffer
				if err := sim.Save(&file); err != nil {
					t.Fatal(err)
				}
				if _, err := simulator.Load(&file, &simulator.Options{Clock: clock}); err != nil {
					t.Fatal(err)
				}
				subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
				var failed *net.OpError
				if _, err := sim.Network(subnet).DialContext(t.Context(), "tcp", "10.0.0.9:4000"); !errors.As(err, &failed) || !errors.Is(err, syscall.ETIMEDOUT) {
					t.Errorf("dialling at the end of time: %v", err)
				}
			})
		})
	}
}

// TestOutsideItsBubble: a simulator that a package's tests share is refused in a bubble at once, by
// every door, unless its clock is moved by hand. Outside it goes on.
func TestOutsideItsBubble(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock   simulator.Clock
		refused bool
	}{
		"real time": {simulator.Clock{}, true}, "with a speed": {simulator.Speed(60), true}, "by hand": {simulator.Manual(), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.New(&simulator.Options{Clock: test.clock})
			ask := func() {
				if resp, err := (&http.Client{Transport: sim}).Get("https://management.azure.com/metadata/endpoints?api-version=2022-09-01"); err != nil || resp.StatusCode != http.StatusOK {
					t.Errorf("%v, %v", resp, err)
				}
			}
			synctest.Test(t, func(t *testing.T) {
				for door, use := range map[string]func(){"a request": ask, "the back door": func() { sim.Snapshot() }, "the time": func() { sim.Now() }} {
					if said := panicOf(use); strings.Contains(said, "inside the bubble") != test.refused {
						t.Errorf("%s: it says %q, want a refusal: %t", door, said, test.refused)
					}
				}
			})
			ask()
		})
	}
}

// panicOf returns what f panics with, or "".
func panicOf(f func()) (said string) {
	defer func() {
		if value := recover(); value != nil {
			said = fmt.Sprint(value)
		}
	}()
	f()
	return ""
}

// TestClientsHaveTimeToAnswer: what a client has to come back with lasts as long as in the real
// clouds, and however fast the world's clock runs at least a minute by the client's.
func TestClientsHaveTimeToAnswer(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock            simulator.Clock
		nonce, operation time.Duration // for which they last
	}{
		"real":      {simulator.Clock{}, 10 * time.Minute, 24 * time.Hour},
		"twice":     {simulator.Speed(2), 5 * time.Minute, 12 * time.Hour},
		"sixty":     {simulator.Speed(60), time.Minute, 24 * time.Minute},
		"a million": {simulator.Speed(1e6), time.Minute, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.ForTest(t, &simulator.Options{Clock: test.clock})
				for pause, want := range map[time.Duration]int{test.nonce - time.Second: 200, test.nonce: 401} {
					if got := answerLate(t, sim, pause); got != want {
						t.Errorf("the answer to a challenge after %v: %d, want %d", pause, got, want)
					}
				}
				poll := beginOperation(t, sim)
				for _, look := range []struct {
					pause time.Duration
					want  int
				}{{test.operation - time.Second, 200}, {time.Minute, 404}} {
					time.Sleep(look.pause)
					if got := status(t, sim, poll, "Bearer "+simtest.Bearer(t, sim)); got != look.want {
						t.Errorf("a poll after another %v: %d, want %d", look.pause, got, look.want)
					}
				}
			})
		})
	}
}

// answerLate gets a challenge of TiDB Cloud, waits, and returns the status of the answer.
func answerLate(t *testing.T, sim *simulator.Simulator, pause time.Duration) int {
	t.Helper()
	const url = "https://dedicated.tidbapi.com/v1beta1/clusters"
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := sim.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	challenge, err := digest.FindChallenge(resp.Header)
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(pause)
	key := sim.Account().APIKey
	answer, err := digest.Digest(challenge, digest.Options{Method: r.Method, URI: r.URL.RequestURI(), Count: 1, Username: key.Public, Password: string(key.Private)})
	if err != nil {
		t.Fatal(err)
	}
	return status(t, sim, url, answer.String())
}

// beginOperation puts a virtual network, waits until it is there, and returns the URL of the
// operation.
func beginOperation(t *testing.T, sim *simulator.Simulator) string {
	t.Helper()
	group := sim.AddResourceGroup("network", "eastus2")
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "https://management.azure.com"+group+"/providers/Microsoft.Network/virtualNetworks/vnet?api-version=2025-09-01",
		strings.NewReader(`{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}}`))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+simtest.Bearer(t, sim))
	resp, err := sim.Do(r)
	if err != nil || resp.StatusCode != http.StatusCreated {
		t.Fatalf("put a virtual network: %v, %v", resp, err)
	}
	time.Sleep(sim.Real(simulator.DefaultDurations().VirtualNetwork))
	return resp.Header.Get("Azure-AsyncOperation")
}

// TestAdoptedTokenLastsByTheClientsClock: a world that takes the place of a slower one accepts
// its tokens for as long as the clients expect.
func TestAdoptedTokenLastsByTheClientsClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old := simulator.New(nil)
		token := "Bearer " + simtest.Bearer(t, old)
		sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Speed(2000)})
		sim.Adopt(old)
		for _, look := range []struct {
			pause time.Duration
			want  int
		}{{time.Hour - time.Second, 200}, {time.Second, 401}} {
			time.Sleep(look.pause)
			if got := status(t, sim, "https://management.azure.com/subscriptions?api-version=2022-12-01", token); got != look.want {
				t.Errorf("after another %v: %d, want %d", look.pause, got, look.want)
			}
		}
	})
}
