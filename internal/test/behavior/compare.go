package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// prosePath matches the fields whose wording can change in any release. The message of an endpoint
	// is not among them, because it comes from a cloud.
	prosePath = regexp.MustCompile(`(^|\.)(error\.(details\[\d+\]\.)?message|error|remedy|reason|found|text|description)$`)
	// ignoredPath matches the fields that can also disappear.
	ignoredPath = regexp.MustCompile(`\.warnings?$|^stdout\.version$`)
	// namedPath matches the arrays whose elements scripts find by name, so that elements can be added.
	namedPath = regexp.MustCompile(`\.(checks|commands|arguments)$`)
)

// compare returns one line for each value that current has lost or changed. It allows added fields.
func compare(path string, earlier, current any) (changes []string) {
	if namedPath.MatchString(path) {
		earlier, current = byName(earlier), byName(current)
	}
	switch before := earlier.(type) {
	case map[string]any:
		if after, ok := current.(map[string]any); ok {
			return compareFields(path, before, after)
		}
	case []any:
		if after, ok := current.([]any); ok && len(after) == len(before) {
			for i := range before {
				changes = append(changes, compare(fmt.Sprintf("%s[%d]", path, i), before[i], after[i])...)
			}
			return changes
		}
	case row:
		if after, ok := current.(row); ok && len(after) >= len(before) {
			return compareColumns(path, before, after)
		}
	case callOutcome:
		if after, ok := current.(callOutcome); ok {
			return compareCalls(before, after)
		}
	case string:
		if after, ok := current.(string); ok && reworded(path, before, after) {
			return nil
		}
	}
	if before, after := asJSON(earlier), asJSON(current); before != after {
		return []string{fmt.Sprintf("%s: %s -> %s", path, before, after)}
	}
	return nil
}

func compareFields(path string, earlier, current map[string]any) (changes []string) {
	for _, name := range slices.Sorted(maps.Keys(earlier)) {
		field := strings.TrimPrefix(path+"."+name, ".")
		value, ok := current[name]
		switch {
		case ignoredPath.MatchString(field):
		case !ok:
			changes = append(changes, field+": removed")
		default:
			changes = append(changes, compare(field, earlier[name], value)...)
		}
	}
	return changes
}

// compareColumns allows rewording in every column but the first, which identifies the row.
func compareColumns(path string, earlier, current row) (changes []string) {
	isProse := func(cell string) bool {
		return strings.Contains(cell, " ") && !strings.HasPrefix(cell, "tidbprivatelink ")
	}
	for i := range earlier {
		if i == 0 || !isProse(earlier[i]) || !isProse(current[i]) {
			changes = append(changes, compare(fmt.Sprintf("%s[%d]", path, i), earlier[i], current[i])...)
		}
	}
	return changes
}

// reworded reports whether two strings at a path can differ only in their wording.
func reworded(path, earlier, current string) bool {
	if strings.HasSuffix(path, ".error") {
		return (earlier == "") == (current == "") // scripts test whether it is empty
	}
	return prosePath.MatchString(path)
}

// byName converts an array of objects to a map. It returns other values unchanged.
func byName(value any) any {
	elements, ok := value.([]any)
	if !ok {
		return value
	}
	named := map[string]any{}
	for _, element := range elements {
		object, _ := element.(map[string]any)
		name, ok := object["name"].(string)
		if !ok || named[name] != nil {
			return value
		}
		named[name] = object
	}
	return named
}

func asJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprint(value) // YAML allows keys that JSON does not
	}
	return string(text)
}
