package arm

// Types returns the provider's types.
func (p *Provider) Types() []*Type { return p.types }

// Blank returns an empty resource of the type, or nil if the type has no definition.
func (t *Type) Blank() Resource {
	if t.blank == nil {
		return nil
	}
	return t.blank()
}

// Ignores reports whether the type has a custom Same function that treats both resources as equal.
func (t *Type) Ignores(old, next Resource) bool { return t.ownSame && t.same(nil, old, next) }

// Apply updates old from next. It reports whether the type has a custom Apply function.
func (t *Type) Apply(old, next Resource) bool {
	t.apply(nil, old, next)
	return t.ownApply
}
