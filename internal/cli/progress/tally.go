package progress

import (
	"fmt"
	"time"
)

// tally counts a fleet's results. It is shown instead of the events of each endpoint.
type tally struct {
	total, done, failed int
	goal                string // the state of an endpoint that is done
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

// Count starts showing the tally for a fleet of total endpoints.
func (p *Display) Count(total int, goal string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fleet = &tally{total: total, goal: goal}
	if !p.Quiet {
		p.spin()
	}
}

// Counted records the result of one endpoint.
func (p *Display) Counted(succeeded bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if succeeded {
		p.fleet.done++
	} else {
		p.fleet.failed++
	}
}

// Total prints the final tally.
func (p *Display) Total() {
	p.mu.Lock()
	text := p.fleet.String()
	p.mu.Unlock()
	p.Print(p.TallyStep, text)
}
