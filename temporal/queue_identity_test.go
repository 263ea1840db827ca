package temporal

import (
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// The workflow's commands depend on the number of changes and of pending calls. Neither may depend on
// Spec.SameEndpoint, or a release that changes the identifying fields could not replay older histories.
func TestIdentifyingFieldsAffectOnlyTheSequence(t *testing.T) {
	t.Parallel()
	for nic, want := range map[string]string{"orders-nic": "S", "ORDERS-NIC": "S", "other-nic": "SS", "": "SS"} {
		first := spec("orders")
		first.CustomNetworkInterfaceName = "orders-nic"
		second := spec("orders")
		second.CustomNetworkInterfaceName = nic
		got := changes(nil).with(change{Set: []endpoint.Spec{first}}).with(change{Set: []endpoint.Spec{second}})
		if order := got.flat().Order; !slices.Equal(order, []string{want}) {
			t.Errorf("%q: the sequences are %q, want %q", nic, order, want)
		}
		if len(got) != 1 || got.pending() != 1 {
			t.Errorf("%q: %d changes and %d pending calls, want 1 and 1", nic, len(got), got.pending())
		}
	}
}
