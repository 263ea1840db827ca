package main

import (
	"context"
	"time"
)

// watchTime is the shortest polling interval of --watch.
const watchTime = 10 * time.Second

// watchTimePerRequest lengthens the interval for polls that take many requests to TiDB Cloud, so
// that a watch uses at most 30 of the API key's 100 requests per minute.
const watchTimePerRequest = 2 * time.Second

// watch polls with look and prints the result whenever it changes, until ctx ends. After the first
// successful poll, errors are reported and polling continues.
func (a *app) watch(ctx context.Context, s *session, look func() (*document, error)) error {
	last := ""
	for {
		before := a.tidbRequests.Load()
		d, err := look()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil && last == "" {
			return err
		}
		interval := max(watchTime, time.Duration(a.tidbRequests.Load()-before)*watchTimePerRequest)
		if err != nil {
			a.warn("the last status may be out of date; retrying after an error: " + s.words.failure(err).Error)
		} else if text, err := formatJSON.render(d); err != nil {
			return err
		} else if text != last {
			s.progress.stop()
			if err := a.show(ctx, s, d); err != nil {
				return err
			}
			last = text
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(s.real(interval)):
		}
	}
}
