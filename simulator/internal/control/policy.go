package control

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/nearest"
)

// Policy decides what happens to a request that can be served but contains a mistake, such as a
// misspelled parameter. Earlier releases ignored mistakes, so rejecting them is optional.
type Policy struct {
	// Strict rejects the request. Otherwise, its response gets a warning.
	Strict bool
	// Warn also receives each warning, unless it is nil.
	Warn func(message string)
}

// warningHeader contains the warnings of a response. [Reply] copies them to a JSON object.
const warningHeader = "Simulator-Warning"

// maxMistakes limits the mistakes in one message.
const maxMistakes = 5

// Allow reports whether a request with these mistakes may be served. If not, it has responded. A
// handler must call it before it changes anything.
func (p Policy) Allow(rw http.ResponseWriter, r *http.Request, mistakes []string) bool {
	if len(mistakes) == 0 {
		return true
	}
	message := strings.Join(mistakes[:min(len(mistakes), maxMistakes)], "; ")
	if len(mistakes) > maxMistakes {
		message += fmt.Sprintf("; and %d more", len(mistakes)-maxMistakes)
	}
	if p.Strict {
		Refuse(rw, http.StatusBadRequest, message)
		return false
	}
	rw.Header().Add(warningHeader, message)
	if p.Warn != nil {
		p.Warn(r.Method + " " + r.URL.EscapedPath() + ": " + message)
	}
	return true
}

// WithBody returns the handler of a route that reads a body and has no query parameters.
func (p Policy) WithBody(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if p.Allow(rw, r, queryMistakes(r, nil)) {
			next(rw, r)
		}
	})
}

// WithoutBody returns the handler of a route that reads only the given query parameters.
func (p Policy) WithoutBody(next http.HandlerFunc, parameters ...string) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		body, err := ReadBody(rw, r, MaxBody)
		mayBeForm := err != nil || len(body) > 0 && !json.Valid(body)
		if mayBeForm && r.Method != http.MethodGet && r.Method != http.MethodHead {
			Refuse(rw, http.StatusBadRequest, "this request must not have a body")
			return
		}
		mistakes := queryMistakes(r, parameters)
		if !slices.Contains([]string{"", "{}", "null"}, string(bytes.Join(bytes.Fields(body), nil))) {
			mistakes = append(mistakes, "this route does not read a request body")
		}
		if p.Allow(rw, r, mistakes) {
			next(rw, r)
		}
	})
}

func queryMistakes(r *http.Request, valid []string) (mistakes []string) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		mistakes = append(mistakes, "a part of the query is malformed: separate parameters with &, and encode % and ; in values")
	}
	remedy := "this route has no query parameters"
	if len(valid) > 0 {
		remedy = "the parameters are " + strings.Join(valid, ", ")
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		switch {
		case !slices.Contains(valid, parameterName(name)):
			mistakes = append(mistakes, fmt.Sprintf("unknown parameter %.60q%s: %s", name, nearest.Hint(name, valid), remedy))
		case slices.ContainsFunc(query[name], func(value string) bool { return strings.Trim(value, ", \t\r\n") == "" }):
			mistakes = append(mistakes, fmt.Sprintf("parameter %q has no value", parameterName(name)))
		}
	}
	return mistakes
}

// parameterName removes letter case, and the brackets with which some HTTP clients mark a list.
func parameterName(name string) string {
	return strings.TrimSuffix(strings.ToLower(strings.TrimSpace(name)), "[]")
}

// parameters returns the values that are not empty, by parameterName. Lowercase spellings come first.
func parameters(query url.Values) url.Values {
	all := url.Values{}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(query))) {
		for _, value := range query[name] {
			if value = strings.TrimSpace(value); value != "" {
				all.Add(parameterName(name), value)
			}
		}
	}
	return all
}

// repeatedParameters describes those of the named parameters that have several values.
func repeatedParameters(query url.Values, names ...string) (mistakes []string) {
	for _, name := range names {
		if len(query[name]) > 1 {
			mistakes = append(mistakes, fmt.Sprintf("parameter %q takes only one value", name))
		}
	}
	return mistakes
}

// withWarning adds the field "warning" to a value that is an object in JSON.
func withWarning(body any, warning string) any {
	text, err := json.Marshal(body)
	if err != nil || text[0] != '{' {
		return body
	}
	field, _ := json.Marshal(map[string]string{"warning": warning}) // any string has a JSON form
	if string(text) == "{}" {
		return json.RawMessage(field)
	}
	return json.RawMessage(slices.Concat(text[:len(text)-1], []byte(","), field[1:]))
}
