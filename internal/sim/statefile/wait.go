package statefile

import (
	"context"
	"errors"
	"time"
)

// OpenWait is like [Open], but waits for another process to close the file. It returns [ErrInUse]
// if the timeout passes or ctx ends first.
func OpenWait(ctx context.Context, path string, timeout time.Duration) (*File, error) {
	const pause = 20 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		file, err := Open(path)
		if !errors.Is(err, ErrInUse) {
			return file, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(pause):
		}
	}
}
