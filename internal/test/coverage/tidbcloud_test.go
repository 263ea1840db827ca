package coverage

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

// TiDB Cloud publishes parts of its API apart. An operation that two of these describe is
// taken from the first. Each variable contains the path of one file.
var tidbDescriptions = []string{
	"TIDBPRIVATELINK_OPENAPI",
	"TIDBPRIVATELINK_OPENAPI_SUPPLEMENT", // the July 2026 edition: changefeeds, imports, integrations
}

// schema is the part of a Swagger schema that is used here.
type schema struct {
	Ref        string             `json:"$ref"`
	Type       string             `json:"type"`
	Enum       []string           `json:"enum"`
	Items      *schema            `json:"items"`
	Properties map[string]*schema `json:"properties"`
	Additional *schema            `json:"additionalProperties"`
	Required   []string           `json:"required"`
	ReadOnly   bool               `json:"readOnly"`
	Says       string             `json:"description"`
	Format     string             `json:"format"`
}

// tidbOperations returns the operations of TiDB Cloud's descriptions. If a description
// is missing, it returns none and reports a skipped subtest.
func tidbOperations(t *testing.T) []*operation {
	t.Helper()
	var operations []*operation
	for _, description := range tidbDescriptions {
		described := describedIn(t, description)
		if described == nil {
			return nil
		}
		for _, o := range described {
			if !slices.ContainsFunc(operations, func(known *operation) bool { return known.method == o.method && known.name == o.name }) {
				operations = append(operations, o)
			}
		}
	}
	slices.SortFunc(operations, byPath)
	return operations
}

func describedIn(t *testing.T, variable string) []*operation {
	t.Helper()
	file := os.Getenv(variable)
	if file == "" {
		t.Run("TiDB Cloud", func(t *testing.T) { t.Skipf("%s is not set; see docs/project/development.md", variable) })
		return nil
	}
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		BasePath string `json:"basePath"`
		Paths    map[string]map[string]struct {
			ID         string `json:"operationId"`
			Parameters []struct {
				In     string  `json:"in"`
				Schema *schema `json:"schema"`
			} `json:"parameters"`
		} `json:"paths"`
		Definitions map[string]*schema `json:"definitions"`
	}
	if err := json.Unmarshal(content, &doc); err != nil {
		t.Fatal(err)
	}
	r := &resolver{doc.Definitions, map[string]*shape{}}
	var operations []*operation
	for path, methods := range doc.Paths {
		for method, described := range methods {
			o := &operation{name: strings.Replace(described.ID, "_", ".", 1), method: strings.ToUpper(method), path: doc.BasePath + path}
			for _, p := range described.Parameters {
				if p.In == "body" {
					o.body = r.shape(p.Schema)
				}
			}
			operations = append(operations, o)
		}
	}
	return operations
}

type resolver struct {
	definitions map[string]*schema
	known       map[string]*shape
}

func (r *resolver) shape(s *schema) *shape {
	if name, ok := strings.CutPrefix(s.Ref, "#/definitions/"); ok {
		if r.known[name] == nil {
			r.known[name] = &shape{kind: anything}
			*r.known[name] = *r.shape(r.definitions[name])
		}
		return r.known[name]
	}
	switch {
	case s.Properties != nil:
		made := &shape{kind: object, fields: map[string]*field{}}
		for name, property := range s.Properties {
			of := r.shape(property)
			made.fields[name] = &field{of, slices.Contains(s.Required, name), property.ReadOnly, property.Format == "password" || isSecret(of, name, property.Says)}
		}
		return made
	case s.Items != nil:
		return &shape{kind: list, of: r.shape(s.Items)}
	case s.Additional != nil:
		return &shape{kind: mapping, of: r.shape(s.Additional)}
	case s.Type == "string":
		return &shape{kind: text, values: s.Enum}
	case s.Type == "integer" || s.Type == "number":
		return &shape{kind: number}
	case s.Type == "boolean":
		return &shape{kind: boolean}
	}
	return &shape{kind: anything}
}
