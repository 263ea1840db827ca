package yamlfile

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Resolve returns the node that an alias refers to, or the node itself.
func Resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

// IsNull reports whether a node is null or was left empty.
func IsNull(node *yaml.Node) bool { return node.Kind == yaml.ScalarNode && node.ShortTag() == "!!null" }

// Field is a key and its value in a mapping.
type Field struct {
	Key    string
	Line   int        // of the key
	Value  *yaml.Node // never an alias
	Merged bool       // the field comes from another mapping, through "<<"
}

// maxMergeDepth limits the nesting of merged mappings that have not been read yet.
const maxMergeDepth = 10_000

// Reader reads the mappings of one document. It counts the fields, because aliases can multiply
// them. The zero value is ready to use.
type Reader struct {
	// MaxKeys limits the keys in one mapping. Zero means no limit.
	MaxKeys int

	read, depth int
	merged      map[*yaml.Node][]Field // the fields of merged mappings; nil while a mapping is being read
}

// Exhausted reports whether the reader has passed [MaxValues], so that every further call fails.
func (r *Reader) Exhausted() bool { return r.read > MaxValues }

// Fields returns the fields of a mapping node, followed by the fields that it merges with "<<" and
// does not override. A duplicate key is an error.
func (r *Reader) Fields(node *yaml.Node) (all []Field, err error) {
	switch r.read += 1 + len(node.Content)/2; {
	case r.Exhausted():
		return nil, ErrTooManyValues
	case r.MaxKeys > 0 && len(node.Content) > 2*r.MaxKeys:
		return nil, Errorf(node.Line, "the mapping has more than %d keys", r.MaxKeys)
	}
	var merged []*yaml.Node
	lines := map[string]int{}
	for i := 0; i+1 < len(node.Content); i += 2 {
		key, value := Resolve(node.Content[i]), Resolve(node.Content[i+1])
		switch first, repeated := lines[key.Value]; {
		case key.Kind != yaml.ScalarNode:
			return nil, Errorf(key.Line, "a key must be a string, but is %s", Describe(key))
		case repeated:
			return nil, Errorf(key.Line, "%q is already defined at line %d", key.Value, first)
		case key.ShortTag() != "!!merge":
			all, lines[key.Value] = append(all, Field{Key: key.Value, Line: key.Line, Value: value}), key.Line
		case value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		default:
			merged = append(merged, value)
		}
	}
	for _, source := range merged {
		inherited, err := r.inherited(Resolve(source))
		if err != nil {
			return nil, err
		}
		for _, f := range inherited {
			if _, overridden := lines[f.Key]; !overridden {
				f.Merged = true
				all, lines[f.Key] = append(all, f), f.Line
			}
		}
	}
	return all, nil
}

// inherited returns the fields of a mapping that another one merges. It reads each mapping once, because
// every entry of a file may merge the entry before it.
func (r *Reader) inherited(source *yaml.Node) ([]Field, error) {
	fields, seen := r.merged[source]
	if source.Kind != yaml.MappingNode || seen && fields == nil {
		return nil, Errorf(source.Line, "the merge key << must refer to a mapping, and a mapping cannot be merged into itself")
	}
	if !seen {
		if r.depth == maxMergeDepth {
			return nil, Errorf(source.Line, "YAML merge keys (<<) are nested more than %d levels deep", maxMergeDepth)
		}
		if r.merged == nil {
			r.merged = map[*yaml.Node][]Field{}
		}
		r.merged[source] = nil
		r.depth++
		own, err := r.Fields(source)
		r.depth--
		if err != nil {
			delete(r.merged, source)
			return nil, err
		}
		fields = append([]Field{}, own...)
		r.merged[source] = fields
	}
	if r.read += 1 + len(fields); r.Exhausted() {
		return nil, ErrTooManyValues
	}
	return fields, nil
}

// Describe describes a value for an error message.
func Describe(value *yaml.Node) string {
	switch value.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	return fmt.Sprintf("%q", strings.TrimSpace(fmt.Sprintf("%.80s", value.Value)))
}
