// Package reach finds what a failed assertion can print. Like testify and Gomega, it follows unexported fields.
package reach

import (
	"bytes"
	"reflect"
	"strings"
)

// Walk calls visit for everything that reflection reaches from value, with the path of fields that leads there.
// It visits a byte slice as one value.
func Walk(value any, visit func(path string, v reflect.Value)) {
	type reference struct {
		typ     reflect.Type
		address uintptr
	}
	seen := map[reference]bool{}
	var walk func(string, reflect.Value)
	walk = func(path string, v reflect.Value) {
		if v.Kind() == reflect.Pointer || v.Kind() == reflect.Map {
			key := reference{v.Type(), v.Pointer()}
			if seen[key] {
				return
			}
			seen[key] = true
		}
		visit(path, v)
		if isBytes(v) {
			return
		}
		switch v.Kind() {
		case reflect.Pointer, reflect.Interface:
			walk(path, v.Elem())
		case reflect.Struct:
			for i := range v.NumField() {
				walk(path+"."+v.Type().Field(i).Name, v.Field(i))
			}
		case reflect.Slice, reflect.Array, reflect.Map:
			for key, element := range v.Seq2() {
				walk(path+"[key]", key)
				walk(path+"[]", element)
			}
		}
	}
	walk(reflect.TypeOf(value).String(), reflect.ValueOf(value))
}

// PathTo returns the first path to a string or a byte slice that contains text, or "".
func PathTo(value any, text string) (found string) {
	Walk(value, func(path string, v reflect.Value) {
		inString := v.Kind() == reflect.String && strings.Contains(v.String(), text)
		inBytes := isBytes(v) && bytes.Contains(v.Bytes(), []byte(text))
		if found == "" && (inString || inBytes) {
			found = path
		}
	})
	return found
}

func isBytes(v reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8
}
