package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// libraryGroup makes each of its Go calls in each of its states. The directory calls defines the
// conditions, mocks, states and calls.
type libraryGroup struct {
	Name      string
	Condition string
	// WithoutAzure makes the calls with a client that has only the API key.
	WithoutAzure bool `yaml:"withoutAzure"`
	// Timeout limits each call. The default is about 30 minutes.
	Timeout time.Duration
	// Mock makes the calls through a mock that knows only the requests of the earlier release, as in an
	// application's unit tests. Its value selects the response to other requests.
	Mock          string
	States, Calls []string
}

// callOutcome is how a Go call ended.
type callOutcome struct {
	// Result summarizes what the call returned or deleted.
	Result string `json:",omitempty"`
	// Error is empty if the call succeeded. Code and Sentinels are what the error matches.
	Error     string   `json:",omitempty"`
	Code      string   `json:",omitempty"`
	Sentinels []string `json:",omitempty"`
	// Time is the simulated duration of the call, and Requests is the number of requests that it sent.
	Time     time.Duration
	Requests int
	// Routes are what a mock must know for the call and for getting its handles.
	Routes []string `json:",omitempty"`
}

func (o callOutcome) timedOut() bool { return slices.Contains(o.Sentinels, "context.DeadlineExceeded") }

const routesFile = "routes.json"

// prepare records the routes that each mock knows.
func (g libraryGroup) prepare(ctx context.Context, earlier, dir string) error {
	routes := map[string][]string{}
	if g.Mock != "" {
		g.Mock = ""
		outcomes, err := g.call(ctx, earlier, dir, nil)
		if err != nil {
			return err
		}
		for name, outcome := range outcomes {
			routes[name] = outcome.Routes
		}
	}
	return os.WriteFile(filepath.Join(dir, routesFile), []byte(asJSON(routes)), 0o600)
}

func (g libraryGroup) observe(ctx context.Context, release, dir string) (map[string]observation, error) {
	routes, err := os.ReadFile(filepath.Join(dir, routesFile))
	if err != nil {
		return nil, err
	}
	outcomes, err := g.call(ctx, release, dir, routes)
	all := map[string]observation{}
	for name, outcome := range outcomes {
		outcome.Routes = nil // too long for -v
		all[g.Name+": "+name] = observation{"call": outcome}
	}
	return all, err
}

// call runs the program in the directory calls, which was built with a release.
func (g libraryGroup) call(ctx context.Context, release, dir string, routes json.RawMessage) (outcomes map[string]callOutcome, err error) {
	input, err := json.Marshal(struct {
		libraryGroup
		Mocked json.RawMessage
	}{g, routes})
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	c := command(ctx, filepath.Join(release, "calls"), dir)
	c.Stdin, c.Stderr = bytes.NewReader(input), &stderr
	stdout, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", g.Name, err, stdout, &stderr)
	}
	err = json.Unmarshal(stdout, &outcomes)
	return outcomes, err
}

// compareCalls returns one line for each way in which a call has become worse. A call that starts
// to succeed has not, even if it takes longer than its failure did.
func compareCalls(earlier, current callOutcome) (changes []string) {
	worked, works := earlier.Error == "", current.Error == ""
	switch {
	case worked && !works:
		return []string{fmt.Sprintf("fails: %s: %s", current.Code, current.Error)}
	case !worked && works:
		return nil
	case works:
		changes = compare("result", earlier.Result, current.Result)
	case !earlier.timedOut() || !current.timedOut(): // the random pauses between retries can decide the code of a timeout
		changes = compare("code", earlier.Code, current.Code)
	}
	for _, sentinel := range slices.Sorted(slices.Values(earlier.Sentinels)) {
		if !slices.Contains(current.Sentinels, sentinel) {
			changes = append(changes, "lost: "+sentinel)
		}
	}
	if clearlyMore(earlier.Time, current.Time, 8*time.Second) {
		changes = append(changes, fmt.Sprintf("time: %s -> %s", earlier.Time.Round(time.Second), current.Time.Round(time.Second)))
	}
	if clearlyMore(earlier.Requests, current.Requests, 5) {
		changes = append(changes, fmt.Sprintf("requests: %d -> %d", earlier.Requests, current.Requests))
	}
	return changes
}

// clearlyMore allows half as much again plus a margin, because the pauses between retries are random.
func clearlyMore[T int | time.Duration](earlier, current, margin T) bool {
	return current > earlier+earlier/2+margin
}
