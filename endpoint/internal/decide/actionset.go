package decide

import (
	"encoding/json"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// ActionSet is a set of actions that change something. It is saved as a list of their names.
type ActionSet struct {
	Create, Accept, Unregister, Remove bool
	others                             uint32 // one bit for each other change, by its row in [model.Actions]
}

// set adds or removes an action.
func (t *ActionSet) set(action model.Action, done bool) {
	switch action {
	case model.ActionCreateEndpoint:
		t.Create = done
	case model.ActionAccept:
		t.Accept = done
	case model.ActionUnregister:
		t.Unregister = done
	case model.ActionDeleteEndpoint:
		t.Remove = done
	default:
		if !action.Changes() {
			return
		}
		bit := uint32(1) << slices.IndexFunc(model.Actions, func(row model.ActionInfo) bool { return row.Action == action })
		t.others &^= bit
		if done {
			t.others |= bit
		}
	}
}

// Has reports whether the set contains an action.
func (t ActionSet) Has(action model.Action) bool {
	without := t
	without.set(action, false)
	return without != t
}

func setOf(list []model.Action) (t ActionSet) {
	for _, action := range list {
		t.set(action, true)
	}
	return t
}

func (t ActionSet) MarshalJSON() ([]byte, error) { return json.Marshal(t.Actions()) }

func (t *ActionSet) UnmarshalJSON(data []byte) error {
	var list []model.Action
	err := json.Unmarshal(data, &list)
	*t = setOf(list)
	return err
}

// Actions returns the actions in alphabetical order.
func (t ActionSet) Actions() (list []model.Action) {
	for i := range model.Actions {
		if action := model.Actions[i].Action; t.Has(action) {
			list = append(list, action)
		}
	}
	slices.Sort(list)
	return list
}
