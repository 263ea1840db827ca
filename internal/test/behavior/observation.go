package main

import (
	"encoding/json"
	"regexp"
	"strings"

	"gopkg.in/yaml.v3"
)

// observation is the part of a result that scripts can rely on, as a tree of maps and slices.
type observation = map[string]any

// row is a line of tab-separated output.
type row []string

func (o output) observation(format string) observation {
	seen := observation{"exit": o.exitCode}
	switch format {
	case "json":
		seen["stdout"] = parseJSON(o.stdout)
		for line := range strings.Lines(o.stderr) {
			if object, ok := parseJSON(line).(map[string]any); ok && object["error"] != nil {
				seen["error"] = object["error"]
			}
		}
	case "yaml":
		seen["stdout"] = parseYAML(o.stdout)
	default:
		rows := []any{}
		for line := range strings.Lines(o.stdout) {
			rows = append(rows, row(strings.Split(strings.TrimSuffix(line, "\n"), "\t")))
		}
		seen["stdout"] = rows
	}
	return seen
}

// observeResponse ignores a body that is not JSON, because it is text for people.
func observeResponse(status int, contentType, body string) observation {
	seen := observation{"status": status, "type": contentType}
	if strings.Contains(contentType, "json") {
		seen["body"] = parseJSON(body)
	}
	return seen
}

// parseJSON returns the text itself if it is not exactly one JSON value.
func parseJSON(text string) (value any) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // IDs do not fit in a float64
	if !json.Valid([]byte(text)) || decoder.Decode(&value) != nil {
		return text
	}
	return value
}

// parseYAML returns the text itself if it is not YAML.
func parseYAML(text string) (value any) {
	if yaml.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	return value
}

var assignment = regexp.MustCompile(`(?m)^export (\w+)='?(.*?)'?$`)

// parseVariables returns the variables of an environment file.
func parseVariables(text string) map[string]any {
	variables := map[string]any{}
	for _, match := range assignment.FindAllStringSubmatch(text, -1) {
		variables[match[1]] = match[2]
	}
	return variables
}

// masks replace values that differ between two runs of the same release. The simulator generates
// host names and GUIDs in the order of requests, and concurrent requests have no fixed order.
var masks = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`-[a-z0-9]{8}\.privatelink-`), "-RANDOM.privatelink-"},
	{regexp.MustCompile(`\.nic\.[0-9a-f-]{36}`), ".nic.GUID"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`), "TIME"},
	{regexp.MustCompile(`(127\.0\.0\.1|localhost):\d+`), "$1:PORT"},
}

// mask hides the values in masks and the name of the working directory.
func mask(text, dir string) string {
	text = strings.ReplaceAll(text, dir, "DIR")
	for _, m := range masks {
		text = m.pattern.ReplaceAllString(text, m.replacement)
	}
	return text
}
