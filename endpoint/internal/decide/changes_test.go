package decide

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestBegunChanges(t *testing.T) {
	t.Parallel()
	deleting := func(begun ActionSet) Changes {
		return Changes{Begun: begun, Orphaned: "3", Checked: "tidb.nic/", Replacing: true, Replaced: 1}
	}
	for name, test := range map[string]struct {
		given change
		want  Changes
	}{
		"repeated creation":     {began(create, create), Changes{Begun: ActionSet{Create: true}, Repeated: 1}},
		"acceptance":            {began(create, accept), Changes{Begun: ActionSet{Create: true, Accept: true}}},
		"deletion":              {began(create, accept, remove), deleting(ActionSet{Accept: true, Remove: true})},
		"unregistration":        {began(create, accept, unregister), deleting(ActionSet{Create: true, Unregister: true})},
		"both deletions":        {all(began(remove), goneInAzure, began(unregister)), deleting(ActionSet{Remove: true, Unregister: true})},
		"replacement":           {began(remove, unregister, create), Changes{Begun: ActionSet{Create: true}, Replaced: 1}},
		"outdated registration": {all(recreated, began(unregister, accept)), Changes{Begun: ActionSet{Accept: true}, Orphaned: "3", Checked: "/", Replaced: 1}},
	} {
		_, now := given(test.given)
		if got := now.Changes; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestWhatProvesADeletion(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		given              change
		oneRead, operation bool
	}{
		"active":                  {all(), true, true},
		"saved run":               {saved, true, false},
		"Pending in Azure":        {pending, false, false},
		"PENDING in TiDB Cloud":   {status(model.StatusPending), false, true},
		"failed":                  {failed, false, true},
		"just deleted":            {justDeleted, false, true},
		"not listed":              {unregistered, false, false},
		"dead and not listed":     {all(unregistered, rejected), false, true},
		"unregistered by the run": {all(rejected, began(unregister)), false, true},
		"re-created since then":   {all(rejected, began(unregister), newInterface), false, false},
	} {
		_, now := given(test.given)
		operation := Disconnecting().TrustsOperation(now)
		now.BeginDelete(now)
		if oneRead := !now.DeletionInDoubt; oneRead != test.oneRead || operation != test.operation {
			t.Errorf("%s: one read %t, the operation %t; want %t, %t", name, oneRead, operation, test.oneRead, test.operation)
		}
	}
}

func TestNoteSent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		goal    Goal
		action  model.Action
		retried bool
		want    Changes
		deleted bool
	}{
		"unregistration":        {Disconnecting(), unregister, false, Changes{Begun: ActionSet{Unregister: true}}, true},
		"retried by a removal":  {Disconnecting(), unregister, true, Changes{Begun: ActionSet{Unregister: true}, DeletionInDoubt: true}, true},
		"retried by Unregister": {Unregistering(), unregister, true, Changes{MayBeRegistered: true, DeletionInDoubt: true}, true},
		"creation":              {Connecting(), create, false, Changes{Begun: ActionSet{Create: true}}, false},
		"retried acceptance":    {Connecting(), accept, true, Changes{Begun: ActionSet{Accept: true}}, false},
	} {
		var state State
		state.NoteDeletion(remove, nil)
		state.Refused.Add("any", epoch)
		state.Begun.set(test.action, true)
		state.NoteSent(test.goal, test.action, test.retried)
		want := State{Memory{Changes: test.want}, History{Deleted: ActionSet{Remove: test.deleted}}}
		if state != want || state.MidReplacement() != test.deleted {
			t.Errorf("%s: got %+v, want %+v", name, state, want)
		}
	}
}

func TestLostDeletionIsConfirmedAgain(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		action model.Action
		err    error
		want   bool
	}{
		"lost":                                {remove, failure.ErrTemporary, true},
		"accepted":                            {remove, nil, false},
		"a registration's ID is never reused": {unregister, failure.ErrTemporary, false},
	} {
		var state State
		state.Doubt.Add("any", epoch)
		state.NoteDeletion(test.action, test.err)
		if got := state.Doubt.IsZero(); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestSkippedCreationEndsNoReplacement(t *testing.T) {
	t.Parallel()
	var state State
	state.NoteDeletion(remove, nil)
	state.NoteSent(Connecting(), create, false)
	if !state.MidReplacement() {
		t.Error("the deletion was forgotten although no creation has begun")
	}
}
