package tidbcloud

import (
	"slices"
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// validatingRoutes have the parameter validateOnly (described). Other routes ignore it.
var validatingRoutes = []string{
	"POST clusters", "PATCH clusters/{}", "DELETE clusters/{}",
	"POST clusters/{}/tidbNodeGroups", "PATCH clusters/{}/tidbNodeGroups/{}", "DELETE clusters/{}/tidbNodeGroups/{}",
	"POST clusters/{}/tidbNodeGroups/{}/privateEndpointConnections",
}

// ValidatesOnly reports whether a request asks only for a validation, and therefore changes nothing.
func (s *State) ValidatesOnly(r *kernel.Request) bool {
	if r.Method == "GET" || r.Query == "" {
		return false
	}
	route := findTiDBRoute(r.Method, segmentsOf(r.Path))
	if route == nil {
		return false
	}
	only, _ := s.parseValidateOnly(route, r.Query) // false if the value is invalid
	return only
}

// parseValidateOnly returns the parameter of a request to a route. That a value other than a
// boolean is rejected with 400 is assumed.
func (s *State) parseValidateOnly(route *route, query string) (bool, *apiError) {
	value := kernel.ValidateOnlyText(query)
	if !s.Has(kernel.SettingsObeyed) {
		value = kernel.QueryValue(query, "validateOnly") // saved requests ignored the other spelling
	}
	if value == "" || !slices.Contains(validatingRoutes, route.name()) {
		return false, nil
	}
	if !s.Has(kernel.ValidateOnlyParsed) {
		return value == "true", nil // as when an old state file was saved
	}
	only, ok := kernel.ValidateOnly(query)
	if !ok {
		return false, invalidArgument("validateOnly must be true or false, not " + strconv.Quote(value))
	}
	return only, nil
}
