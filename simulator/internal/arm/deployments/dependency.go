package deployments

import (
	"slices"
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// dependency is what a name in dependsOn stands for, such as a whole loop. All resources that use
// the name share it, so the work does not grow with the product of two loops. A resource can be a part
// of its own dependency, and then needs only the other parts.
type dependency struct {
	deployed  []*templateResource // without those whose condition is false (documented)
	existing  []*templateResource
	inherited []string // the names on which the existing resources depend
	checked   bool     // the deployment has tried to read the existing resources
}

// mostPairs limits how many pairs of a resource and one that it needs are all listed in a response.
// The limit is the simulator's own.
const mostPairs = 20_000

func (r *templateResource) isPartOf(d *dependency) bool { return slices.Contains(r.partOf, d) }

// anyIn reports whether an element of the list is in the set.
func anyIn[T comparable](set map[T]bool, list []T) bool {
	return slices.ContainsFunc(list, func(element T) bool { return set[element] })
}

// appendNew appends the elements that are not in seen, and adds them to seen.
func appendNew[T comparable](list, elements []T, seen map[T]bool) []T {
	for _, element := range elements {
		if !seen[element] {
			list, seen[element] = append(list, element), true
		}
	}
	return list
}

// resolver finds the dependencies of a template's resources.
type resolver struct {
	*template
	wanted map[*templateResource]bool
	known  map[string]*dependency // by name in lowercase
}

// resolve finds what the resources depend on.
func (t *template) resolve() *arm.Error {
	rs := resolver{t, map[*templateResource]bool{}, map[string]*dependency{}}
	for _, r := range t.resources {
		rs.wanted[r] = true
	}
	for _, r := range t.resources {
		if failure := rs.link(r); failure != nil {
			return failure
		}
	}
	return nil
}

// link sets the dependencies of a resource, and removes the references that add nothing to them.
func (rs resolver) link(r *templateResource) *arm.Error {
	needed, names := map[*dependency]bool{}, slices.Clone(r.DependsOn)
	for i := 0; i < len(names); i++ {
		d := rs.lookUp(names[i])
		if d == nil {
			return errInvalidTemplate("The resource '" + names[i] + "' is not defined in the template. Please see https://aka.ms/arm-syntax-resources for usage details.")
		}
		if !needed[d] {
			r.needs, needed[d] = append(r.needs, d), true
			names = append(names, d.inherited...)
		}
	}
	r.refs = slices.DeleteFunc(r.refs, func(other *templateResource) bool { return !rs.wanted[other] || anyIn(needed, other.partOf) })
	if !rs.scope.has(kernel.ReportedMistakesRejected) {
		return rs.chargePairs(r)
	}
	if rs.pairs <= mostPairs {
		rs.pairs += len(r.resourcesIn(r.needs))
	}
	return rs.scope.spend(len(names), 0)
}

// lookUp returns the dependency with a name, or nil if the template does not define it.
func (rs resolver) lookUp(name string) *dependency {
	key := kernel.Lower(name)
	if d := rs.known[key]; d != nil {
		return d
	}
	found := rs.named(name)
	if found == nil && !rs.isSkipped(name) {
		return nil
	}
	d, inherited := &dependency{}, map[string]bool{}
	for _, r := range found {
		switch {
		case r.existing:
			d.existing, d.inherited = append(d.existing, r), appendNew(d.inherited, r.DependsOn, inherited)
		case rs.wanted[r]:
			d.deployed, r.partOf = append(d.deployed, r), append(r.partOf, d)
		}
	}
	rs.known[key] = d
	return d
}

// chargePairs applies the limits of older state files, which count each iteration of a loop.
func (t *template) chargePairs(r *templateResource) *arm.Error {
	var existing []*templateResource
	seen := map[*templateResource]bool{}
	for _, d := range r.needs {
		existing = appendNew(existing, d.existing, seen)
	}
	for _, other := range existing {
		t.pairs += len(other.DependsOn)
	}
	needed := len(r.resourcesIn(r.needs))
	if t.pairs += needed; t.pairs > mostPairs {
		return errTemplate("a template with more than " + strconv.Itoa(mostPairs) + " dependencies")
	}
	return t.scope.spend(needed, 0)
}

// resourcesIn returns the deployed resources of the dependencies once each, except r.
func (r *templateResource) resourcesIn(dependencies []*dependency) (list []*templateResource) {
	seen := map[*templateResource]bool{r: true}
	for _, d := range dependencies {
		list = appendNew(list, d.deployed, seen)
	}
	return list
}

type dependencyWire struct {
	DependsOn []dependencyTarget `json:"dependsOn"`
	dependencyTarget
}

// dependencies returns what the resources depend on: by dependsOn (recorded) and by reference
// (assumed). Beyond mostPairs, only the first resource that has a dependency lists it.
func (t *template) dependencies() []dependencyWire {
	out, listed := []dependencyWire{}, map[*dependency]bool{}
	for _, r := range t.resources {
		needs := r.needs
		if t.pairs > mostPairs {
			needs = appendNew(nil, needs, listed)
		}
		w := dependencyWire{dependencyTarget: *r.target()}
		for _, other := range slices.Concat(r.resourcesIn(needs), r.refs) {
			w.DependsOn = append(w.DependsOn, *other.target())
		}
		if len(w.DependsOn) > 0 {
			out = append(out, w)
		}
	}
	return out
}
