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

// isRetired reports whether a read shows a registration or a private endpoint that was just deleted.
// An endpoint that the run has created can have the same interface name as its predecessor.
func (r *run) isRetired(e EndpointSnapshot) bool {
	seen, readAt := &r.client.seen, cmp.Or(r.outcome.oldest, time.Now())
	return seen.isRetired(e.Connection.ID, readAt) || seen.isRetired(e.NetworkInterfaceID, readAt) && (!r.Begun.create || uniqueInterface(e.NetworkInterfaceID))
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

// markDeleting makes a registration count as retired until the returned function is called. A deletion
// can take effect long before its response arrives.
func (s *sightings) markDeleting(id string) (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deleting = append(s.deleting, id)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		i := slices.Index(s.deleting, id)
		s.deleting = slices.Delete(s.deleting, i, i+1)
	}
}

// isRetired reports whether a read that started at the given time may be older than the deletion.
func (s *sightings) isRetired(id string, readAt time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.retired[id].After(readAt) || id != "" && slices.Contains(s.deleting, id)
}
