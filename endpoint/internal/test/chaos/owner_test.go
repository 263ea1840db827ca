package chaos

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func removesOwner(spec endpoint.Spec) bool { return spec.Owner == "" && spec.AdoptFrom != "" }

// wasBroken reports whether somebody else has ever broken or deleted the endpoint.
func (w *chaosWorld) wasBroken(id string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, broken := w.brokenAt[strings.ToLower(id)]
	return broken
}

// forgetRemovedOwners follows the remedy for a spec that removes the owner of a deleted endpoint.
func (w *chaosWorld) forgetRemovedOwners() {
	w.kept(func(i int, spec endpoint.Spec) {
		if removesOwner(spec) && w.truth(spec.EndpointID.String()).endpoint == nil {
			w.note("remedy: clear AdoptFrom of %s", spec.EndpointID.Name)
			w.specs[i].AdoptFrom = ""
		}
	})
}
