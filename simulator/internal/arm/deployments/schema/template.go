package schema

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Sections are the parts of a template that a $ref can point into.
type Sections struct {
	Definitions, Parameters, Outputs map[string]json.RawMessage
}

// Template holds the types of one template.
type Template struct {
	definitions, parameters, outputs table
}

// Read reads the types of a template and resolves each $ref once, so its cost is proportional to
// the size of the sections. A $ref that points to nothing adds no constraint.
func Read(sections Sections) *Template {
	var r reader
	t := &Template{r.readSection(sections.Definitions), r.readSection(sections.Parameters), r.readSection(sections.Outputs)}
	t.resolve(r.referring)
	return t
}

func (r *reader) readSection(section map[string]json.RawMessage) table {
	types := table{}
	for _, name := range slices.Sorted(maps.Keys(section)) {
		types.add(name, r.readText(section[name]))
	}
	return types
}

func (r *reader) readText(text []byte) *Type {
	declaration, err := expression.Decode(expression.StrictJSON(text))
	if err != nil {
		return &Type{secure: true} // it may declare a secret
	}
	return cmp.Or(r.read(declaration), &Type{})
}

// Parameter returns the type of a parameter. It has no constraints if there is no such parameter.
func (t *Template) Parameter(name string) *Type { return cmp.Or(t.parameters.find(name), &Type{}) }

// Output is like Parameter, but for an output.
func (t *Template) Output(name string) *Type { return cmp.Or(t.outputs.find(name), &Type{}) }

// Other reads a declaration outside the [Sections], such as the output of a function.
func (t *Template) Other(declaration []byte) *Type {
	var r reader
	typ := r.readText(declaration)
	t.resolve(r.referring)
	return typ
}

// resolve makes the types inherit from the targets of their $ref.
func (t *Template) resolve(referring []*Type) {
	for _, typ := range referring {
		typ.target = t.find(typ.ref)
	}
	for _, typ := range referring {
		// Clearing each target ends a cycle, and ends a later chain where it joins this one.
		chain := []*Type{typ}
		for link := typ; link.target != nil; link = chain[len(chain)-1] {
			chain, link.target = append(chain, link.target), nil
		}
		for i := len(chain) - 2; i >= 0; i-- {
			chain[i].inherit(chain[i+1])
		}
	}
}

// find returns the type that a $ref points to, or nil. A $ref is a JSON pointer in a URI fragment,
// such as "#/definitions/network/properties/subnets/items".
func (t *Template) find(ref string) *Type {
	if typ := t.definitions[strings.TrimPrefix(ref, "#/definitions/")]; typ != nil {
		return typ
	}
	path := pointer{rest: strings.TrimPrefix(ref, "#/")}
	var typ *Type
	switch section, name := path.next(), path.next(); kernel.Lower(section) {
	case "definitions":
		typ = t.definitions.find(name)
	case "parameters":
		typ = t.parameters.find(name)
	case "outputs":
		typ = t.outputs.find(name)
	}
	for typ != nil && path.rest != "" {
		typ = typ.part(&path)
	}
	return typ
}

// part returns the part of a type that the next keys of a path select, or nil.
func (t *Type) part(path *pointer) *Type {
	switch kernel.Lower(path.next()) {
	case "properties":
		return t.properties.find(path.next())
	case "additionalproperties":
		return t.additional
	case "items":
		return t.items
	case "prefixitems":
		if i, err := strconv.Atoi(path.next()); err == nil && 0 <= i && i < len(t.prefix) {
			return t.prefix[i]
		}
	case "discriminator":
		if t.union != nil && strings.EqualFold(path.next(), "mapping") {
			return t.union.variants.find(path.next())
		}
	}
	return nil
}

// pointer is the remaining part of a JSON pointer.
type pointer struct{ rest string }

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// next removes the first key and returns it without its escapes.
func (p *pointer) next() (key string) {
	key, p.rest, _ = strings.Cut(p.rest, "/")
	if unescaped, err := url.PathUnescape(key); err == nil {
		key = unescaped
	}
	return pointerEscapes.Replace(key)
}
