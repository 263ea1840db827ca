package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A script is all that happens in one testbed. It depends on the seed alone.
type script struct {
	Latency     time.Duration // of each response
	Lag         time.Duration // of Azure's reads
	Crowd       int           // further members, which are set in the first round and removed in the last
	Concurrency int
	Reserve     int
	MaxDuration time.Duration
	Overlap     bool // both virtual networks have the same range
	Rounds      []round
}

// In a round the program gives its orders, others change the clouds, and the program works
// until it has a result for each name.
type round struct {
	Events []event
	Scope  int // which clusters are audited afterwards, as a set of bits; 0 for none
}

// An event is an order of the program, an interference of somebody else, or trouble that lasts for the round.
type event struct {
	Kind string
	Name int
	Want want
	N    int
	At   time.Duration // an interference happens this long after the others, while the program works
}

// A want is a spec, encoded as numbers.
type want struct {
	Target     int // 0 and 1 are the node groups of one cluster, 2 is another cluster, 3 is in another project
	Subnet     int
	Replace    int
	Spelling   int // bit 0: the default node group is not named; bit 1: capitals; bit 2: the endpoint's name alone
	Tag        int // the value of the tag "team"; 0 for no tag
	UpdateTags bool
	Ownership  ownership
}

var (
	interferences = []string{"create", "create", "connect", "connect", "connect", "fail-acceptance", "delete-in-azure", "delete-in-azure",
		"unregister", "reject", "reject", "purge", "pause", "resume", "delete-cluster", "delete-cluster"}
	// Lasting trouble must change the outcome of a round alike for all drivers. Any other must not change it.
	lasting = []string{"reader", "reader", "stop", "stop", "lock", "keep-registrations", "keep-registrations"}
)

func draw(seed uint64) script {
	s := drawWithoutOwners(seed)
	if seed%2 == 0 {
		s.addOwners(rand.New(rand.NewPCG(seed, 3)))
	}
	return s
}

func drawWithoutOwners(seed uint64) script {
	r := rand.New(rand.NewPCG(seed, 1))
	chance := func(percent int) bool { return r.IntN(100) < percent }
	s := script{
		Latency:     pick(r, 0, 0, 50*time.Millisecond, 300*time.Millisecond, time.Second, 2*time.Second),
		Concurrency: pick(r, 0, 1, 2),
		MaxDuration: pick(r, 0, 30*time.Second),
	}
	s.Overlap = seed%3 != 0
	if chance(12) {
		s.Lag = pick(r, 5*time.Second, 110*time.Second, 110*time.Second) // less than ConfirmAfter
	}
	if chance(5) {
		s.Crowd = pick(r, 12, 30)
	}
	if chance(5) {
		s.Reserve = pick(r, 50, 90, 99)
	}
	// Most wants of a name are like the last one: collisions are what the test searches for.
	last, restless := make([]want, pick(r, 1, 1, 2)), pick(r, 10, 25, 60)
	tags := rand.New(rand.NewPCG(seed, 2)) // separate, so that the rest of a script does not depend on it
	vary := func(name, percent int) want {
		w := last[name]
		w.Tag, w.UpdateTags = tags.IntN(3), tags.IntN(2) == 0
		if w.Replace, w.Spelling = r.IntN(2), r.IntN(8); chance(percent) {
			w.Target = pick(r, 0, 0, 1, 1, 2, 3)
		}
		if chance(percent) {
			w.Subnet = r.IntN(2)
		}
		return w
	}
	last[0].Target = r.IntN(2)
	for i := range 2 + r.IntN(4) {
		var events []event
		for name := range last {
			order := pick(r, "", "", "set", "set", "remove", "remove", "swap")
			// Orders often change while the last ones are half done.
			if i == 0 || s.Rounds[i-1].has("stop", "keep-registrations") && chance(60) {
				order = "set"
			}
			if order == "remove" || order == "swap" {
				events = append(events, event{Kind: "remove", Name: name})
			}
			if order == "set" || order == "swap" {
				last[name] = vary(name, restless)
				events = append(events, event{Kind: "set", Name: name, Want: last[name]})
			}
			for range pick(r, 0, 0, 1, 1, 2) {
				interference := event{Kind: pick(r, interferences...), Name: name, Want: vary(name, 35), N: r.IntN(4)}
				if chance(12) || s.Lag > 0 && chance(50) {
					interference.At = time.Duration(1+r.IntN(pick(r, 10, 10, 300))) * time.Second
				}
				events = append(events, interference)
			}
		}
		trouble := func(kind string, percent int) {
			if chance(percent) {
				events = append(events, event{Kind: kind, Name: r.IntN(len(last)), N: r.IntN(12)})
			}
		}
		trouble("crash", 35)
		trouble("throttle", 30)
		trouble("unavailable", 20)
		trouble("busy", 6)
		if (round{Events: events}).has("remove") {
			trouble(pick(r, lasting...), 55)
		} else {
			trouble(pick(r, lasting[:4]...), 25) // the others concern deletions
		}
		s.Rounds = append(s.Rounds, round{Events: events, Scope: 1 + r.IntN(7)})
	}
	return s
}

// rangeOf returns the second byte of a subnet's IP addresses.
func (s script) rangeOf(subnet int) int {
	if s.Overlap {
		return 0
	}
	return subnet
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (r round) has(kinds ...string) bool {
	return slices.ContainsFunc(r.Events, func(e event) bool { return slices.Contains(kinds, e.Kind) })
}

// shrink leaves out of a script whatever is not needed for it to fail.
func shrink(s script, fails func(script) bool) script {
	for before := ""; before != s.String(); {
		before = s.String()
		try := func(change func(*script)) {
			c := s
			c.Rounds = slices.Clone(s.Rounds)
			for i := range c.Rounds {
				c.Rounds[i].Events = slices.Clone(c.Rounds[i].Events)
			}
			if change(&c); c.String() != s.String() && fails(c) {
				s = c
			}
		}
		try(func(c *script) { c.Crowd = 0 })
		try(func(c *script) { c.Lag = 0 })
		try(func(c *script) { c.Overlap = false })
		try(func(c *script) { c.Latency = 0 })
		try(func(c *script) { c.Reserve = 0 })
		try(func(c *script) { c.Concurrency, c.MaxDuration = 0, 0 })
		for i := len(s.Rounds) - 1; i >= 0; i-- {
			for j := len(s.Rounds[i].Events) - 1; j >= 0; j-- {
				try(func(c *script) { c.Rounds[i].Events[j].At, c.Rounds[i].Events[j].Want.Spelling = 0, 0 })
				try(func(c *script) { c.Rounds[i].Events = slices.Delete(c.Rounds[i].Events, j, j+1) })
			}
			try(func(c *script) { c.Rounds = slices.Delete(c.Rounds, i, i+1) })
		}
	}
	return s
}

func (s script) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "latency=%v lag=%v crowd=%d concurrency=%d reserve=%d max=%v overlap=%v", s.Latency, s.Lag, s.Crowd, s.Concurrency, s.Reserve, s.MaxDuration, s.Overlap)
	for _, r := range s.Rounds {
		b.WriteString(" |")
		for _, e := range r.Events {
			if fmt.Fprintf(&b, " %s(pe%d", e.Kind, e.Name); e.Kind == "set" || slices.Contains(interferences, e.Kind) {
				fmt.Fprintf(&b, " %v", e.Want)
			}
			if e.N > 0 {
				fmt.Fprintf(&b, " n=%d", e.N)
			}
			if e.At > 0 {
				fmt.Fprintf(&b, " at=%v", e.At)
			}
			b.WriteString(")")
		}
	}
	return b.String()
}
