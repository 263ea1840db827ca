package deployments

import (
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file handles skipped resources, whose condition is false. Azure drops such a resource if it
// is invalid, and ignores dependencies on it (reported in Azure/bicep issues 2371 and 15448).

// drop leaves out an invalid skipped resource and the resources nested in it (assumed). It keeps
// the names that can be evaluated, because other resources may depend on them.
func (t *template) drop(sent sentResource, parent *templateResource, loop *expression.Loop) *arm.Error {
	evaluate := func(field string) (text string) {
		_ = t.scope.In(loop, func() error { // a field that cannot be evaluated stays empty
			v, err := t.scope.Expand(t.scope.FieldText(sent.body, field))
			text, _ = v.(string)
			return err
		})
		return text
	}
	r := &templateResource{Type: evaluate("type"), Name: evaluate("name"), loop: loop}
	if parent != nil && !r.hasFullType() {
		r.Type, r.Name = parent.Type+"/"+r.Type, parent.Name+"/"+r.Name
	}
	t.noteSkipped(r, sent.symbol)
	nested, _ := sent.body.Find("resources")
	children, _ := nested.([]any)
	for _, child := range children {
		if failure := t.count(); failure != nil {
			return failure
		}
		body, _ := child.(*expression.Object)
		if failure := t.drop(sentResource{body: body}, r, loop); failure != nil {
			return failure
		}
	}
	return t.scope.overLimit()
}

// noteSkipped records the names that a dependency can use for a skipped resource, whose type and
// name may be invalid.
func (t *template) noteSkipped(r *templateResource, symbol string) {
	lastSegment := r.Name[strings.LastIndexByte(r.Name, '/')+1:]
	names := []string{r.Name, lastSegment, r.Type + "/" + r.Name}
	if symbol != "" {
		names = append(names, symbol)
	}
	if strings.Count(r.Type, "/") == strings.Count(r.Name, "/")+1 {
		names = append(names, r.path())
	}
	if r.loop != nil {
		names = append(names, symbol+"["+strconv.FormatInt(r.loop.Index, 10)+"]")
	}
	for _, name := range names {
		t.skipped[kernel.Lower(name)] = true
	}
}

// isSkipped reports whether a dependency names a skipped resource. It ignores the scope of a
// resource ID, because a skipped resource's scope can be invalid too.
func (t *template) isSkipped(dependency string) bool {
	const providers = "/providers/"
	name := kernel.Lower(dependency)
	if i := strings.LastIndex(name, providers); i >= 0 {
		name = name[i+len(providers):]
	}
	return t.skipped[name]
}
