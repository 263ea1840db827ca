package arm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// put answers PUT, and PATCH where it changes more than tags: it checks what every write is
// subject to, lets the type define the resource, and begins the operation.
func (t *Type) put(c *Call) kernel.Reply {
	var parent Resource
	if len(t.words) > 1 {
		if parent = c.Parent(); parent == nil {
			return c.Fail(c.Missing())
		}
	}
	b := t.body()
	if err := cmp.Or(c.DecodeBody(b), badTags(b.common().Tags, c.Type)); err != nil {
		return c.Fail(err)
	}
	existing, name := c.Find(), c.ID.Names[len(c.ID.Names)-1]
	patch, placed := c.Req.Method == "PATCH", t.IsTracked()
	location := ""
	if placed {
		location = NormalLocation(b.common().Location)
	}
	if err := c.checkWrite(existing, name, location, t.operation); err != nil {
		return c.Fail(err)
	}
	switch {
	case patch && existing == nil:
		return c.Fail(c.Missing())
	case placed && location == "" && !patch:
		return c.Fail(ErrLocationRequired())
	case existing != nil && !patch && c.creating(existing):
		return t.protocol.Began(c, 202, existing, existing.Base().Op)
	}
	if err := c.checkIdle(parent, existing, t.operation); err != nil {
		return c.Fail(err)
	}
	next, err := t.draft(c, parent, name, location, b, existing)
	if err != nil {
		return c.Fail(err)
	}
	return t.write(c, existing, next)
}

// Preview returns the JSON of the resource as it is, or nil, and as a PUT would leave it. It changes
// nothing. The call's path names the resource.
func (c *Call) Preview() (before, after []byte, err *Error) {
	t := c.Type
	if t == nil || t.define == nil || c.ID.Group == "" || c.extension != nil {
		return nil, nil, nil
	}
	if c.Group = c.State.Groups[c.GroupKey()]; c.Group == nil {
		return nil, nil, nil
	}
	existing := c.Find()
	if existing == nil {
		return nil, nil, nil
	}
	c.previews = true
	before = kernel.Encode(c.State.Wire(existing, c.View()))
	b := t.body()
	if err := c.DecodeBody(b); err != nil {
		return before, nil, err
	}
	next, err := t.draft(c, existing.Base().Parent, existing.Base().Name, existing.Base().Location, b, existing)
	if err != nil {
		return before, nil, err
	}
	next.Base().inherit(existing.Base())
	return before, kernel.Encode(c.State.Wire(next, c.View())), nil
}

// RejectsMistakes reports whether the checks of kernel.ReportedMistakesRejected apply. What-if omits
// them, because it cannot show a removed property of a write that fails.
func (c *Call) RejectsMistakes() bool {
	return !c.previews && c.State.Has(kernel.ReportedMistakesRejected)
}

// checkIdle returns an error if an operation is in progress on the parent, on an
// exclusive part of it, or on a part of the resource.
func (c *Call) checkIdle(parent, existing Resource, operation string) *Error {
	if c.Type.protocol.Upserts {
		return nil
	}
	var involved []Resource
	if parent != nil {
		involved = append(involved, parent)
		for _, p := range parent.Base().Parts {
			if p != existing && p.Base().Type.Exclusive {
				involved = append(involved, p)
			}
		}
	}
	if existing != nil {
		involved = append(involved, existing.Base().Parts...)
	}
	for _, r := range involved {
		if b := r.Base(); b.Op != nil && (b.Type == nil || !b.Type.OwnEtag || r == parent) {
			return ErrBusy(operation, b.Op.ID, r.Base().stateful().ID, Until(c.Now, b.Op.Due))
		}
	}
	return nil
}

// checkTurn returns an error if a sibling of a OneAtATime child is being written. Azure responds
// with 409 or 429 (recorded). SDKs retry 429, which would hide the mistake. No source shows an
// error for a PUT that changes nothing, and deletions can overlap (recorded).
func (c *Call) checkTurn(r Resource) *Error {
	b := r.Base()
	if !b.Type.OneAtATime || !c.RejectsMistakes() {
		return nil
	}
	writes := slices.Clone(c.Concurrent)
	for _, p := range b.Parent.Base().Parts {
		if op := p.Base().Op; op != nil && !op.Deletes {
			writes = append(writes, Write{p.Base(), op})
		}
	}
	for _, w := range writes {
		if w.Of.Type == b.Type && w.Of.Parent == b.Parent {
			return ProviderError(409, "AnotherOperationInProgress",
				"Another operation on this or dependent resource is in progress. To retrieve status of the operation use uri: "+c.OperationURL("operations", w.Op, b.Location)+".")
		}
	}
	return nil
}

// draft makes the resource that the body defines, without adding it to the world.
func (t *Type) draft(c *Call, parent Resource, name, location string, b body, existing Resource) (Resource, *Error) {
	next := t.blank()
	meta := c.NewMeta(t, parent, name, location, b.common().Tags)
	if t.bodies["PUT"].Describes("extendedLocation") {
		meta.Extended = b.common().Extended
	}
	if c.Req.Method == "PATCH" {
		t.copy(next, existing)
		tags := meta.Tags
		if meta.adopt(existing.Base()); tags != nil {
			meta.Tags = tags
		}
	}
	*next.Base() = meta
	return next, t.define(c, next, b, existing)
}

