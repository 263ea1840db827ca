package command

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/control"
)

const stopPath = "/_sim/stop"

// shutDown waits for requests in progress, saves the state and releases the port and the files.
// Only then does it respond to stop requests. It stops waiting for clients when hurry ends. The
// result includes cause, the error that ended serving.
func (s *server) shutDown(hurry context.Context, cause error) error {
	_ = s.listener.Close()
	closing, closeNow := context.WithCancel(hurry)
	defer closeNow()
	var connections sync.WaitGroup
	connections.Go(func() {
		if s.http.Shutdown(closing) != nil {
			_ = s.http.Close()
		}
	})

	s.requests.drain(hurry, s.config.stopTimeout)
	err := cause
	if s.saver != nil {
		err = errors.Join(err, s.saver.save())
	}
	s.cleanup()
	if err == nil {
		removeEmptyLog(s.config.logFile)
	}

	s.stopper.finish(err)
	deadline := time.AfterFunc(s.config.stopTimeout, closeNow)
	defer deadline.Stop()
	if s.requests.timedOut.Load() {
		deadline.Reset(farewell) // these clients have had their time
	}
	connections.Wait()
	return err
}

// stopper serves POST /_sim/stop.
type stopper struct {
	once      sync.Once
	requested chan struct{} // closed by the first request
	finished  chan struct{} // closed after err is set
	err       error
}

func newStopper() *stopper {
	return &stopper{requested: make(chan struct{}), finished: make(chan struct{})}
}

func (s *stopper) postStop(rw http.ResponseWriter, _ *http.Request) {
	s.once.Do(func() { close(s.requested) })
	<-s.finished
	if s.err != nil {
		control.Refuse(rw, http.StatusInternalServerError, "the server stopped with an error: "+s.err.Error())
		return
	}
	control.Reply(rw, http.StatusOK, map[string]string{"status": "stopped"})
}

// finish sends the result of the shutdown to the waiting requests.
func (s *stopper) finish(err error) {
	s.err = err
	close(s.finished)
}

// requestGate ensures that the last save contains every change that a client got a response for.
// http.Server.Shutdown cannot do this, because it would also wait for the stop request.
type requestGate struct {
	active   sync.RWMutex // read-locked by each request, and locked permanently by drain
	timedOut atomic.Bool
}

// admit drops the requests that arrive during drain, and the responses that come after it.
func (g *requestGate) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path == stopPath {
			next.ServeHTTP(rw, r)
			return
		}
		if !g.active.TryRLock() {
			panic(http.ErrAbortHandler)
		}
		defer g.active.RUnlock()
		next.ServeHTTP(hookedWriter{rw, func() {
			if g.timedOut.Load() {
				panic(http.ErrAbortHandler)
			}
		}}, r)
	})
}

// drain waits until the requests in progress are complete, the timeout passes or ctx ends.
func (g *requestGate) drain(ctx context.Context, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	idle := make(chan struct{})
	go func() {
		g.active.Lock()
		close(idle)
	}()
	select {
	case <-idle:
	case <-ctx.Done():
		g.timedOut.Store(true)
	}
}
