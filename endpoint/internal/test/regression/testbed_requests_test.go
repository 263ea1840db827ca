package regression

import (
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// condition selects the requests that a fault applies to.
type condition func(*http.Request) bool

func toAzure(r *http.Request) bool   { return r.URL.Host == "management.azure.com" }
func toTiDB(r *http.Request) bool    { return strings.HasSuffix(r.URL.Host, "tidbapi.com") }
func gets(r *http.Request) bool      { return r.Method == http.MethodGet }
func puts(r *http.Request) bool      { return r.Method == http.MethodPut }
func deletes(r *http.Request) bool   { return r.Method == http.MethodDelete }
func validates(r *http.Request) bool { return r.URL.Query().Has("validateOnly") }
func registers(r *http.Request) bool {
	return r.Method == http.MethodPost && toTiDB(r) && !validates(r)
}

var (
	listsEndpoints     = reads("/privateEndpoints")
	listsRegistrations = reads("/privateEndpointConnections")
	aboutRegistrations = pathHas("/privateEndpointConnections")
	readsNetwork       = pathHas("/virtualNetworks/")
	checksAddressRole  = reads("/networkInterfaces/none")
	readsService       = reads("/privateLinkService")
	readsInterface     = pathHas("/networkInterfaces")
)

// reads matches GET requests by the end of their path.
func reads(suffix string) condition {
	return func(r *http.Request) bool {
		return gets(r) && strings.HasSuffix(strings.ToLower(r.URL.Path), strings.ToLower(suffix))
	}
}

func readsEndpoint(spec endpoint.Spec) condition { return reads(spec.EndpointID.String()) }

func pathHas(text string) condition {
	return func(r *http.Request) bool { return strings.Contains(r.URL.Path, text) }
}

func not(c condition) condition {
	return func(r *http.Request) bool { return !c(r) }
}

// startingIn matches once a time has passed.
func startingIn(d time.Duration) condition { return not(until(time.Now().Add(d))) }

func until(end time.Time) condition {
	return func(*http.Request) bool { return time.Now().Before(end) }
}

// skipping matches all but the first n requests that have met the conditions before it.
func skipping(n int) condition {
	var seen atomic.Int64
	return func(*http.Request) bool { return seen.Add(1) > int64(n) }
}

// whileState matches while a registration has a state. The state of a deleted registration is "".
func (w testbed) whileState(registration, state string) condition {
	return func(*http.Request) bool { return w.stateOf(registration) == state }
}

// following matches the request that directly follows a matching one. It must see every request, so it must
// be the first condition of the first fault.
func following(c condition) condition {
	var matched atomic.Bool
	return func(r *http.Request) bool { return matched.Swap(c(r)) }
}
