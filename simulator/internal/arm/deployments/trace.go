package deployments

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file fills in a [kernel.TemplateTrace].

func (r *replay) tracing() bool { return r != nil && r.Trace != nil }

// traceSecret notes a secret and the first parameter or variable that contained it.
func (r *replay) traceSecret(name, text string) {
	if !r.tracing() || text == "" || r.Trace.Secrets[text] {
		return
	}
	if r.Trace.Secrets[text] = true; name != "" {
		r.Trace.Parameters[name] = true
	}
}

// traceText notes the segments of a text that Azure shows, such as a resource's name or ID.
func (r *replay) traceText(text string) {
	if r.tracing() {
		for segment := range strings.SplitSeq(text, "/") {
			r.Trace.Shown[kernel.Lower(segment)] = true
		}
	}
}

// traceShown notes what a GET of a resource shows, except its free text.
func (sc *scope) traceShown(id, version string) {
	if !sc.replay.tracing() {
		return
	}
	if _, reply, _ := sc.ask("GET", id, version, nil); reply.Status == 200 {
		shown, _ := expression.Decode(reply.Body)
		sc.replay.traceValue(shown)
	}
}

func (r *replay) traceValue(v any) {
	switch v := v.(type) {
	case string, int64:
		r.traceText(fmt.Sprint(v))
	case []any:
		for _, element := range v {
			r.traceValue(element)
		}
	case *expression.Object:
		for _, name := range v.Names() {
			member, _ := v.Get(name)
			r.traceField(name, member)
		}
	}
}

// freeText lists the fields that Azure stores without interpreting them. A placeholder works there
// as well as the value.
var freeText = []string{"tags", "metadata", "description", "notes", "requestmessage", "requestpath", "txtrecords"}

func (r *replay) traceField(name string, v any) {
	r.traceText(name)
	switch {
	case slices.Contains(freeText, kernel.Lower(name)):
		// Queries select by the names of tags.
		tags, _ := v.(*expression.Object)
		for _, tag := range tags.Names() {
			r.traceText(tag)
		}
	case !kernel.TellsSecret(name):
		r.traceValue(v)
	}
}

func (r *replay) traceOutcome(resource *templateResource, succeeded bool) {
	if r.tracing() {
		r.Trace.Outcome[resource.id()] = succeeded
	}
}

// traceRejection notes the failure of a resource or an output. A failure without a code is ignored.
func (sc *scope) traceRejection(subject string, failure rejection) {
	if sc.replay.tracing() && failure.Code != "" {
		sc.replay.Trace.Rejections[sc.rejectionKey(subject)] = kernel.Encode(failure)
	}
}
