package statuscmd

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
)

// watchTime is the shortest polling interval of --watch.
const watchTime = 10 * time.Second

// watchTimePerRequest lengthens the interval for polls that take many requests to TiDB Cloud, so
// that a watch uses at most 30 of the API key's 100 requests per minute.
const watchTimePerRequest = 2 * time.Second

// printChanges calls poll and prints the result whenever it changes, until ctx ends. After the first
// successful poll, errors are reported and polling continues.
func printChanges(ctx context.Context, a *base.App, s *session.Session, poll func() (*output.Document, error)) error {
	last := ""
	for {
		before := a.TiDBRequests.Load()
		d, err := poll()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil && last == "" {
			return err
		}
		interval := max(watchTime, time.Duration(a.TiDBRequests.Load()-before)*watchTimePerRequest)
		if err != nil {
			a.Warn("the last status may be out of date; retrying after an error: " + s.Words.Failure(err).Error)
		} else if text, err := output.FormatJSON.Render(d); err != nil {
			return err
		} else if text != last {
			s.Progress.Stop()
			if err := a.Show(ctx, s, d); err != nil {
				return err
			}
			last = text
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(s.Real(interval)):
		}
	}
}