// Parts drafts the parts that a parent's body lists. old is the parent that exists,
// or nil.
func (d Declared[B]) Parts(c *Call, parent, old Resource, bodies []B) *Error {
	for i := range bodies {
		if err := d.Type.draftPart(c, parent, old, any(&bodies[i]).(body)); err != nil {
			return err
		}
	}
	return nil
}

func (t *Type) draftPart(c *Call, parent, old Resource, b body) *Error {
	name := b.common().Name
	if !ValidName(name) {
		return ErrBadName(name)
	}
	if parent.Base().part(t, name) != nil {
		return ErrSameName(parent.Base().ID, name)
	}
	var existing Resource
	if old != nil {
		existing = old.Base().part(t, name)
	}
	part, err := t.draft(c, parent, name, "", b, existing)
	if err != nil {
		return err
	}
	parent.Base().Parts = append(parent.Base().Parts, part)
	return nil
}

// write adds the draft to the world, or changes the existing resource to match it.
func (t *Type) write(c *Call, old, next Resource) kernel.Reply {
	if old == nil {
		if err := c.checkTurn(next); err != nil {
			return c.Fail(err)
		}
		c.State.Add(next)
		return t.begin(c, 201, next, t.atOnce(nil, next))
	}
	next.Base().inherit(old.Base())
	tags := next.Base().Tags
	atOnce := t.atOnce(old, next)
	if !t.protocol.Upserts {
		if old.Base().ProvisioningState != "Failed" && sameParts(c.State, old.Base(), next.Base()) && t.same(c.State, old, next) {
			return t.keep(c, old, tags)
		}
		if err := cmp.Or(c.checkTurn(old), c.State.partsInUse(old.Base(), next.Base())); err != nil {
			return c.Fail(err)
		}
		c.takeParts(old, next)
	}
	old.Vacate(c.State)
	t.apply(c, old, next)
	old.Base().adopt(next.Base())
	old.Occupy(c.State)
	c.State.UpdateReferences(old)
	return t.begin(c, 200, old, atOnce)
}

// keep answers a PUT that changes only tags or nothing. A part has no tags.
func (t *Type) keep(c *Call, r Resource, tags map[string]string) kernel.Reply {
	retagged := r.Base().Parent == nil && !maps.Equal(r.Base().Tags, tags)
	if retagged {
		r.Base().Tags = tags
		c.State.SetState(c.Now, r, "Succeeded")
	}
	if t.replyUnchanged != nil {
		return t.replyUnchanged(c, r, retagged)
	}
	if t.replyAtOnce != nil {
		return t.replyAtOnce(c, r, 200)
	}
	return c.Unchanged(200, r)
}

// begin starts the operation of a write, unless it needs none, and answers the write.
func (t *Type) begin(c *Call, status int, r Resource, atOnce bool) kernel.Reply {
	if atOnce {
		c.State.SetState(c.Now, r, "Succeeded")
		if t.replyAtOnce != nil {
			return t.replyAtOnce(c, r, status)
		}
		return t.protocol.Written(c, status, r)
	}
	c.State.Begin(c.Now, r, t.operation, t.takes(&c.State.Durations), cmp.Or(t.protocol.Creating, "Updating"))
	return t.protocol.Began(c, status, r, r.Base().Op)
}

// sameParts reports whether both have the same parts.
func sameParts(s *State, old, next *Meta) bool {
	if len(old.Parts) != len(next.Parts) {
		return false
	}
	for _, p := range next.Parts {
		before := old.part(p.Base().Type, p.Base().Name)
		if before == nil {
			return false
		}
		if before != p {
			p.Base().inherit(before.Base())
			if !p.Base().Type.same(s, before, p) {
				return false
			}
		}
	}
	return true
}

// partsInUse returns an error if a part that is not in next is in use.
func (s *State) partsInUse(old, next *Meta) *Error {
	for _, p := range old.Parts {
		if next.part(p.Base().Type, p.Base().Name) == nil {
			if err := s.InUse(p, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// takeParts gives old the parts of next. A part that old already has is changed in
// place.
func (c *Call) takeParts(old, next Resource) {
	list := next.Base().Parts
	for _, p := range slices.Clone(old.Base().Parts) {
		if next.Base().part(p.Base().Type, p.Base().Name) == nil {
			c.State.Detach(c.Now, p)
		}
	}
	for i, p := range list {
		switch before := old.Base().part(p.Base().Type, p.Base().Name); {
		case before == nil:
			p.Base().Parent = old
			c.State.Add(p)
		case before != p:
			before.Vacate(c.State)
			p.Base().Type.apply(c, before, p)
			before.Occupy(c.State)
			c.State.UpdateReferences(before)
			list[i] = before
		}
	}
	old.Base().Parts, next.Base().Parts = list, nil
}
