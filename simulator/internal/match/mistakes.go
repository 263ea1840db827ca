package match

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/nearest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Selection contains the fields with which a fault or a journal filter selects requests. An empty
// field selects all requests.
type Selection struct {
	Cloud, Method, Path string
	Operation           string // a validation or a registration
	Later               bool   // only requests that start an operation
}

var httpMethods = []string{
	http.MethodGet, http.MethodHead, http.MethodPut, http.MethodPost, http.MethodPatch, http.MethodDelete,
	http.MethodOptions, http.MethodConnect, http.MethodTrace,
}

// Mistakes describes the parts of the selection that are ignored or can match no simulated request.
func (s Selection) Mistakes() (mistakes []string) {
	methods := ParseMethods(s.Method)
	for _, method := range methods {
		if !slices.Contains(httpMethods, method) {
			mistakes = append(mistakes, fmt.Sprintf("%.60q is not an HTTP method%s", method, nearest.Hint(method, httpMethods)))
		}
	}
	if s.Later && !slices.ContainsFunc([]string{http.MethodPut, http.MethodPost, http.MethodPatch, http.MethodDelete}, methods.Match) {
		mistakes = append(mistakes, "later never matches a read: use a method such as PUT")
	}
	if problem := s.pathProblem(); problem != "" {
		mistakes = append(mistakes, fmt.Sprintf("path %.300q %s", s.Path, problem))
	}
	return mistakes
}

// foreignSyntax finds the signs of a regular expression, a list or a variable that was not expanded.
var foreignSyntax = regexp.MustCompile(`[$|+{}<>,"']|^\^|\\[dws]`)

// isForeign reports whether a segment is written in another syntax. The .* in Microsoft.* or orders.*
// can match a name, but .* alone or after a fixed word of a route cannot.
func isForeign(segment string) bool {
	before, _, hasDotStar := strings.Cut(segment, ".*")
	isWord := slices.ContainsFunc(simulated().words, func(word string) bool { return strings.EqualFold(word, before) })
	return foreignSyntax.MatchString(segment) || hasDotStar && (before == "" || isWord)
}

func (s Selection) pathProblem() string {
	p := ParsePath(s.Path)
	for parameter := range strings.SplitSeq(p.query, "&") {
		if parameter != "" && !strings.HasPrefix(parameter, "api-version=") {
			return "has a query, which is not matched: remove it, and use operation to tell a validation from a registration"
		}
	}
	first, _, hasSpace := strings.Cut(p.text, " ")
	switch {
	case hasSpace && slices.Contains(httpMethods, strings.ToUpper(first)):
		return "begins with a method: pass the method separately"
	case p.text == "":
		return ""
	case slices.ContainsFunc(p.segments, isForeign):
		return "can never match: a pattern is not a regular expression or a list, so write * for one segment and ** for several"
	case s.Later && p.selectsContainer():
		return "selects a deployment or a resource group, whose operation cannot be failed: select one of its resources"
	case s.canMatch(p):
		return ""
	}
	problem := "matches no simulated route"
	if (Selection{}).canMatch(p) {
		problem += " with this cloud, method and operation"
	}
	for _, correction := range p.corrections() {
		if s.canMatch(ParsePath(correction)) {
			return fmt.Sprintf("%s (did you mean %.300q?)", problem, correction)
		}
	}
	return problem + ": use a pattern such as privateEndpoints/* or /v1beta1/**"
}

// selectsContainer reports whether the pattern ends with a deployment or a resource group.
func (p Path) selectsContainer() bool {
	n := len(p.segments)
	return n > 1 && p.segments[n-1] != "**" && slices.Contains([]string{"deployments", "resourcegroups"}, p.segments[n-2])
}

// canMatch reports whether the pattern covers a route that the other fields select.
func (s Selection) canMatch(p Path) bool {
	methods := ParseMethods(s.Method)
	words := p.routeWords()
	return slices.ContainsFunc(simulated().routes, func(r route) bool {
		registers := r.cloud == string(kernel.TiDBCloud) && r.segments[len(r.segments)-1] == "privateendpointconnections"
		if s.Operation != "" && !registers {
			return false
		}
		return cmp.Or(s.Cloud, r.cloud) == r.cloud && r.accepts(methods) && p.covers(r, words)
	})
}

// corrections returns patterns that the author may have meant, the most similar first.
func (p Path) corrections() []string {
	segments := strings.Split(strings.TrimRight(p.text, "/"), "/")
	for i, word := range p.routeWords() {
		for j := 0; word != "" && j < len(segments); j++ {
			if strings.EqualFold(segments[j], p.segments[i]) {
				segments[j] = word
			}
		}
	}
	text := strings.Join(segments, "/")
	below := "/*"
	if len(p.segments) == 1 { // the root of an API, where /* would miss most requests
		below = "/**"
	}
	return []string{text, text + below, strings.TrimSuffix(text, "/*"), strings.ReplaceAll(text, "/*/", "/**/")}
}
