package kernel

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

type embeddedFields struct {
	Enabled *bool `json:"enabled"`
}

type sampleBody struct {
	embeddedFields
	Rules Listed[struct {
		Port uint16 `json:"port"`
	}] `json:"rules"`
	Groups map[string]embeddedFields `json:"groups"`
	Time   time.Time                 `json:"time"`
	Raw    json.RawMessage           `json:"raw"`
}

var decodeErrors = map[string]string{
	`{"ENABLED": 1}`:                        "cannot read a value of type number. Path 'enabled', position 13",
	`{"rules":[{"port":1},{"port":65536}]}`: "cannot read a value of type number 65536. Path 'rules.port', position 34",
	`{"raw":[{}],"other":[1],"rules":true}`: "cannot read a value of type bool. Path 'rules', position 36",
	`{"groups":{"a.b":{"enabled":"yes"}}}`:  "cannot read a value of type string. Path 'groups.enabled', position 33",
	`{"time":"today"}`:                      "cannot read a value of type string. Path 'time', position 15",
	`{"time":{}}`:                           "cannot read a value of type object. Path 'time', position 9",
	``:                                      "unexpected end of JSON input",
	`{name}`:                                "invalid JSON at position 2",
	`{“name”}`:                              "invalid JSON at position 2",
	`"\u0x00"`:                              "invalid JSON at position 5",
	"\"a\nb\"":                              "invalid JSON at position 3",
	`{"a":1, }`:                             "invalid JSON at position 9",
	`[1, ]`:                                 "invalid JSON at position 5",
	`{} {}`:                                 "invalid JSON at position 4",
}

func TestDecodeErrorsDoNotDependOnGoVersion(t *testing.T) {
	t.Parallel()
	for body, want := range decodeErrors {
		if got := fmt.Sprint(Decode([]byte(body), new(sampleBody))); got != want {
			t.Errorf("Decode(%s) = %q, want %q", body, got, want)
		}
	}
}

func TestEncodeDoesNotDependOnGoVersion(t *testing.T) {
	t.Parallel()
	const want = `"a\ufffdb"`
	if got := string(Encode("a\xffb")); got != want {
		t.Errorf("Encode = %s, want %s", got, want)
	}
}

func FuzzDecodeLocatesErrors(f *testing.F) {
	for body := range decodeErrors {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if json.Unmarshal(body, new(sampleBody)) == nil {
			return
		}
		got := fmt.Sprint(Decode(body, new(sampleBody)))
		if got != "unexpected end of JSON input" && !strings.Contains(got, " position ") {
			t.Errorf("Decode(%q) = %q, want a position", body, got)
		}
	})
}
