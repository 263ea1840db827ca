package schema

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Constraints are the keywords that apply to a value as a whole. A keyword that is not specified
// has its zero value.
type Constraints struct {
	Name                 string // the keyword type, such as "securestring"
	Nullable             *bool
	Allowed              *AllowedValues
	MinValue, MaxValue   *int64
	MinLength, MaxLength *int64
}

// IsNullable reports whether the value can be null or omitted.
func (c Constraints) IsNullable() bool { return c.Nullable != nil && *c.Nullable }

// Type is the declaration of a parameter, an output, a definition or a part of one of them.
type Type struct {
	// Constraints include those that the type inherits through $ref.
	Constraints
	// Own has only the constraints that the declaration itself specifies.
	Own Constraints

	ref    string
	target *Type // of ref, until the type has inherited from it

	properties table
	additional *Type   // of a dictionary's values
	prefix     []*Type // of a tuple's elements
	items      *Type   // of all other elements
	variants   table   // of a union
}

// table holds types by name. Azure ignores the letter case of these names.
type table map[string]*Type

func (t table) add(name string, typ *Type) {
	if key := kernel.Lower(name); t[key] == nil {
		t[key] = typ
	}
	t[name] = typ
}

func (t table) find(name string) *Type { return cmp.Or(t[name], t[kernel.Lower(name)]) }

// reader converts declarations to types. It ignores what is malformed.
type reader struct {
	referring []*Type // the types that have a $ref
}

// read returns nil unless the declaration is an object. For example, items can be a boolean.
func (r *reader) read(declaration any) *Type {
	keywords, ok := declaration.(*expression.Object)
	if !ok {
		return nil
	}
	t := &Type{}
	for _, keyword := range keywords.Names() {
		v, _ := keywords.Get(keyword)
		switch keyword := kernel.Lower(keyword); keyword {
		case "$ref":
			t.ref, _ = v.(string)
		case "properties":
			t.properties = r.readTable(v)
		case "additionalproperties":
			t.additional = r.read(v)
		case "items":
			t.items = r.read(v)
		case "prefixitems":
			list, _ := v.([]any)
			for _, element := range list {
				t.prefix = append(t.prefix, r.read(element))
			}
		case "discriminator":
			union, _ := v.(*expression.Object)
			mapping, _ := union.Find("mapping")
			t.variants = r.readTable(mapping)
		default:
			t.Own.set(keyword, v)
		}
	}
	if t.Constraints = t.Own; t.ref != "" {
		r.referring = append(r.referring, t)
	}
	return t
}

func (r *reader) readTable(v any) table {
	declarations, _ := v.(*expression.Object)
	types := table{}
	for _, name := range declarations.Names() {
		declaration, _ := declarations.Get(name)
		types.add(name, r.read(declaration))
	}
	return types
}

// set sets the constraint with a lowercase keyword, and ignores other keywords.
func (c *Constraints) set(keyword string, v any) {
	switch keyword {
	case "type":
		c.Name, _ = v.(string)
	case "nullable":
		if nullable, ok := v.(bool); ok {
			c.Nullable = &nullable
		}
	case "allowedvalues":
		c.Allowed = newAllowedValues(v)
	case "minvalue":
		c.MinValue = bound(v)
	case "maxvalue":
		c.MaxValue = bound(v)
	case "minlength":
		c.MinLength = bound(v)
	case "maxlength":
		c.MaxLength = bound(v)
	}
}

// bound returns an integer, which Azure also accepts as a string, or nil.
func bound(v any) *int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(Text(v)), 10, 64)
	if err != nil {
		return nil
	}
	return &n
}

// inherit completes a type with the keywords of its target. The type's own constraints override
// them, as in the template engine of the Bicep compiler.
func (t *Type) inherit(from *Type) {
	t.Constraints = Constraints{
		Name: cmp.Or(t.Name, from.Name), Nullable: cmp.Or(t.Nullable, from.Nullable), Allowed: cmp.Or(t.Allowed, from.Allowed),
		MinValue: cmp.Or(t.MinValue, from.MinValue), MaxValue: cmp.Or(t.MaxValue, from.MaxValue),
		MinLength: cmp.Or(t.MinLength, from.MinLength), MaxLength: cmp.Or(t.MaxLength, from.MaxLength),
	}
}
