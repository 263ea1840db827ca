package tolerance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"time"
)

// all applies several changes in order.
func all(changes ...change) change {
	return func(x *exchange) {
		for _, do := range changes {
			do(x)
		}
	}
}

func respond(status int, body string) change {
	return func(x *exchange) { x.code, x.body = status, []byte(body) }
}

// failWith responds in the error format that users of TiDB Cloud have reported.
func failWith(status int, code, message string) change {
	return respond(status, fmt.Sprintf(`{"code":%d,"message":%q,"details":[{"@type":"type.tidbapi.com/tidb.rpc.RequestInfo","servingData":%q}]}`, status, message, code))
}

var (
	notFound = failWith(404, "49900004", "not found")
	denied   = failWith(403, "49900003", "denied")
	invalid  = failWith(400, "49900001", "invalid argument")
	internal = failWith(500, "", "internal error")
)

// replace edits the text of a successful response.
func replace(pattern, with string) change {
	re := regexp.MustCompile(pattern)
	return func(x *exchange) {
		if x.status() == http.StatusOK {
			x.body = re.ReplaceAll(x.body, []byte(with))
		}
	}
}

// spell edits every value of a JSON field. The field is a regular expression.
func spell(field string, as func(string) string) change {
	re := regexp.MustCompile(`("(?:` + field + `)": ?)"([^"]+)"`)
	return func(x *exchange) {
		x.status()
		x.body = re.ReplaceAllFunc(x.body, func(match []byte) []byte {
			parts := re.FindSubmatch(match)
			return fmt.Appendf(nil, "%s%q", parts[1], as(string(parts[2])))
		})
	}
}

// omit hides a JSON field. The field is a regular expression.
func omit(field string) change { return replace(`"(`+field+`)":`, `"omitted":`) }

type object = map[string]any

const (
	idField    = "privateEndpointConnectionId"
	stateField = "endpointState"
	listField  = "privateEndpointConnections"
)

func text(o object, field string) string { s, _ := o[field].(string); return s }

// edit edits the JSON of a successful response.
func edit(do func(*exchange, object)) change {
	return func(x *exchange) {
		var o object
		if x.status() == http.StatusOK && json.Unmarshal(x.body, &o) == nil {
			do(x, o)
			x.body, _ = json.Marshal(o) // it was just decoded
		}
	}
}

// editList edits each list of registrations.
func editList(do func(*exchange, []object) []object) change {
	return anyList.then(edit(func(x *exchange, o object) {
		var list []object
		listed, _ := o[listField].([]any)
		for _, c := range listed {
			list = append(list, c.(object))
		}
		o[listField] = do(x, list)
	}))
}

// each edits the registrations in a state ("" for any), in every response that shows them.
func each(state string, do func(object)) change {
	visit := func(c object) {
		if c["endpointId"] != nil && (state == "" || c[stateField] == state) {
			do(c)
		}
	}
	return registrations.then(edit(func(_ *exchange, o object) {
		visit(o)
		listed, _ := o[listField].([]any)
		for _, c := range listed {
			visit(c.(object))
		}
	}))
}

// during is each for a span of time after a registration was first shown in the state.
func during(state string, from, to time.Duration, do func(object)) change {
	first := map[string]time.Time{}
	return each(state, func(c object) {
		id := text(c, idField)
		if first[id].IsZero() {
			first[id] = time.Now()
		}
		if age := time.Since(first[id]); age >= from && age < to {
			do(c)
		}
	})
}

func set(field string, value any) func(object) { return func(o object) { o[field] = value } }

func without(fields ...string) func(object) {
	return func(o object) {
		for _, field := range fields {
			delete(o, field)
		}
	}
}

// unlisted hides the registrations in a state from lists.
func unlisted(state string) change {
	return editList(func(_ *exchange, list []object) []object {
		return slices.DeleteFunc(list, func(c object) bool { return c[stateField] == state })
	})
}

// discoveredAs lists Discovered entries under an ID that only gets the given response.
func discoveredAs(id string, response change) change {
	return all(byID.and(func(x *exchange) bool { return x.id() == id }).then(response), each("DISCOVERED", set(idField, id)))
}
