package endpoint

import (
	"encoding/json"
	"slices"
	"time"
)

// memory is what a run knows that cannot be read from the clouds. With the spec and the last
// snapshots it is all that another process needs to continue, so a fleet and a [Reconciliation] save it.
type memory struct {
	Started bool `json:",omitempty"` // a read has succeeded
	// Unsure means that a step whose outcome is lost may have carried out the action.
	Unsure  bool      `json:",omitempty"`
	Action  Action    `json:",omitempty"` // the action that the next step takes or waits for
	Awaited Action    `json:",omitempty"` // the action of the last wait
	Since   time.Time `json:",omitzero"`  // the start of that wait

	// Each of these counts consecutive events, until it has lasted for ConfirmAfter.
	Doubt   doubt `json:",omitzero"`       // reads that give the same doubtful decision; then the run follows it
	Refused doubt `json:",omitzero"`       // rejected requests of an action; then the run gives up
	Trouble doubt `json:",omitzero"`       // failed reads; then the run gives up
	Busy    doubt `json:"Undone,omitzero"` // operations that Azure accepts and then fails as busy; then the run gives up

	changes
	Shown   bool `json:",omitempty"` // Azure has shown the private endpoint
	Held    bool `json:",omitempty"` // TiDB Cloud has rejected the endpoint while its cluster was being changed
	Retried int  `json:",omitempty"` // creations that repaired or replaced something
	// ServiceGone means that the last read did not find the cluster or its service.
	ServiceGone bool `json:",omitempty"`
	// Unchecked means that the preflight could not check the API key's role.
	Unchecked bool `json:",omitempty"`
	// ReadOnly means that the API key may not change registrations, so an endpoint is deleted only once
	// reads have confirmed that it has none.
	ReadOnly bool `json:",omitempty"`
	// Missed means that the last list omitted a registration that is being deleted.
	Missed bool `json:",omitempty"`
}

// history is the knowledge that outlives a run. A fleet keeps it for each member.
type history struct {
	Paired pairing `json:",omitzero"`
	// Deleted contains the deletions that were, or may have been, carried out.
	Deleted tried `json:",omitzero"`
}

// blind reports whether the last read failed. Then the run decides nothing.
func (m memory) blind() bool { return !m.Trouble.IsZero() }

// adjustClock moves the times in m to the current clock. They were recorded by a clock that showed
// saved, when the next step was planned for due. Clocks may differ, so the time that counts toward a
// confirmation is at least zero and at most the planned pause.
func (m *memory) adjustClock(saved, due, now time.Time) {
	var ahead, idle time.Duration
	if !saved.IsZero() {
		ahead, idle = max(0, saved.Sub(now)), max(0, now.Sub(later(saved, due)))
	}
	for _, d := range []*doubt{&m.Doubt, &m.Refused, &m.Trouble, &m.Busy} {
		if d.Since.IsZero() && d.Looks >= confirmLooks {
			continue // see [doubt.settled]
		}
		if d.Since = d.Since.Add(idle - ahead); d.IsZero() || d.Since.After(now) {
			*d = doubt{}
		}
	}
	if !m.Since.IsZero() {
		m.Since = m.Since.Add(-ahead)
	}
}

// changes records the changes that a run has started.
type changes struct {
	Begun tried `json:",omitzero"`
	// Orphaned is the registration that the private endpoint had when the run deleted the endpoint or the registration.
	Orphaned string `json:",omitempty"`
	// Checked is the [interfaceKey] of the private endpoint that the run had read when it deleted the
	// endpoint or its registration.
	Checked string `json:",omitempty"`
	// Unproven means that the reads after the deletion may hide that it failed, so its success must be
	// confirmed. A stale read can be older than a Pending or re-created endpoint, and only one read
	// follows the deletion of an endpoint that has no registration. For Unregister, it means that a
	// list without a registration must be confirmed.
	Unproven bool `json:",omitempty"`
	// Replacing means that the endpoint is being deleted in order to be created again.
	Replacing bool `json:",omitempty"`
	// Replaced is the number of replacements that were begun.
	Replaced int `json:",omitempty"`
	// Repeated is the number of failed Azure operations that were started again.
	Repeated int `json:",omitempty"`
	// Failure is why the operation of the last change failed, if that is known. It becomes part of the
	// error once reads confirm that the change had no effect.
	Failure *savedError `json:"Undeleted,omitempty"`
}

// begin records a change. A deletion starts a replacement, and a creation or an acceptance ends it.
func (c *changes) begin(action Action) {
	c.Failure = nil
	if c.Begun.has(action) {
		c.Repeated++
	}
	switch action {
	case ActionCreateEndpoint:
		c.Replacing, c.Orphaned, c.Checked, c.Begun = false, "", "", tried{create: true}
	case ActionAccept:
		c.Replacing, c.Begun = false, tried{create: c.Begun.create, accept: true}
	case ActionUnregister, ActionDeleteEndpoint:
		if !c.Replacing {
			c.Replacing, c.Replaced = true, c.Replaced+1
		}
		c.Begun.create = c.Begun.create && action == ActionUnregister
		c.Begun.accept = c.Begun.accept && action != ActionUnregister // a successor needs its own acceptance
		c.Begun.set(action, true)
	default:
		c.Begun.set(action, true)
	}
}

// tried records what was done since the endpoint was last created, so that a run does
// not repeat an action that has had no effect.
type tried struct {
	create, accept, unregister, remove bool
	others                             uint32 // one bit for each other change, by its row in [actions]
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
	default:
		if !action.Changes() {
			return
		}
		bit := uint32(1) << slices.IndexFunc(actions, func(row actionInfo) bool { return row.action == action })
		if t.others &^= bit; done {
			t.others |= bit
		}
	}
}

// has reports whether an action was tried.
func (t tried) has(action Action) bool {
	without := t
	without.set(action, false)
	return without != t
}

// begun returns the record of actions that were tried.
func begun(list []Action) (t tried) {
	for _, action := range list {
		t.set(action, true)
	}
	return t
}

func (t tried) MarshalJSON() ([]byte, error) { return json.Marshal(t.actions()) }

func (t *tried) UnmarshalJSON(data []byte) error {
	var list []Action
	err := json.Unmarshal(data, &list)
	*t = begun(list)
	return err
}

// actions returns what was tried.
func (t tried) actions() (list []Action) {
	for i := range actions {
		if action := actions[i].action; t.has(action) {
			list = append(list, action)
		}
	}
	slices.Sort(list)
	return list
}
