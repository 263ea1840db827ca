package remote

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// denialPause precedes the second attempt at a denied read.
const denialPause = 2 * time.Second

// JustRead reports whether a read of the private endpoint has succeeded within ConfirmAfter.
func (e *Endpoint) JustRead() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	recent := func(at time.Time) bool { return time.Since(at) <= e.Service.Client.ConfirmAfter() }
	succeeded := e.snapshot.ReadError == "" || e.Service.Client.Options.WithoutAzure
	return succeeded && (recent(e.azureAt) || recent(e.checkedAt))
}

// NoteCheck records that Verify has read the private endpoint, which does not change the snapshot.
func (e *Endpoint) NoteCheck() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.checkedAt = time.Now()
}

// PauseAfterDenial pauses and returns true if err is a denial and the deadline leaves time for another read. Call it
// only if the same read has just succeeded, and then read once more. While a new role assignment spreads,
// some replicas allow a request that others deny (reported).
func (c *Client) PauseAfterDenial(ctx context.Context, err error) (again bool) {
	pause := c.Real(denialPause)
	if !errors.Is(err, failure.ErrPermission) || pipeline.EndsWithin(ctx, 2*pause) {
		return false
	}
	return pipeline.Sleep(ctx, pause) == nil
}
