package temporal

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// A change supersedes what earlier ones say of the same endpoint, in any letter case, except
// that it is to be removed before.
func TestChangesSupersede(t *testing.T) {
	t.Parallel()
	a, b, again := spec("a"), spec("b"), spec("A")
	again.MaxReplacements = 3
	remove := change{Remove: []EndpointID{b.EndpointID}}
	got := changes(nil).with(change{Set: []endpoint.Spec{a, b}}).with(remove).with(change{Set: []endpoint.Spec{again}})
	found := []endpoint.Spec{b}
	want := changes{remove, {Set: []endpoint.Spec{again}, Order: []string{"S", "SR"}, Found: found}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	got = got.with(change{Set: []endpoint.Spec{b}})
	want = changes{{Set: []endpoint.Spec{again}}, {Set: []endpoint.Spec{b}, Order: []string{"S", "SRS"}, Anew: remove.Remove, Found: found}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func many(n int) (specs []endpoint.Spec) {
	for i := range n {
		specs = append(specs, spec(fmt.Sprint("orders-production-eastus2-", i)))
	}
	return specs
}

// The specs of a call of Set fit into a payload of Temporal, and so do the changes of a
// full fleet beside its state.
func TestPayloadsFit(t *testing.T) {
	t.Parallel()
	const payload, perMember = 2 << 20, 200
	call, err := json.Marshal(many(4000))
	if err != nil || len(call) > payload {
		t.Errorf("4,000 specs take %d bytes, %v", len(call), err)
	}
	all := changes{{Set: many(maxMembers)}}
	text, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("4,000 specs: %d bytes; %d specs, compressed: %d", len(call), maxMembers, len(text))
	var decoded changes
	start := time.Now()
	if err := json.Unmarshal(text, &decoded); err != nil || len(decoded[0].Set) != maxMembers {
		t.Errorf("%d changes, %v", len(decoded), err)
	}
	fleet := new(endpoint.Fleet)
	if err := fleet.Check(many(10)...); err != nil {
		t.Fatal(err)
	}
	if refused, _ := decoded.apply(fleet); len(refused) > 0 {
		t.Errorf("%+v", refused)
	}
	t.Logf("decoded and applied in %v", time.Since(start))
	if len(text)+perMember*maxMembers > payload {
		t.Errorf("%d changes take %d bytes", maxMembers, len(text))
	}
}

// A workflow refuses more endpoints than it can hold.
func TestTooManyEndpointsAreRefused(t *testing.T) {
	t.Parallel()
	var e entity
	if err := e.checkSpecs(nil, many(maxMembers)); err != nil {
		t.Error(err)
	}
	e.Changes = changes{{Set: many(maxMembers)}}
	if err := e.checkSpecs(nil, many(5)); err != nil {
		t.Errorf("known endpoints: %v", err)
	}
	if err := e.checkSpecs(nil, []endpoint.Spec{spec("one-more")}); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("error %v", err)
	}
}

// However often the specs of a paused fleet change, its pending changes stop growing, and the last
// spec is applied.
func TestChangesStopGrowing(t *testing.T) {
	t.Parallel()
	var all changes
	var last endpoint.Spec
	for i := range 200 {
		last = at("a", fmt.Sprint("10.7.0.", 10+i))
		all = all.with(change{Remove: []EndpointID{last.EndpointID}}).lost().with(change{Set: []endpoint.Spec{last}}).lost()
	}
	if flat := all.flat(); len(all) != 1 || len(flat.Found) >= maxSpecs || len(flat.Order[0]) > 2*(maxSpecs+1)*(1+maxLost) {
		t.Errorf("%+v", all)
	}
	fleet := new(endpoint.Fleet)
	all.apply(fleet)
	if m, _ := fleet.Member(last.EndpointID); m.Next == nil || m.Next.PrivateIPAddress != last.PrivateIPAddress {
		t.Errorf("%+v", m)
	}
}
