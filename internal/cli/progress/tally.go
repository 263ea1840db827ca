package progress

import (
	"fmt"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// tally counts a fleet's results. It is shown instead of the events of each endpoint.
type tally struct {
	total, done, failed int
	goal                string          // the state of an endpoint that is done
	explained           map[string]bool // the node groups whose wait has been explained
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

// StartTally starts showing the tally for a fleet of total endpoints.
func (p *Display) StartTally(total int, goal string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fleet = &tally{total: total, goal: goal, explained: map[string]bool{}}
	if !p.Quiet {
		p.spin()
	}
}

// RecordResult records the result of one endpoint.
func (p *Display) RecordResult(succeeded bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if succeeded {
		p.fleet.done++
	} else {
		p.fleet.failed++
	}
}

// PrintTally prints the final tally.
func (p *Display) PrintTally() {
	p.mu.Lock()
	text := p.fleet.String()
	p.mu.Unlock()
	p.Print(p.TallyStep, text)
}

// noteNewCluster explains once for each node group that a fleet waits for a cluster that is being created.
func (p *Display) noteNewCluster(e endpoint.Event) {
	if e.Step != endpoint.StepService || !strings.Contains(e.Message, string(tidbcloud.ClusterStateCreating)) {
		return
	}
	p.mu.Lock()
	explained := p.fleet.explained[e.Resource]
	p.fleet.explained[e.Resource] = true
	p.mu.Unlock()
	if !explained {
		p.Print(string(e.Step), e.Resource+": "+e.Message)
	}
}
