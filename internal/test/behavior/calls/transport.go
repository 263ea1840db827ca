package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// responder handles a request.
type responder func(*http.Request) (*http.Response, error)

// mocks are the ways in which a user's mock handles a request that it does not know.
var mocks = map[string]responder{
	"error": func(*http.Request) (*http.Response, error) { return nil, errors.New("no responder found") },
	"404": func(request *http.Request) (*http.Response, error) {
		recorder := httptest.NewRecorder()
		http.NotFound(recorder, request)
		response := recorder.Result()
		response.Request = request
		return response, nil
	},
}

// generatedID matches the GUIDs and numeric IDs that the simulator generates.
var generatedID = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27}|\d{6,}`)

// transport sends requests to the simulator and records their routes. A route is a method and a path
// without its generated IDs.
type transport struct {
	simulator *simulator.Simulator
	// If unknown is set, it handles every request whose route is not in mocked.
	unknown responder
	mocked  []string

	mu     sync.Mutex
	routes []string
}

func (t *transport) Do(request *http.Request) (*http.Response, error) {
	route := request.Method + " " + generatedID.ReplaceAllString(request.URL.Path, "ID")
	t.mu.Lock()
	t.routes = append(t.routes, route)
	t.mu.Unlock()
	if t.unknown != nil && !slices.Contains(t.mocked, route) {
		return t.unknown(request)
	}
	return t.simulator.Do(request)
}

// sent returns the route of each request so far.
func (t *transport) sent() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.routes)
}
