package fleet

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// A fleet with more members could be saved, but not loaded.
func TestRemovalsCountTowardTheSizeLimit(t *testing.T) {
	t.Parallel()
	var f Fleet
	removal := play(t, "a remove")
	for i := range model.MaxSpecs {
		f.init().members[strconv.Itoa(i)] = removal
	}
	spec := removal.Spec()
	spec.EndpointID.Name = "new"
	if err := f.Set(spec); !errors.Is(err, failure.ErrInvalidArgument) || f.Len() != model.MaxSpecs {
		t.Errorf("got %v and %d members, want ErrInvalidArgument and %d", err, f.Len(), model.MaxSpecs)
	}
}

func TestSetSupersededOnlyChangesMembersOfAFullFleet(t *testing.T) {
	t.Parallel()
	var f Fleet
	removal := play(t, "a remove")
	for i := range model.MaxSpecs - 1 {
		f.init().members[strconv.Itoa(i)] = removal
	}
	last, extra := removal.Spec(), removal.Spec()
	last.EndpointID.Name, extra.EndpointID.Name = "last", "extra"
	changed := last
	changed.MaxReplacements = 3
	f.SetSuperseded(last, extra, changed)
	if got, _ := f.engine.members[last.Key()].wanted(); f.Len() != model.MaxSpecs || got.MaxReplacements != 3 {
		t.Errorf("got %d members and MaxReplacements %d, want %d and 3", f.Len(), got.MaxReplacements, model.MaxSpecs)
	}
}

// A removal could delete somebody else's endpoint if loading a record widened its claim.
func TestLoadedLedgerClaimsOnlyWhatWasOwned(t *testing.T) {
	t.Parallel()
	type claim struct {
		nic              string
		onlyRegistration bool
	}
	spec := play(t, "a").Spec()
	theirs := model.EndpointSnapshot{
		ID: spec.EndpointID, SubnetID: play(t, "b").Spec().SubnetID, ProvisioningState: privatelink.ProvisioningStateSucceeded, NetworkInterfaceID: "theirs",
	}
	for encoded, want := range map[string][]claim{
		`{"Group":"1","Interface":"new","Former":[{"Group":"2","Interface":"old"}]}`:                {{"new", false}, {"old", false}},
		`{"Group":"1","Interface":"new","Former":[{"Group":"2","Interface":"old","Expired":true}]}`: {{"new", false}, {"old", true}},
		// Earlier releases saved no interface.
		`{"Group":"1","Former":[{"Group":"2"}]}`: {{"", false}, {"", true}},
	} {
		var saved savedClaim
		if err := json.Unmarshal([]byte(encoded), &saved); err != nil {
			t.Fatal(err)
		}
		var got []claim
		for _, record := range saved.load(spec, theirs) {
			got = append(got, claim{record.Interface, record.Cleanup})
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", encoded, got, want)
		}
	}
}

// A stale read can show the predecessor of the recorded endpoint.
func TestSavedLedgerKeepsItsOwnInterface(t *testing.T) {
	t.Parallel()
	spec := play(t, "a").Spec()
	stale := model.EndpointSnapshot{
		ID: spec.EndpointID, SubnetID: spec.SubnetID, ProvisioningState: privatelink.ProvisioningStateSucceeded, NetworkInterfaceID: "old",
	}
	record := owner.NewRecord(spec, model.NodeGroupID{Cluster: "1", ID: "1"})
	record.Interface = "new"
	if got := saveLedger(owner.Ledger{record}, spec, stale).load(spec, stale)[0].Interface; got != record.Interface {
		t.Errorf("got the interface %q, want %q", got, record.Interface)
	}
}

// Without the mark, a member would take the registration of a deleted endpoint for that of its successor.
func TestOutdatedRegistrationOfAnEarlierReleaseStaysOutdated(t *testing.T) {
	t.Parallel()
	for _, mark := range []string{`"Outdated":"7"`, `"Begun":["CreateEndpoint","DeleteEndpoint"]`} {
		var f Fleet
		if err := f.UnmarshalJSON([]byte(`{"Version":1,"Members":[{"Endpoint":{"Connection":{"ID":"7"}},` + mark + `}]}`)); err != nil {
			t.Fatal(err)
		}
		if got, want := f.engine.ordered()[0].State().Paired, (model.Pairing{Registration: "7", Gone: true}); got != want {
			t.Errorf("%s: got %+v, want %+v", mark, got, want)
		}
	}
}
