package simulator

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// maxFailedDials is the number of distinct failures that a test's log shows.
const maxFailedDials = 20

// failedDials keeps the reasons why the latest dials got no response. The dialer's errors cannot
// contain them, because they imitate a real network.
type failedDials struct {
	lines   []logLine // ordered by their last occurrence
	dropped int       // number of dials
}

// add records a failed attempt, such as "dial 10.0.0.4:4000".
func (d *failedDials) add(now time.Time, networkID, attempt string, reason error) {
	subject := fmt.Sprintf("%.300s from %.300s:", attempt, shortID(networkID))
	line := logLine{subject: plain(subject), outcome: plain(reason.Error()), first: now}
	if i := slices.IndexFunc(d.lines, func(l logLine) bool { return l.subject == line.subject && l.outcome == line.outcome }); i >= 0 {
		line = d.lines[i]
		line.repeat(now)
		d.lines = slices.Delete(d.lines, i, i+1)
	}
	if len(d.lines) == maxFailedDials {
		d.dropped += d.lines[0].repeats + 1
		d.lines = slices.Delete(d.lines, 0, 1)
	}
	d.lines = append(d.lines, line)
}

// format returns a section of the log, or "" if no dial has failed.
func (d *failedDials) format(start time.Time) string {
	if len(d.lines) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("simulator: dials that got no response:\n")
	if d.dropped > 0 {
		fmt.Fprintf(&b, "earlier dials that are not shown: %d\n", d.dropped)
	}
	for _, line := range d.lines {
		b.WriteString(line.format(start))
	}
	return b.String()
}
