package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// progress writes what happens, each event on a line of its own with the time that
// has passed for the clouds. On a terminal a last line shows that it goes on.
type progress struct {
	out   io.Writer
	now   func() time.Time
	quiet bool
	live  bool // out can redraw its last line
	color bool
	named bool   // there is more than one endpoint
	fleet *tally // nil for single endpoints
	// deleted means that the command may have deleted something, and unregistered that it has deleted a
	// registration. Read them only when no request is in progress.
	deleted, unregistered bool
	// sawDeletion means that a deletion was in progress, whoever started it.
	sawDeletion bool
	// otherTags describes how the tags in Azure differ from the spec, if they were left alone.
	otherTags string
	start     time.Time

	mu     sync.Mutex
	last   string // what is waited for
	frame  int
	ending chan struct{} // nil until the spinner turns
	ended  chan struct{}
}

func (a *app) newProgress(now func() time.Time) *progress {
	return &progress{out: a.log, now: now, quiet: a.quiet, live: a.live, color: a.live && a.getenv(envNoColor) == "", start: now()}
}

// event is for endpoint.ClientOptions.Progress.
func (p *progress) event(e endpoint.Event) {
	if p.fleet != nil {
		p.countEvent(e)
		return
	}
	if e.Step == endpoint.StepDelete {
		p.mu.Lock()
		p.sawDeletion = true
		p.mu.Unlock()
	}
	if e.Step == endpoint.StepTags && e.Message != "" && !p.named {
		p.otherTags = e.Message // connect prints it as a warning
		return
	}
	state := e.State
	if e.Attempt > 1 {
		state += fmt.Sprintf(", attempt %d", e.Attempt)
	}
	if details := slices.DeleteFunc([]string{e.Message, expectedWait(e)}, blank); len(details) > 0 {
		state += " (" + strings.Join(details, "; ") + ")"
	}
	if p.named {
		state = lastSegment(e.Resource) + ": " + state
	}
	p.say(string(e.Step), state)
}

// expectedWait says how long the wait that begins with an event usually takes, or returns "". The
// times of TiDB Cloud are documented, and those of Azure are recorded.
func expectedWait(e endpoint.Event) string {
	switch {
	case e.Step == endpoint.StepConfirm:
		return "takes up to 2 minutes"
	case e.Message != "":
		return "" // the wait is not a usual one
	case e.Step == endpoint.StepService && e.State == endpoint.ServiceStatusCreating.String():
		return "usually takes 3 to 5 minutes"
	case e.Step == endpoint.StepActive && e.State == endpoint.StatusPending.String():
		return "usually takes about 5 minutes"
	case e.Step == endpoint.StepCreate && e.State == string(privatelink.ProvisioningStateUpdating), e.Step == endpoint.StepDelete && e.State == "deleting":
		return "usually takes less than a minute"
	}
	return ""
}

// above writes text above the spinner, even with --quiet.
func (p *progress) above(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	fmt.Fprint(p.out, text)
}

// say writes one line, and keeps the spinner below it.
func (p *progress) say(step, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.quiet {
		return
	}
	p.erase()
	line := fmt.Sprintf("%7s  %s", p.elapsed(), p.dim(fmt.Sprintf("%-8s", step)))
	fmt.Fprintf(p.out, "%s %s\n", line, failure.Plain(withoutGoNames(text)))
	if p.live {
		p.last = step
		p.spin()
	}
}

func (p *progress) elapsed() time.Duration { return p.now().Sub(p.start).Round(time.Second) }

// dim makes text stand back on a terminal.
func (p *progress) dim(text string) string {
	if !p.color {
		return text
	}
	return "\x1b[2m" + text + "\x1b[0m"
}

// frameTime is how long one picture of the spinner lasts.
const frameTime = 100 * time.Millisecond

// spin starts the spinner, unless it turns already.
func (p *progress) spin() {
	if p.ending != nil {
		return
	}
	ending, ended := make(chan struct{}), make(chan struct{})
	p.ending, p.ended = ending, ended
	every := frameTime
	if !p.live {
		every = tallyTime
	}
	go func() {
		defer close(ended)
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		for {
			select {
			case <-ending:
				return
			case <-ticker.C:
				p.draw()
			}
		}
	}()
}

// draw shows the next picture in place of the last.
func (p *progress) draw() {
	p.mu.Lock()
	defer p.mu.Unlock()
	const frames = `-\|/`
	p.erase()
	switch {
	case !p.live:
		fmt.Fprintf(p.out, "%7s  %-8s %s\n", p.elapsed(), "fleet", p.fleet)
		return
	case p.fleet != nil:
		fmt.Fprintf(p.out, "%7s  %s %c", p.elapsed(), p.fleet, frames[p.frame%len(frames)])
	default:
		fmt.Fprintf(p.out, "%7s  %s %c", p.elapsed(), p.last, frames[p.frame%len(frames)])
	}
	p.frame++
}

// erase takes the last line of a terminal away.
func (p *progress) erase() {
	if p.live && p.ending != nil {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}

// stop takes the spinner away. Events may follow.
func (p *progress) stop() {
	p.mu.Lock()
	ending, ended := p.ending, p.ended
	p.mu.Unlock()
	if ending == nil {
		return
	}
	close(ending)
	<-ended
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	p.ending = nil
}
