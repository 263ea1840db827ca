package backdoor

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
)

// Argument is simulator.Argument, which describes its fields.
type Argument struct {
	Name, Type string
	Optional   bool
}

// describe returns the arguments that the fields of a struct stand for.
func describe(args reflect.Type) []Argument {
	arguments := []Argument{}
	for _, field := range reflect.VisibleFields(args) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" {
			continue // an embedded struct: its fields follow
		}
		arguments = append(arguments, Argument{name, typeName(field.Type), options == "omitzero"})
	}
	return arguments
}

// typeName returns the name of an argument's type as people read it.
func typeName(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[time.Duration](), t == reflect.TypeFor[DurationText]():
		return "duration"
	case t.Kind() == reflect.Slice:
		return "list of strings"
	case t.Kind() == reflect.Bool:
		return "boolean"
	case t.Kind() == reflect.String:
		return "string"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Map:
		return "object"
	}
	return "integer"
}

// decodeArguments decodes one JSON object into args. It returns an error if an argument that is
// not optional is missing or if a member is unknown. An empty text means {}.
func decodeArguments(text json.RawMessage, args any, arguments []Argument) error {
	if text = bytes.TrimSpace(text); len(text) == 0 {
		text = json.RawMessage("{}")
	}
	if text[0] != '{' {
		return Invalid("the arguments must be a JSON object", "")
	}
	if err := DecodeStrictly(text, args); err != nil {
		return Invalid(err.Error(), "")
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(text, &members) // cannot fail: the text was decoded above
	for _, a := range arguments {
		if !a.Optional && !has(members, a.Name) {
			return Invalid(a.Name+" is missing", "")
		}
	}
	return nil
}

// has reports whether there is a member with this name, in any letter case.
func has(members map[string]json.RawMessage, name string) bool {
	for member := range members {
		if strings.EqualFold(member, name) {
			return true
		}
	}
	return false
}

// DurationText is a time.Duration that is a string in JSON, such as "1m30s".
type DurationText time.Duration

// MarshalJSON writes the duration as a string.
func (d DurationText) MarshalJSON() ([]byte, error) {
	return json.Marshal(time.Duration(d).String())
}

// UnmarshalJSON reads a string that time.ParseDuration understands; "" is zero. A
// number is an error, because its unit would be a guess.
func (d *DurationText) UnmarshalJSON(text []byte) error {
	var s string
	if json.Unmarshal(text, &s) != nil {
		return &jsonError{message: `a duration must be a string such as "1m30s"`}
	}
	if s == "" {
		s = "0"
	}
	parsed, err := time.ParseDuration(s)
	if err != nil {
		return &jsonError{fmt.Sprintf(`invalid duration %.60q, want one such as "1m30s"`, s), err}
	}
	*d = DurationText(parsed)
	return nil
}
