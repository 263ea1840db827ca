package fleetrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Warning is a problem that does not fail a run. Each front end words it, and appends the field that is set
// besides Text, if any.
type Warning struct {
	Text failure.Advice
	// Cause is the error that Text introduces.
	Cause error
	// Disconnect is an endpoint that the user should delete.
	Disconnect *endpoint.Spec
	// Orphans are the registrations without a private endpoint that the user should check and delete.
	Orphans []endpoint.Spec
	// Leftovers are the endpoints that this run has deleted only in Azure. The user should check their host
	// names, and then delete their registrations.
	Leftovers []endpoint.Spec
}

// IsItemError reports whether the warning only repeats the error of an item, which an interruption would hide.
func (w Warning) IsItemError() bool { return w.Text == "" && w.Cause != nil }

// String words the warning for Go programs.
func (w Warning) String() string {
	switch {
	case w.Cause != nil:
		return fmt.Sprintf("%s%v", w.Text, w.Cause)
	case w.Disconnect != nil:
		return fmt.Sprintf("%scall Client.Disconnect for %s at %s", w.Text, w.Disconnect.EndpointID, w.Disconnect.NodeGroup)
	case len(w.Orphans) > 0:
		return fmt.Sprintf("%scall Client.Audit, and call Client.DeleteFindings for the NoPrivateEndpoint findings of %s", w.Text, registrationList(w.Orphans))
	case len(w.Leftovers) > 0:
		return fmt.Sprintf("%s; call Client.Audit, check that no application uses the host names, and call Client.DeleteFindings with HostNamesUnused for the findings of %s",
			w.Text, registrationList(w.Leftovers))
	}
	return w.Text.String()
}

func registrationList(specs []endpoint.Spec) string {
	var registrations []string
	for _, spec := range specs {
		registrations = append(registrations, fmt.Sprintf("%s at %s", spec.EndpointID, spec.NodeGroup))
	}
	return strings.Join(registrations, ", ")
}

// Warnings returns the warnings so far.
func (r *Run) Warnings() []Warning { return slices.Concat(r.warnings, r.cleanupWarnings()) }

func (r *Run) warn(w Warning) {
	if !slices.ContainsFunc(r.warnings, func(other Warning) bool { return other.Text == w.Text && other.String() == w.String() }) {
		r.warnings = append(r.warnings, w)
	}
}

func (r *Run) warnf(format failure.Advice, args ...any) {
	r.warn(Warning{Text: failure.Advicef(format, args...)})
}

// maxNamesInWarning keeps a warning about thousands of endpoints readable.
const maxNamesInWarning = 10

// warnOf adds one warning about the named endpoints, if there are any.
func (r *Run) warnOf(names []string, format failure.Advice, args ...any) {
	if len(names) > 0 {
		r.warn(Warning{Text: listOf(names) + ": " + failure.Advicef(format, args...)})
	}
}

func listOf(names []string) failure.Advice {
	slices.Sort(names)
	list := strings.Join(names[:min(len(names), maxNamesInWarning)], ", ")
	if more := len(names) - maxNamesInWarning; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return failure.Text(list)
}

// groups contains endpoint names by something that they have in common.
type groups map[string][]string

func (g groups) add(key string, spec endpoint.Spec) { g[key] = append(g[key], spec.EndpointID.Name) }

// warnOfEach adds one warning for each group. Its key is the first argument of format.
func (r *Run) warnOfEach(g groups, format failure.Advice, args ...any) {
	for _, key := range slices.Sorted(maps.Keys(g)) {
		r.warnOf(g[key], format, append([]any{key}, args...)...)
	}
}
