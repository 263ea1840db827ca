package match

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/nearest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// route is a simulated route. Its segments are in lowercase, with placeholders such as {name}.
type route struct {
	cloud    string
	methods  Methods
	segments []string
}

// catalog contains the simulated routes and their fixed words, such as privateEndpoints.
type catalog struct {
	routes []route
	words  []string
}

var simulated = sync.OnceValue(func() (c catalog) {
	for _, text := range world.Routes() {
		methods, template, _ := strings.Cut(text, "/")
		c.routes = append(c.routes, route{string(world.CloudOf("/" + template)), ParseMethods(methods), split(strings.ToLower(template))})
		c.words = append(c.words, slices.DeleteFunc(split(template), isPlaceholder)...)
	}
	slices.Sort(c.words)
	c.words = slices.Compact(c.words)
	return c
})

func isPlaceholder(segment string) bool { return strings.HasPrefix(segment, "{") }

// accepts reports whether a client might send one of the methods to the route. A test may assert
// that a resource got no PATCH even if only PUT is simulated, so these methods count as one.
func (r route) accepts(methods Methods) bool {
	updates := []string{http.MethodPut, http.MethodPatch, http.MethodDelete}
	return len(methods) == 0 || slices.ContainsFunc(methods, func(method string) bool {
		if slices.Contains(updates, method) {
			return slices.ContainsFunc(updates, r.methods.Match)
		}
		return method != http.MethodPost || r.methods.Match(method)
	})
}

// maxSegments is more than any route has. It bounds the work for a very long pattern.
const maxSegments = 64

// routeWords returns, for each segment of the pattern, the fixed word that it is or resembles, or "".
func (p Path) routeWords() []string {
	words := make([]string, len(p.segments))
	for i, segment := range p.segments[:min(len(p.segments), maxSegments)] {
		numbered := strings.TrimRight(segment, "0123456789") != segment // a name such as subnet1
		bare := strings.Trim(segment, "*")
		word := nearest.Name(bare, simulated().words)
		misspelled := isLiteral(segment) && (!numbered || word == "v1beta1")
		if misspelled || strings.EqualFold(bare, word) {
			words[i] = word
		}
	}
	return words
}

// covers reports whether some request on the route matches the pattern. words is the result of routeWords.
func (p Path) covers(r route, words []string) bool {
	return p.text == "" || p.align(len(r.segments), func(i, j int) bool {
		if !isPlaceholder(r.segments[j]) {
			return glob(p.segments[i], r.segments[j])
		}
		_, verb, isAction := strings.Cut(r.segments[j], ":")
		if _, wanted, ok := strings.Cut(p.segments[i], ":"); ok && r.cloud == string(kernel.TiDBCloud) {
			return glob(wanted, verb)
		}
		if isAction || p.segments[i] == "" {
			return !isLiteral(p.segments[i])
		}
		if slices.Contains([]string{"{namespace}", "{type}"}, r.segments[j]) {
			return words[i] == "" || glob(p.segments[i], strings.ToLower(words[i]))
		}
		if r.segments[j] == "{tenant}" {
			return slices.Contains([]string{"", "adfs", "common"}, words[i])
		}
		// A resource can have any name. But a word such as privateEndpoint is a name only if the
		// pattern also has the resource type before it.
		afterType := i > 0 && j > 0 && p.segments[i-1] == r.segments[j-1]
		return words[i] == "" || afterType
	})
}
