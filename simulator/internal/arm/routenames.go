package arm

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Routes lists the simulated routes for people to read. Path patterns are checked against this
// list, so it must be complete.
func Routes(providers []*Provider) []string {
	routes := []string{
		"GET /metadata/endpoints",
		"GET /tenants",
		"GET /providers/{namespace}/operations",
		"GET /subscriptions",
		"GET /subscriptions/{subscription}",
		"GET /subscriptions/{subscription}/locations",
		"GET /subscriptions/{subscription}/tagNames",
		"PUT, DELETE /subscriptions/{subscription}/tagNames/{name}",
		"PUT, DELETE /subscriptions/{subscription}/tagNames/{name}/tagValues/{value}",
		"GET /subscriptions/{subscription}/providers",
		"GET /subscriptions/{subscription}/providers/{namespace}",
		"POST /subscriptions/{subscription}/providers/Microsoft.Storage/checkNameAvailability",
		"POST /subscriptions/{subscription}/providers/{namespace}/register",
		"POST /subscriptions/{subscription}/providers/{namespace}/unregister",
		"GET /subscriptions/{subscription}/resourceGroups",
		"PUT, GET, HEAD, PATCH, DELETE /subscriptions/{subscription}/resourceGroups/{group}",
		"GET /subscriptions/{subscription}/resources",
		"GET /subscriptions/{subscription}/resourceGroups/{group}/resources",
		"GET /subscriptions/{subscription}/operationresults/{operation}",
	}
	for _, p := range providers {
		routes = p.appendRoutes(routes)
	}
	return routes
}

// IsOperationRoute reports whether clients poll a long-running operation on the route.
func IsOperationRoute(route string) bool {
	return strings.Contains(kernel.Lower(route[strings.LastIndexByte(route, '/')+1:]), "operation")
}

func (p *Provider) appendRoutes(routes []string) []string {
	const subscription, group = "/subscriptions/{subscription}/providers/", "/subscriptions/{subscription}/resourceGroups/{group}/providers/"
	for _, l := range p.LocationCalls {
		route := l.Method + " " + subscription + p.Namespace + "/locations/{location}/" + l.Name
		if l.Named {
			route += "/{operation}"
		}
		routes = append(routes, route)
		if l.Grouped {
			routes = append(routes, strings.Replace(route, subscription, group, 1))
		}
	}
	for _, t := range p.types {
		if p.Extends {
			routes = append(routes, t.extensionRoutes()...)
			continue
		}
		path := p.Namespace + "/" + strings.ReplaceAll(t.Path, "/", "/{name}/")
		if t.OfSubscription {
			if methods := methodsOf(t.All); methods != "" {
				routes = append(routes, methods+subscription+path)
			}
			if methods := methodsOf(t.One); methods != "" {
				routes = append(routes, methods+subscription+path+"/{name}")
			}
		}
		if t.All["POST"] != nil {
			routes = append(routes, "POST "+group+path)
		}
		if t.All["GET"] != nil && len(t.words) == 1 && !t.Partial {
			routes = append(routes, "GET "+subscription+path)
		}
		if t.All["GET"] != nil {
			routes = append(routes, "GET "+group+path)
		}
		if methods := methodsOf(t.One); methods != "" {
			routes = append(routes, methods+group+path+"/{name}")
		}
	}
	return routes
}

// methodsOf returns the methods of a table, with a space behind them.
func methodsOf(table map[string]Handler) string {
	var methods []string
	for _, method := range []string{"PUT", "GET", "HEAD", "PATCH", "DELETE", "POST"} {
		if table[method] != nil {
			methods = append(methods, method)
		}
	}
	if methods == nil {
		return ""
	}
	return strings.Join(methods, ", ") + " "
}

// extensionRoutes returns the routes of a type of extension resources, at each kind of scope.
func (t *Type) extensionRoutes() []string {
	var routes []string
	const resource = "/resourceGroups/{group}/providers/{namespace}/{type}/{name}"
	for _, scope := range []string{"", "/resourceGroups/{group}", resource, resource + "/{type}/{name}"} {
		path := "/subscriptions/{subscription}" + scope + "/providers/" + t.Full
		routes = append(routes, methodsOf(t.All)+path)
		if t.One != nil {
			routes = append(routes, methodsOf(t.One)+path+"/{name}")
		}
	}
	return routes
}
