package schema

import (
	"cmp"
	"slices"
)

// Types are the types that apply to one value. There are several if the value belongs to a union.
// A caller walks a value and its types together to find the secret parts.
type Types []*Type

// mostTypes limits the work for one value. A value with more types counts as secret.
const mostTypes = 64

// Secure reports whether the value is secret as a whole.
func (ts Types) Secure() bool { return slices.ContainsFunc(ts, func(t *Type) bool { return t.secure }) }

// WithVariants adds the variant that an object selects in each union. text returns a property of the
// object. If that selects no variant, for example because it is an expression, all variants apply.
func (ts Types) WithVariants(text func(property string) string) Types {
	ts = slices.Clip(ts)
	for i := 0; i < len(ts); i++ { // a variant can be a union too
		u := ts[i].union
		if u == nil {
			continue
		}
		variants := u.all
		if selected := u.variants.find(text(u.tag)); selected != nil {
			variants = []*Type{selected}
		}
		if len(ts)+len(variants) > mostTypes {
			return Types{{secure: true}}
		}
		for _, variant := range variants {
			ts = ts.with(variant)
		}
	}
	return ts
}

// Property returns the types of an object's property.
func (ts Types) Property(name string) Types {
	return ts.parts(func(t *Type) *Type { return cmp.Or(t.properties.find(name), t.additional) })
}

// Element returns the types of an array's element.
func (ts Types) Element(index int) Types {
	return ts.parts(func(t *Type) *Type {
		if index < len(t.prefix) {
			return t.prefix[index]
		}
		return t.items
	})
}

// parts returns a part of each type. Every part of a secret is secret.
func (ts Types) parts(part func(*Type) *Type) (parts Types) {
	if ts.Secure() {
		return ts
	}
	for _, t := range ts {
		parts = parts.with(part(t))
	}
	return parts
}

func (ts Types) with(t *Type) Types {
	if t == nil || slices.Contains(ts, t) {
		return ts
	}
	return append(ts, t)
}
