package decide

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func TestObserveDeletions(t *testing.T) {
	t.Parallel()
	type progress struct {
		replacing, deleted bool
		replaced           int
	}
	continues := progress{true, true, 1}
	olderState := func(_ *model.Spec, s *Situation) {
		s.Checked = ""
		s.Orphaned = ""
	}
	for name, test := range map[string]struct {
		given change
		want  progress
	}{
		"nothing begun":                     {all(), progress{}},
		"endpoint remains":                  {lost(remove), progress{}},
		"registration remains":              {lost(unregister), progress{}},
		"endpoint remains, older state":     {all(lost(remove), olderState), progress{}},
		"registration remains, older state": {all(lost(unregister), olderState), progress{}},
		"the read may be stale":             {all(lost(remove), justDeleted), continues},
		"endpoint gone":                     {all(lost(remove), goneInAzure), continues},
		"endpoint being deleted":            {all(lost(remove), provisioning("Deleting")), continues},
		"registration gone":                 {all(lost(unregister), unregistered, rejected), continues},
		"registration being deleted":        {all(lost(unregister), status(model.StatusDeleting)), continues},
		"deletion accepted":                 {all(lost(remove), began(remove)), continues},
		"unregistration accepted":           {all(lost(unregister), began(unregister), justDeleted), continues},
		"live successor":                    {all(lost(remove), newInterface), continues},
		"successor with the same interface": {all(lost(remove), pending, pairedGone), continues},
		"interface not shown":               {all(lost(remove), rejected, noInterface), continues},
		"only a new registration":           {all(lost(unregister), goneInAzure, newRegistration), continues},
		"dead successor":                    {all(lost(remove), rejected, newInterface), progress{replaced: 1}},
		"registered successor":              {all(lost(remove), newRegistration), progress{replaced: 1}},
		"registered again":                  {began(unregister), progress{replaced: 1}},
	} {
		_, now := given(test.given)
		state := State{now.Memory, now.History}
		state.ObserveDeletions(Connecting(), now, now.Retired())
		if got := (progress{state.Replacing, state.Deleted != ActionSet{}, state.Replaced}); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestForgetDeletions(t *testing.T) {
	t.Parallel()
	both := ActionSet{Remove: true, Unregister: true}
	_, before := connected()
	for name, test := range map[string]struct {
		given change
		want  ActionSet
	}{
		"unchanged":        {all(), both},
		"gone":             {nowhere, both},
		"new endpoint":     {newInterface, ActionSet{Unregister: true}},
		"new registration": {newRegistration, ActionSet{Remove: true}},
	} {
		_, now := given(test.given)
		var state State
		state.Begun = both
		state.ForgetDeletions(before.Endpoint, now.Endpoint)
		if got := state.Begun; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
