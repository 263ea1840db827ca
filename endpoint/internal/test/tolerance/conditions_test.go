package tolerance

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A condition selects the requests that a change applies to.
type condition func(*exchange) bool

// request matches a method ("" for any) and a regular expression over the path and the query.
func request(method, pattern string) condition {
	re := regexp.MustCompile(pattern)
	return func(x *exchange) bool {
		return (method == "" || x.req.Method == method) && re.MatchString(x.req.URL.RequestURI())
	}
}

var (
	toTiDBCloud   = request("", `^/v1beta1/`)
	registrations = request("", `^/v1beta1/.*/privateEndpointConnections`)
	byID          = request("", `^/v1beta1/.*/privateEndpointConnections/`)
	readByID      = request("GET", `^/v1beta1/.*/privateEndpointConnections/`)
	deletion      = request("DELETE", `^/v1beta1/.*/privateEndpointConnections/`)
	anyList       = request("GET", `^/v1beta1/.*/privateEndpointConnections(\?|$)`)
	wildcardList  = request("GET", `^/v1beta1/clusters/-/`)
	post          = request("POST", `^/v1beta1/.*/privateEndpointConnections`)
	validation    = request("POST", `validateOnly=true`)
	serviceRead   = request("GET", `^/v1beta1/.*/privateLinkService`)
	azureRead     = request("GET", `/Microsoft.Network/privateEndpoints/`)
)

func (c condition) and(other condition) condition {
	return func(x *exchange) bool { return c(x) && other(x) }
}

// getting matches the simulator's status, so the request takes effect.
func (c condition) getting(status int) condition {
	return c.and(func(x *exchange) bool { return x.status() == status })
}

// inState matches a request for a registration that really has a state.
func (c condition) inState(state string) condition {
	return c.and(func(x *exchange) bool { return x.registration(x.id()).State == state })
}

// after matches once some time has passed.
func after(d time.Duration) condition {
	start := time.Now()
	return func(*exchange) bool { return time.Since(start) >= d }
}

// once matches only the first time.
func once() condition {
	count := 0
	return func(*exchange) bool { count++; return count == 1 }
}

func (c condition) then(do change) change {
	return func(x *exchange) {
		if c(x) {
			do(x)
		}
	}
}

// undiscovered matches a request to register or validate an endpoint that TiDB Cloud does not list.
var undiscovered = post.and(func(x *exchange) bool {
	return !slices.ContainsFunc(x.sim.Snapshot().Connections, func(c simulator.ConnectionSnapshot) bool {
		return strings.Contains(strings.ToLower(string(x.payload)), strings.ToLower(c.EndpointID)+`"`)
	})
})
