package fleetdoc

import (
	"errors"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tidb-azure/tidbprivatelink/internal/common/yamlfile"
)

// decode stores the value of a field in a *string, *int, *bool, *[]string or *map[string]string.
func (p *parser) decode(f yamlfile.Field, into any) error {
	if list, isList := into.(*[]string); isList && f.Value.Kind == yaml.SequenceNode {
		return p.decodeList(f, list)
	}
	tags, isTags := into.(*map[string]string)
	switch scalar := !isTags && f.Value.Kind == yaml.ScalarNode; {
	case yamlfile.IsNull(f.Value):
		return nil
	case scalar && (f.Value.Decode(into) == nil || decodeQuoted(f.Value.Value, into)):
		return nil
	case !isTags || f.Value.Kind != yaml.MappingNode:
		return yamlfile.Errorf(f.Line, "%s must be %s, but is %s", f.Key, wanted(into), yamlfile.Describe(f.Value))
	}
	fields, err := p.Fields(f.Value)
	*tags = make(map[string]string, len(fields))
	for _, tag := range fields {
		var value string
		if err := p.decode(tag, &value); err != nil {
			return err
		}
		(*tags)[tag.Key] = value
	}
	return err
}

// decodeList stores a list of strings. The limit keeps YAML aliases from multiplying a long list.
func (p *parser) decodeList(f yamlfile.Field, list *[]string) error {
	const maxItems = 100
	if len(f.Value.Content) > maxItems {
		return yamlfile.Errorf(f.Line, "%s has more than %d items", f.Key, maxItems)
	}
	for _, node := range f.Value.Content {
		var item string
		field := yamlfile.Field{Key: "an item of " + f.Key, Line: node.Line, Value: yamlfile.Resolve(node)}
		if err := p.decode(field, &item); err != nil {
			return err
		}
		if strings.TrimSpace(item) == "" {
			return yamlfile.Errorf(field.Line, "%s is empty; set a value or remove the item", field.Key)
		}
		*list = append(*list, item)
	}
	return nil
}

// decodeQuoted stores a number or Boolean that was written as a string, as templates often do.
func decodeQuoted(text string, into any) bool {
	err := errors.ErrUnsupported
	switch into := into.(type) {
	case *int:
		*into, err = strconv.Atoi(strings.TrimSpace(text))
	case *bool:
		*into, err = strconv.ParseBool(strings.TrimSpace(text))
	}
	return err == nil
}

// wanted describes the type that a field must have.
func wanted(into any) string {
	switch into.(type) {
	case *int:
		return "an integer"
	case *bool:
		return "true or false"
	case *[]string:
		return "a list such as [databases]"
	case *map[string]string:
		return "a mapping of strings such as {team: billing}"
	}
	return "a string"
}
