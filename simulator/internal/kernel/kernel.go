package kernel

import "time"

// Kernel holds what the clouds of one world share: the pending events, the source of
// IDs and the log of changes.
type Kernel struct {
	Durations Durations
	IDs       IDs    // identifiers of what exists
	Noise     IDs    // values that do not last: tokens, nonces, tracking IDs
	Seq       uint64 // of the latest event or TiDB Cloud connection
	Queue     queue
	Changes   []Change
	Secrets   Secrets
	Revision  uint64          // increases whenever the world may have changed
	Cause     Cause           // of what happens now
	Rules     Rule            // the newest in force
	Speed     float64         // simulated seconds in one of the clients'; less than 1 means 1
	routes    func() []string // for the text of a 501
}

// New returns a kernel with an empty queue. Its IDs follow from seed; routes lists the
// simulated routes for people to read.
func New(seed uint64, durations Durations, routes func() []string) *Kernel {
	return &Kernel{routes: routes, Durations: durations.withDefaults(), Rules: NewestRule, IDs: newIDs(seed, stream), Noise: newIDs(seed, noiseStream)}
}

// Change is an entry of the log: a resource went from one state to another.
type Change struct {
	Time     time.Time
	Cloud    Cloud
	Resource string
	From, To string
	Cause    Cause
	Message  string // the cloud's explanation of the new state, if any
}

// Cause is the request or the command that something comes of, at once or later. The
// clouds pass it on and never read it.
type Cause struct {
	Entry   int    // number of its entry in the journal; 0 for a command without one
	Caller  string // who sent it
	Command string // name of the command; "" for a request
}

// Changed adds a change to the log.
func (k *Kernel) Changed(at time.Time, cloud Cloud, resource, from, to string) {
	k.ChangedWithMessage(at, cloud, resource, from, to, "")
}

// ChangedWithMessage adds a change to the log, with the cloud's explanation.
func (k *Kernel) ChangedWithMessage(at time.Time, cloud Cloud, resource, from, to, message string) {
	k.Changes = append(k.Changes, Change{at, cloud, resource, from, to, k.Cause, message})
}
