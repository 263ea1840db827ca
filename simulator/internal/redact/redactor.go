package redact

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// redactor replaces the secrets of a JSON text.
type redactor struct {
	text      string
	published *kernel.Secrets
	cuts      []cut
}

// cut is a range of the text and its replacement.
type cut struct {
	from, to int
	with     string
}

// result returns the text with its secrets replaced.
func (r *redactor) result() string {
	if len(r.cuts) == 0 {
		return r.text
	}
	slices.SortFunc(r.cuts, func(a, b cut) int { return a.from - b.from })
	var out strings.Builder
	kept := 0
	for _, c := range r.cuts {
		if c.from >= kept { // two rules may find the same value
			out.WriteString(r.text[kept:c.from] + c.with)
			kept = c.to
		}
	}
	return out.String() + r.text[kept:]
}

// free lists the fields that contain public, user-defined keys.
var free = []string{"tags", "metadata", "labels", "annotations"}

// value replaces the secrets in a value whose members have a description.
func (r *redactor) value(n node, secret fields) {
	if typ := r.textOf(n.member("type")); n.member("apiVersion").to > 0 && typ != "" { // a resource in a template
		if !strings.Contains(typ, ".") {
			typ = secret.typ + "/" + typ // it is nested in another
		}
		secret.of(typ)
	}
	template := n.member("template")
	deploys := template.object() || n.member("templateLink").to > 0
	for _, m := range n.members {
		switch {
		case slices.ContainsFunc(free, m.is):
		case deploys && m.is("template"):
			r.template(m.node, secret)
		case deploys && m.is("parameters"):
			r.given(template, m.node, secret.inTemplate)
		case secret.has(m.name):
			r.hide(m.node, secret.inTemplate, length{})
		default:
			r.value(m.node, secret)
		}
	}
	for _, item := range n.items {
		r.value(item, secret)
	}
}

// template replaces the secrets in a template: what it holds for parameters and outputs that it
// declares as secure, and those of its resources.
func (r *redactor) template(template node, secret fields) {
	secret.inTemplate = true
	for _, section := range template.members {
		switch {
		case section.is("parameters"):
			for _, p := range section.members {
				r.declared(template, p, p.member("defaultValue"), true)
				r.declared(template, p, p.member("allowedValues"), true)
			}
		case section.is("outputs"):
			for _, o := range section.members {
				r.declared(template, o, o.member("value"), true)
			}
		case section.is("functions"):
			for _, namespace := range section.items {
				for _, f := range namespace.member("members").members {
					output := f.member("output")
					r.declared(template, member{f.name, output}, output.member("value"), true)
				}
			}
		case section.is("definitions"): // types, which hold no values
		case section.is("resources"): // a list, or an object whose names are the template's own
			for _, m := range section.members {
				r.value(m.node, secret)
			}
			for _, item := range section.items {
				r.value(item, secret)
			}
		default:
			r.value(section.node, secret)
		}
	}
}

// mostDeclared limits the parameters, definitions and properties of a template that are
// inspected individually. It is Azure's documented limit of parameters. Beyond it, all values
// are treated as secret.
const mostDeclared = 256

// given redacts the parameter values of a deployment. A value that the template does not
// declare is treated as secret, because the template may be linked or the request malformed.
func (r *redactor) given(template, values node, expressions bool) {
	declared := template.member("parameters").members
	if len(declared) > mostDeclared {
		declared = nil
	}
	for _, m := range values.members {
		value := m.member("value")
		i := slices.IndexFunc(declared, func(p member) bool { return p.is(m.name) })
		switch {
		case i >= 0 && value.to > 0:
			r.declared(template, declared[i], value, expressions)
		case i >= 0 && expressions && len(m.member("copy").items) == 1: // a loop builds the array
			input := m.member("copy").items[0].member("input")
			r.declared(template, declared[i], node{from: input.from, to: input.to, items: []node{input}}, expressions)
		case m.member("reference").to == 0: // which says where the secret is
			r.hide(m.node, expressions, length{})
		}
	}
}

// declared redacts the parts of a value that its declaration marks as secure.
func (r *redactor) declared(template node, d member, value node, expressions bool) {
	known := false
	d.node, known = r.resolved(template, d.node)
	properties := d.member("properties")
	if !known || r.secure(d) || len(properties.members) > mostDeclared {
		r.hide(value, expressions, r.lengthOf(d.node))
		return
	}
	for _, m := range value.members {
		r.declared(template, member{m.name, properties.member(m.name)}, m.node, expressions)
	}
	elements, known := r.resolved(template, d.member("items"))
	if !known || r.secure(member{"", elements}) {
		r.hide(value, expressions, r.lengthOf(elements))
		return
	}
	for _, item := range value.items {
		r.declared(template, member{"", elements}, item, expressions)
	}
}

// resolved follows $ref from a declaration to its definition. known is false if that fails.
func (r *redactor) resolved(template, d node) (definition node, known bool) {
	const longest = 10 // chain
	for range longest {
		name, refers := strings.CutPrefix(r.textOf(d.member("$ref")), "#/definitions/")
		if !refers {
			return d, true
		}
		definitions := template.member("definitions")
		if len(definitions.members) > mostDeclared {
			break
		}
		d = definitions.member(name)
	}
	return node{}, false
}

// secure reports whether what is declared is secret by its type, or by its name.
func (r *redactor) secure(d member) bool {
	return strings.HasPrefix(strings.ToLower(r.textOf(d.member("type"))), "secure") || kernel.TellsSecret(d.name)
}

func (r *redactor) textOf(n node) string { return plain(r.text[n.from:n.to]) }

// length is a parameter's minLength and maxLength. Zero means no constraint.
type length struct{ least, most int }

func (r *redactor) lengthOf(parameter node) length {
	var l length
	_ = json.Unmarshal([]byte(r.textOf(parameter.member("minLength"))), &l.least) // what is no number demands nothing
	_ = json.Unmarshal([]byte(r.textOf(parameter.member("maxLength"))), &l.most)
	return l
}

// redacted returns a replacement for text that satisfies the length constraints.
func (l length) redacted(text string) string {
	n := len(kernel.Redacted)
	n = min(max(n, l.least), max(n, len(text))) // a text that is too short is refused
	n = min(n, cmp.Or(l.most, n))
	return strings.Repeat(kernel.Redacted, n/len(kernel.Redacted)+1)[:max(n, 0)]
}

// hide redacts the strings and numbers in a value. It keeps field names, empty and public
// strings and, if expressions is true, template expressions, which only refer to a secret.
func (r *redactor) hide(n node, expressions bool, fit length) {
	if n.to == 0 {
		return
	}
	s := scanner{text: r.text[:n.to], at: n.from}
	s.scalar = func(from, to int) {
		word := r.text[from:to]
		text := plain(word)
		switch {
		case word[0] != '"':
			if text != "true" && text != "false" && text != "null" {
				r.cuts = append(r.cuts, cut{from, to, "0"})
			}
		case text == "", expressions && isExpression(text), r.published.Public(text):
		default:
			r.cuts = append(r.cuts, cut{from, to, `"` + fit.redacted(text) + `"`})
		}
	}
	s.value()
}

// isExpression reports whether a template evaluates a text. Two brackets begin one that it does not.
func isExpression(text string) bool {
	return strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") && !strings.HasPrefix(text, "[[")
}
