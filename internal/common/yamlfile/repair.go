package yamlfile

import (
	"bytes"
	"encoding/json"
	"regexp"
)

var (
	// Text from web pages can have no-break spaces where YAML requires ordinary spaces.
	noBreakSeparator = regexp.MustCompile(`(?m)(^[ \x{a0}]*-?|:)[ \x{a0}]*\x{a0}`)
	jsonComment      = regexp.MustCompile(`(?m)^[ \t]*//.*`)
	jsonString       = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// Repair corrects common mistakes before [Parse]: non-breaking spaces as separators, and lines of
// JSON with // comments. Line numbers do not change. Repair can change a non-breaking space inside
// a value, so do not use it for files whose values are sent to a real cloud.
func Repair(data []byte) ([]byte, error) {
	data, err := Text(data)
	if err != nil {
		return nil, err
	}
	data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	data = noBreakSeparator.ReplaceAllFunc(data, func(found []byte) []byte { return bytes.ReplaceAll(found, []byte("\u00a0"), []byte(" ")) })
	if uncommented := jsonComment.ReplaceAll(data, nil); bytes.HasPrefix(bytes.TrimSpace(uncommented), []byte("{")) {
		data = jsonAsYAML(uncommented)
	}
	return data, nil
}

// jsonAsYAML rewrites what JSON may contain and the YAML parser rejects: tabs and escaped
// surrogate pairs. JSON with a trailing comma is read by the YAML parser.
func jsonAsYAML(data []byte) []byte {
	return jsonString.ReplaceAllFunc(bytes.ReplaceAll(data, []byte("\t"), []byte(" ")), func(quoted []byte) []byte {
		var text string
		if bytes.Contains(quoted, []byte(`\`)) && json.Unmarshal(quoted, &text) == nil {
			quoted, _ = json.Marshal(text) // every string can be encoded
		}
		return quoted
	})
}
