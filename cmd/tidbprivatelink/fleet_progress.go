package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// tally counts a fleet's results. It is shown instead of the events of each endpoint.
type tally struct {
	total, done, failed int
	goal                string   // the state of an endpoint that is done
	otherTags           []string // names of the endpoints whose tags differ from their spec
	// created and deleted contain the lowercase IDs of the endpoints for which the step has started.
	created, deleted map[string]bool
	// changed contains the lowercase IDs of the endpoints of which a part may be gone.
	changed map[string]bool
	// reached has the last of the steps create, accept and active that a cloud has confirmed, by
	// lowercase ID. Each creation or deletion resets it.
	reached map[string]endpoint.Step
}

func (t tally) String() string {
	text := fmt.Sprintf("%d/%d %s", t.done, t.total, t.goal)
	if t.failed > 0 {
		text += fmt.Sprintf(", %d failed", t.failed)
	}
	return text
}

// tallyTime is how often the tally is printed when stderr is not a terminal.
const tallyTime = time.Minute

// count starts showing the tally for a fleet of total endpoints.
func (p *progress) count(total int, goal string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fleet = &tally{total: total, goal: goal, created: map[string]bool{}, deleted: map[string]bool{}, changed: map[string]bool{}, reached: map[string]endpoint.Step{}}
	if !p.quiet {
		p.spin()
	}
}

// counted records the result of one endpoint.
func (p *progress) counted(succeeded bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if succeeded {
		p.fleet.done++
	} else {
		p.fleet.failed++
	}
}

// countEvent records the events that the fleet may have to warn about.
func (p *progress) countEvent(e endpoint.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case e.Step == endpoint.StepTags && e.State == "different":
		p.fleet.otherTags = append(p.fleet.otherTags, lastSegment(e.Resource))
	case e.Step == endpoint.StepCreate && e.State == "creating":
		p.fleet.created[strings.ToLower(e.Resource)] = true
		delete(p.fleet.reached, strings.ToLower(e.Resource))
	case e.Step == endpoint.StepCreate, e.Step == endpoint.StepAccept, e.Step == endpoint.StepActive:
		p.fleet.reached[strings.ToLower(e.Resource)] = e.Step
	case e.Step == endpoint.StepDelete:
		id := strings.ToLower(e.Resource)
		p.fleet.deleted[id] = true
		delete(p.fleet.reached, id)
		if e.State != "deleting" { // Azure can still reject that request, so deletionRecorder decides
			p.fleet.changed[id] = true
		}
	}
}

// total prints the final tally.
func (p *progress) total() {
	p.mu.Lock()
	text := p.fleet.String()
	p.mu.Unlock()
	p.say("fleet", text)
}
