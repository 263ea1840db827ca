package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/control"
)

const (
	// saveInterval is the shortest pause between two saves.
	saveInterval = time.Second
	// savePauseFactor makes the pause this many times longer than the last save, so that a very
	// large state does not occupy a processor.
	savePauseFactor = 3
)

// saver keeps the -state file up to date. Only watch is safe for concurrent use.
type saver struct {
	world   *world
	log     io.Writer
	changed atomic.Bool // by a request, since the last save began
	due     time.Time   // the simulated time of the first scheduled change after the last save; zero for none
	warned  map[string]bool
}

// watch notes the requests that can change the state.
func (s *saver) watch(next http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			s.changed.Store(true) // a fault can delay the response long after the change
			defer s.changed.Store(true)
		}
		next.ServeHTTP(rw, r)
	})
}

// run saves after each change until ctx ends. A save that fails is retried.
func (s *saver) run(ctx context.Context) {
	s.due, _ = s.world.current.Load().sim.NextChange()
	for pause, lastFailure := saveInterval, ""; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		began := time.Now()
		if s.changed.Swap(false) || lastFailure != "" || !s.due.IsZero() && !s.world.current.Load().sim.Now().Before(s.due) {
			switch err := s.save(); {
			case err == nil:
				lastFailure = ""
			case err.Error() != lastFailure:
				lastFailure = err.Error()
				_, _ = fmt.Fprintln(s.log, "Warning:", err)
			}
		}
		pause = max(saveInterval, savePauseFactor*time.Since(began))
	}
}

// save replaces the state file atomically. If a part of the state cannot be saved, it saves the
// rest and prints a warning.
func (s *saver) save() error {
	sim := s.world.current.Load().sim
	s.due, _ = sim.NextChange()
	return s.world.state.Save(func(w io.Writer) error {
		var incomplete *control.IncompleteError
		if err := sim.Save(w); !errors.As(err, &incomplete) {
			s.warn(nil)
			return err
		}
		s.warn(incomplete.Problems)
		return incomplete.SaveRest(w)
	})
}

// warn prints the problems that the previous save did not have.
func (s *saver) warn(problems []string) {
	previous := s.warned
	s.warned = map[string]bool{}
	for _, problem := range problems {
		if s.warned[problem] = true; !previous[problem] {
			_, _ = fmt.Fprintf(s.log, "Warning: -state: %s. Everything that does not depend on it is saved.\n", problem)
		}
	}
}
