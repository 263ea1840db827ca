package endpoint

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// retirements contains the IDs of registrations whose endpoint was deleted so recently that stale
// reads of both clouds can still show it as ready. Each ID maps to the time when that risk ends. A
// client keeps them, and the network interfaces of deleted endpoints, for all of its calls. Fleets and
// reconciliations save those of their own runs.
type retirements map[string]time.Time

// retiredFor allows for reads that lag by ConfirmAfter and are then shared for as long again.
func (c *Client) retiredFor() time.Duration { return 2 * c.confirmAfter() }

// restoreRetirements gives the client saved retirements, and returns those that have not ended.
func (c *Client) restoreRetirements(saved retirements) retirements {
	now, current := time.Now(), retirements{}
	for id, until := range saved {
		if until.Sub(now) > c.retiredFor() {
			until = now.Add(c.retiredFor()) // the clock that saved it was ahead
		}
		if until.After(now) {
			current[id] = until
			c.seen.retire(id, until)
		}
	}
	return current
}

// retire records that a registration or its endpoint was, or may have been, deleted.
func (r *run) retire(registration string) {
	if registration == "" {
		return
	}
	if r.retired == nil {
		r.retired = retirements{}
	}
	r.retired[registration] = time.Now().Add(r.client.retiredFor())
	r.client.seen.retire(registration, r.retired[registration])
}

// deletedAt calls [Client.deletedAt] for what the run's last read shows.
func (r *run) deletedAt(e EndpointSnapshot) time.Time {
	return r.client.deletedAt(cmp.Or(r.outcome.oldest, time.Now()), e.Connection.ID, e.NetworkInterfaceID)
}

// deletedAt returns when the client last tried to delete one of the given registrations or network
// interfaces. It returns the zero time if a read that started at readAt cannot be older than that.
func (c *Client) deletedAt(readAt time.Time, ids ...string) (last time.Time) {
	c.seen.mu.Lock()
	defer c.seen.mu.Unlock()
	for _, id := range ids {
		if id != "" && slices.Contains(c.seen.deleting, id) {
			return time.Now()
		}
		if until := c.seen.retired[id]; until.After(readAt) {
			last = later(last, until.Add(-c.retiredFor()))
		}
	}
	return last
}

// reinstate ends the retirement of a custom network interface name, because TiDB Cloud has accepted a
// new endpoint with that name. The request for that was sent at the given time.
func (c *Client) reinstate(nic string, sent time.Time) {
	c.seen.mu.Lock()
	defer c.seen.mu.Unlock()
	if !uniqueInterface(nic) && !c.seen.retired[nic].After(sent.Add(c.retiredFor())) {
		delete(c.seen.retired, nic)
	}
}

// retire records the ID of a registration or a network interface.
func (s *sightings) retire(id string, until time.Time) {
	if id == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.retired) >= maxSightings {
		now := time.Now()
		maps.DeleteFunc(s.retired, func(_ string, until time.Time) bool { return !until.After(now) })
	}
	if s.retired == nil || len(s.retired) >= maxSightings {
		s.retired = retirements{}
	}
	s.retired[id] = later(s.retired[id], until)
}

// markDeleting makes registrations and network interfaces count as retired until the returned function
// is called. A deletion can take effect long before its response arrives.
func (s *sightings) markDeleting(ids ...string) (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deleting = append(s.deleting, ids...)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, id := range ids {
			i := slices.Index(s.deleting, id)
			s.deleting = slices.Delete(s.deleting, i, i+1)
		}
	}
}
