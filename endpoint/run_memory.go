package endpoint

import (
	"encoding/json"
	"slices"
	"time"
)

// memory is what a run knows that no look shows. With the spec and the last snapshots it is
// all that another process needs to go on, so a fleet saves it as it is. A [Reconciliation] has the
// part of it that one call hands to the next.
type memory struct {
	Started bool `json:",omitempty"` // a look has succeeded
	// Unsure means that a step whose outcome is lost may have carried out the action.
	Unsure  bool      `json:",omitempty"`
	Action  Action    `json:",omitempty"` // the action that the next step takes or waits for
	Awaited Action    `json:",omitempty"` // the action of the last wait
	Since   time.Time `json:",omitzero"`  // the start of that wait

	// Each of these counts something in a row, until it has lasted for ConfirmAfter.
	Doubt   doubt `json:",omitzero"`       // looks that lead to the same doubtful decision; then the run follows it
	Refused doubt `json:",omitzero"`       // refusals of an action's request; then it gives up
	Trouble doubt `json:",omitzero"`       // looks that fail; then it gives up
	Busy    doubt `json:"Undone,omitzero"` // operations that Azure accepts and then fails as busy; then it gives up

	changes
	Shown   bool `json:",omitempty"` // Azure has shown the private endpoint
	Held    bool `json:",omitempty"` // TiDB Cloud has refused the endpoint while its cluster was being changed
	Retried int  `json:",omitempty"` // creations that repaired or replaced something
}

// blind reports whether the last look failed. Then the run decides nothing.
func (m memory) blind() bool { return !m.Trouble.IsZero() }

// skew returns how much to add to the times of another process, which saved them when its clock
// showed saved and wanted to go on at due. The clocks may differ, so at least nothing and at most
// the pause that was wanted counts as the time between the two.
func skew(saved, due, now time.Time) time.Duration {
	switch {
	case saved.IsZero():
		return 0
	case now.Before(saved):
		return now.Sub(saved)
	case due.Before(saved):
		due = saved
	}
	return max(0, now.Sub(due))
}

// shift adds a skew to the times in m. A wait has its age whatever the pause was.
func (m *memory) shift(skew time.Duration) {
	for _, d := range []*doubt{&m.Doubt, &m.Refused, &m.Trouble, &m.Busy} {
		if !d.IsZero() {
			d.Since = d.Since.Add(skew)
		}
	}
	if !m.Since.IsZero() {
		m.Since = m.Since.Add(min(0, skew))
	}
}

// resume goes on with the memory of another run, which saw the endpoint last, if it did.
func (r *run) resume(m memory, last *EndpointSnapshot) {
	r.memory = m
	for _, d := range []*doubt{&r.Doubt, &r.Refused, &r.Trouble, &r.Busy} {
		*d = d.past(time.Now())
	}
	if last == nil {
		return
	}
	if r.Begun.create && r.Begun.remove { // as a Reconciliation says it, and a fleet of 0e269e7
		r.Outdated, r.Begun.remove = last.Connection.ID, false
	}
	if last.Connection.Status == StatusDeleting {
		r.ending = map[string]time.Time{last.Connection.ID: m.Since}
	}
}

// changes are those that a run has begun.
type changes struct {
	Begun tried `json:",omitzero"`
	// Replacing means that the endpoint is being deleted in order to be created again.
	Replacing bool `json:",omitempty"`
	// Replaced is the number of replacements that were begun.
	Replaced int `json:",omitempty"`
	// Outdated is the ID of a registration whose endpoint is gone for sure: Azure has created another
	// one of its name.
	Outdated string `json:",omitempty"`
	// Undeleted is why the operation of the deletion that was begun has failed. It ends the run once
	// looks confirm that the endpoint stays.
	Undeleted *savedError `json:",omitempty"`
}

// outdates reports whether the endpoint's registration is the outdated one.
func (c changes) outdates(endpoint EndpointSnapshot) bool {
	return c.Outdated != "" && c.Outdated == endpoint.Connection.ID
}

// begin records a change. A deletion begins a replacement, which anything new ends.
func (c *changes) begin(action Action) {
	c.Undeleted = nil
	switch action {
	case ActionCreateEndpoint:
		c.Replacing, c.Begun = false, tried{create: true}
	case ActionAccept:
		c.Replacing, c.Begun, c.Outdated = false, tried{create: c.Begun.create, accept: true}, ""
	case ActionUnregister, ActionDeleteEndpoint:
		if !c.Replacing {
			c.Replacing, c.Replaced = true, c.Replaced+1
		}
		c.Begun.create = c.Begun.create && action == ActionUnregister
		c.Begun.set(action, true)
	}
}

// tried records what was done since the endpoint was last created, so that a run does
// not repeat an action that has had no effect.
type tried struct {
	create, accept, unregister, remove bool
}

// set records whether an action was tried.
func (t *tried) set(action Action, done bool) {
	switch action {
	case ActionCreateEndpoint:
		t.create = done
	case ActionAccept:
		t.accept = done
	case ActionUnregister:
		t.unregister = done
	case ActionDeleteEndpoint:
		t.remove = done
	}
}

// begun returns the record of actions that were tried.
func begun(actions []Action) (t tried) {
	for _, action := range actions {
		t.set(action, true)
	}
	return t
}

func (t tried) MarshalJSON() ([]byte, error) { return json.Marshal(t.actions()) }

func (t *tried) UnmarshalJSON(data []byte) error {
	var actions []Action
	err := json.Unmarshal(data, &actions)
	*t = begun(actions)
	return err
}

// actions returns what was tried.
func (t tried) actions() (actions []Action) {
	for action, done := range map[Action]bool{
		ActionCreateEndpoint: t.create, ActionAccept: t.accept, ActionUnregister: t.unregister, ActionDeleteEndpoint: t.remove,
	} {
		if done {
			actions = append(actions, action)
		}
	}
	slices.Sort(actions)
	return actions
}
