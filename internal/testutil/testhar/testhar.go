// Package testhar checks an export against the HTTP Archive format.
package testhar

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// objects has the type of each field that the simulator may write, from the HAR 1.2 specification
// (http://www.softwareishard.com/blog/har-12-spec/). A type that ends in ? is optional.
var objects = map[string]map[string]string{
	"archive": {"log": "log"},
	"log":     {"version": "string", "creator": "creator", "entries": "[]entry", "comment": "string?"},
	"creator": {"name": "string", "version": "string"},
	"entry": {
		"startedDateTime": "time", "time": "duration", "request": "request", "response": "response",
		"cache": "cache", "timings": "timings", "comment": "string?",
	},
	"request": {
		"method": "string", "url": "url", "httpVersion": "string", "cookies": "[]pair", "headers": "[]pair",
		"queryString": "[]pair", "postData": "postData?", "headersSize": "size", "bodySize": "size",
	},
	"response": {
		"status": "size", "statusText": "string", "httpVersion": "string", "cookies": "[]pair", "headers": "[]pair",
		"content": "content", "redirectURL": "string", "headersSize": "size", "bodySize": "size",
	},
	"pair":     {"name": "string", "value": "string"},
	"postData": {"mimeType": "string", "text": "string"},
	"content":  {"size": "size", "mimeType": "string", "text": "string?", "comment": "string?"},
	"cache":    {},
	"timings":  {"send": "duration", "wait": "duration", "receive": "duration"},
}

// uriText matches the characters that RFC 3986 allows in a URL with a host name and no fragment.
var uriText = regexp.MustCompile(`^([\w\-.~!$&'()*+,;=:@/?]|%[0-9A-Fa-f]{2})+$`)

// Export returns the archive that a journal writes, after it has passed [Check].
func Export(t testing.TB, journal interface{ WriteHAR(io.Writer) error }) string {
	t.Helper()
	var text strings.Builder
	if err := journal.WriteHAR(&text); err != nil {
		t.Fatal(err)
	}
	Check(t, text.String())
	return text.String()
}

// Check fails the test if an archive lacks a required field, or has a field of the wrong type or an unknown field.
func Check(t testing.TB, text string) {
	t.Helper()
	var archive any
	if err := json.Unmarshal([]byte(text), &archive); err != nil {
		t.Fatalf("the HAR is not JSON: %v", err)
	}
	if err := check("$", "archive", archive); err != nil {
		t.Errorf("the HAR is invalid: %v", err)
	}
}

func check(path, kind string, value any) error {
	element, isList := strings.CutPrefix(kind, "[]")
	if list, ok := value.([]any); ok && isList {
		for i, v := range list {
			if err := check(fmt.Sprintf("%s[%d]", path, i), element, v); err != nil {
				return err
			}
		}
		return nil
	}
	if object, ok := value.(map[string]any); ok && objects[kind] != nil {
		return checkObject(path, objects[kind], object)
	}
	if !isScalar(kind, value) {
		return fmt.Errorf("%s is %#v, want a %s", path, value, kind)
	}
	return nil
}

func checkObject(path string, fields map[string]string, object map[string]any) error {
	for name := range object {
		if fields[name] == "" {
			return fmt.Errorf("%s has the unknown field %s", path, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		kind, optional := strings.CutSuffix(fields[name], "?")
		if value, present := object[name]; present || !optional {
			if err := check(path+"."+name, kind, value); err != nil {
				return err
			}
		}
	}
	return nil
}

func isScalar(kind string, value any) bool {
	text, isText := value.(string)
	number, isNumber := value.(float64)
	switch kind {
	case "string":
		return isText
	case "time":
		_, err := time.Parse(time.RFC3339, text)
		return err == nil
	case "url":
		u, err := url.Parse(text)
		return err == nil && u.Host != "" && uriText.MatchString(text)
	case "duration":
		return isNumber && number >= 0
	case "size": // -1 means unknown
		return isNumber && number >= -1 && number == float64(int64(number))
	}
	return false
}
