package kernel

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
)

// decodeError explains why body cannot be decoded into a value of type t. It does not use the messages,
// paths or offsets of encoding/json, which differ between Go versions and would appear in responses.
func decodeError(body []byte, t reflect.Type) error {
	if !json.Valid(body) {
		return syntaxError(body)
	}
	checker := typeChecker{body: body, decoder: json.NewDecoder(bytes.NewReader(body))}
	return cmp.Or(checker.check(t, ""), errors.New("a value has the wrong type"))
}

// syntaxError reports the first byte at which body stops being valid JSON.
func syntaxError(body []byte) error {
	if isJSONPrefix(body) {
		return errors.New("unexpected end of JSON input")
	}
	// Some Go versions report the end of the invalid character or escape sequence instead of its first wrong byte.
	var invalid *json.SyntaxError
	if !errors.As(json.Unmarshal(body, new(json.RawMessage)), &invalid) {
		return errors.New("invalid JSON")
	}
	position := min(int(invalid.Offset), len(body))
	for position > 1 && !isJSONPrefix(body[:position-1]) {
		position--
	}
	return fmt.Errorf("invalid JSON at position %d", position)
}

// isJSONPrefix reports whether text is valid JSON, or more bytes could make it valid.
func isJSONPrefix(text []byte) bool {
	err := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage))
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || json.Valid(text)
}

// typeChecker reads valid JSON once, and finds the first value that does not fit its Go type.
type typeChecker struct {
	body    []byte
	decoder *json.Decoder
}

// check reads the next value. The path consists of field names, without indexes and map keys.
func (c typeChecker) check(t reflect.Type, path string) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	rest := bytes.TrimLeft(c.body[c.decoder.InputOffset():], ",: \t\r\n")
	target := reflect.New(t).Interface()
	if list, ok := target.(interface{ sliceType() reflect.Type }); ok {
		return c.check(list.sliceType(), path)
	}
	if _, custom := target.(json.Unmarshaler); !custom && opens(rest[0], t) {
		return c.checkElements(t, path)
	}

	var value json.RawMessage
	_ = c.decoder.Decode(&value) // the body is valid
	if json.Unmarshal(value, target) == nil {
		return nil
	}
	kind, length := firstToken(value, t)
	position := len(c.body) - len(rest) + length
	return fmt.Errorf("cannot read a value of type %s. Path '%s', position %d", kind, cmp.Or(path, "$"), position)
}

// checkElements reads an object or an array.
func (c typeChecker) checkElements(t reflect.Type, path string) error {
	_, _ = c.decoder.Token()
	for c.decoder.More() {
		if err := c.checkElement(t, path); err != nil {
			return err
		}
	}
	_, _ = c.decoder.Token()
	return nil
}

func (c typeChecker) checkElement(container reflect.Type, path string) error {
	if container.Kind() == reflect.Slice {
		return c.check(container.Elem(), path)
	}
	key, _ := c.decoder.Token()
	if container.Kind() == reflect.Map {
		return c.check(container.Elem(), path)
	}
	name, t := jsonField(container, fmt.Sprint(key))
	return c.check(t, strings.TrimPrefix(path+"."+name, "."))
}

// opens reports whether first starts the JSON object or array that t is decoded from.
func opens(first byte, t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Struct, reflect.Map:
		return first == '{'
	case reflect.Slice:
		return first == '['
	}
	return false
}

// jsonField returns the JSON name and the type of the struct field for a key. An unknown key accepts any value.
func jsonField(t reflect.Type, key string) (string, reflect.Type) {
	for _, field := range reflect.VisibleFields(t) {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		name := cmp.Or(tag, field.Name)
		if field.IsExported() && strings.EqualFold(name, key) {
			return name, field.Type
		}
	}
	return key, reflect.TypeFor[json.RawMessage]()
}

// firstToken describes the first token of a value that does not fit t.
func firstToken(value []byte, t reflect.Type) (kind string, length int) {
	switch value[0] {
	case '{':
		return "object", 1
	case '[':
		return "array", 1
	case '"':
		return "string", len(value)
	case 't', 'f':
		return "bool", len(value)
	case 'n':
		return "null", len(value)
	}
	if t.ConvertibleTo(reflect.TypeFor[float64]()) { // the number is out of range or has a fraction
		return "number " + string(value), len(value)
	}
	return "number", len(value)
}
