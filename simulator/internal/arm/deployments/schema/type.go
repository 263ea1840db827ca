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

// IsSecure reports whether the name of a type is securestring or secureObject, in any letter case.
func IsSecure(name string) bool { return strings.HasPrefix(kernel.Lower(name), "secure") }

// Type is the declaration of a parameter, an output, a definition or a part of one of them.
type Type struct {
	// Constraints include those that the type inherits through $ref.
	Constraints
	// Own has only the constraints that the declaration itself specifies.
	Own Constraints

	ref    string
	target *Type // of ref, until the type has inherited from it

	secure bool // the type or one that it inherits from is a secure string or object

	properties table
	additional *Type   // of a dictionary's values
	prefix     []*Type // of a tuple's elements
	items      *Type   // of all other elements
	union      *union
}

// union is a tagged union, in which the value of one property selects a type.
type union struct {
	tag      string // the name of that property
	variants table
	all      []*Type // the variants, in the order of their declarations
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
			t.union = r.readUnion(v)
		default:
			t.Own.set(keyword, v)
		}
	}
	t.Constraints, t.secure = t.Own, IsSecure(t.Own.Name)
	if t.ref != "" {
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

func (r *reader) readUnion(v any) *union {
	discriminator, _ := v.(*expression.Object)
	tag, _ := discriminator.Find("propertyName")
	mapping, _ := discriminator.Find("mapping")
	u := &union{tag: Text(tag), variants: r.readTable(mapping)}
	variants, _ := mapping.(*expression.Object)
	for _, name := range variants.Names() {
		u.all = append(u.all, u.variants[name])
	}
	return u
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

// inherit gives a type the parts and the constraints of its target. The type's own constraints
// override those, as in the template engine of the Bicep compiler, but a secret stays secret.
func (t *Type) inherit(from *Type) {
	t.Constraints = Constraints{
		Name: cmp.Or(t.Name, from.Name), Nullable: cmp.Or(t.Nullable, from.Nullable), Allowed: cmp.Or(t.Allowed, from.Allowed),
		MinValue: cmp.Or(t.MinValue, from.MinValue), MaxValue: cmp.Or(t.MaxValue, from.MaxValue),
		MinLength: cmp.Or(t.MinLength, from.MinLength), MaxLength: cmp.Or(t.MaxLength, from.MaxLength),
	}
	if from.secure {
		t.Name, t.secure = cmp.Or(from.Name, t.Name), true
	}
	t.additional, t.items, t.union = cmp.Or(from.additional, t.additional), cmp.Or(from.items, t.items), cmp.Or(from.union, t.union)
	if from.properties != nil {
		t.properties = from.properties
	}
	if from.prefix != nil {
		t.prefix = from.prefix
	}
}
