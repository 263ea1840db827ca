package backdoor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/nearest"
)

// jsonError replaces the text of a decoding error. The texts of encoding/json change between Go
// versions, and users compare responses.
type jsonError struct {
	message string
	cause   error
}

func (e *jsonError) Error() string { return e.message }
func (e *jsonError) Unwrap() error { return e.cause }

// ErrTrailingData is the error of [DecodeStrictly] if more text follows a value that it has decoded.
var ErrTrailingData = errors.New("unexpected data after the JSON object")

// DecodeStrictly decodes one JSON object into a pointer to a struct. It returns an error if the
// object has an unknown field or anything follows it. The error is the same with every Go version.
func DecodeStrictly(text []byte, target any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	var value json.RawMessage
	if err := decoder.Decode(&value); err != nil {
		return StableError(err)
	}
	if err := decodeKnown(value, target); err != nil {
		return &jsonError{explain(value, reflect.TypeOf(target).Elem()), err}
	}
	if _, err := decoder.Token(); err != io.EOF {
		return ErrTrailingData
	}
	return nil
}

func decodeKnown(value json.RawMessage, target any) error {
	decoder := json.NewDecoder(bytes.NewReader(value))
	decoder.DisallowUnknownFields()
	return decoder.Decode(target)
}

// StableError gives an error of encoding/json a text that is the same with every Go version.
func StableError(err error) error {
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return &jsonError{"unexpected end of JSON input", err}
	case errors.As(err, new(*json.SyntaxError)):
		return &jsonError{"invalid character in JSON input", err}
	}
	return &jsonError{"a JSON value has the wrong type or format", err}
}

// Fields returns the fields of a JSON object in order, including repeated ones. Any other text has none.
func Fields(object []byte) (names []string, values []json.RawMessage) {
	decoder := json.NewDecoder(bytes.NewReader(object))
	if open, _ := decoder.Token(); open != json.Delim('{') {
		return nil, nil
	}
	for decoder.More() {
		var value json.RawMessage
		name, err := decoder.Token()
		if err != nil || decoder.Decode(&value) != nil {
			return nil, nil
		}
		names = append(names, fmt.Sprint(name))
		values = append(values, value)
	}
	return names, values
}

// explain describes the first field of a valid JSON value that does not fit a struct.
func explain(object json.RawMessage, target reflect.Type) string {
	var valid []string
	types := map[string]reflect.Type{}
	for _, field := range reflect.VisibleFields(target) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" && name != "-" {
			valid = append(valid, name)
			types[strings.ToLower(name)] = field.Type
		}
	}
	names, values := Fields(object)
	for i, name := range names {
		want := types[strings.ToLower(name)]
		if want == nil {
			return fmt.Sprintf("unknown field %.60q%s", name, nearest.Hint(name, valid))
		}
		var own *jsonError
		switch err := decodeKnown(values[i], reflect.New(want).Interface()); {
		case errors.As(err, &own):
			return own.message
		case err != nil:
			return name + ": " + mismatch(values[i], want)
		}
	}
	return mismatch(object, target)
}

// mismatch describes a valid JSON value that cannot be decoded into a type.
func mismatch(value json.RawMessage, want reflect.Type) string {
	found := cmp.Or(map[byte]string{'{': "object", '[': "array", '"': "string", 't': "bool", 'f': "bool"}[value[0]], "number")
	switch {
	case found == "number" && typeName(want) == "integer":
		found = fmt.Sprintf("number %.30s", value)
	case found == "object" && want.Kind() == reflect.Map, found == "array" && want.Kind() == reflect.Slice:
		return "each value must be a " + typeName(want.Elem())
	}
	return "found " + found + ", want " + typeName(want)
}
