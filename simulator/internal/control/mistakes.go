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

// maxMistakes limits the mistakes in one message.
const maxMistakes = 5

// Allow reports whether a request has no mistakes, such as a misspelled parameter. Otherwise, it has
// rejected the request. A handler must call it before it changes anything.
func Allow(rw http.ResponseWriter, mistakes []string) bool {
	if len(mistakes) == 0 {
		return true
	}
	message := strings.Join(mistakes[:min(len(mistakes), maxMistakes)], "; ")
	if len(mistakes) > maxMistakes {
		message += fmt.Sprintf("; and %d more", len(mistakes)-maxMistakes)
	}
	Refuse(rw, http.StatusBadRequest, message)
	return false
}

// WithBody returns the handler of a route that reads a body and has no query parameters.
func WithBody(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if Allow(rw, queryMistakes(r, nil)) {
			next(rw, r)
		}
	})
}

// WithoutBody returns the handler of a route that reads only the given query parameters.
func WithoutBody(next http.HandlerFunc, parameters ...string) http.Handler {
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
		if Allow(rw, mistakes) {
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
