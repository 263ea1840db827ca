package listing

import (
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// delay is the failed read that has taken longest. If the context ends, that read has used up the time. The last
// read may only have been cut short, and the first outage may have been brief.
type delay struct {
	err  error
	took time.Duration
}

// record considers a read that began at start and has just returned err, which may be nil.
func (d *delay) record(start time.Time, err error) {
	if took := time.Since(start); delays(err) && (d.err == nil || took > d.took) {
		d.err, d.took = err, took
	}
}

// delays reports whether err is an outage, throttling or the end of the context.
func delays(err error) bool {
	return errors.Is(err, failure.ErrTemporary) || errors.Is(err, failure.ErrRateLimited) || errors.Is(err, failure.ErrInterrupted)
}

// ranOutOfTime reports whether err has no other cause than ended, the error of the context.
func ranOutOfTime(err, ended error) bool {
	return errors.Is(err, failure.ErrInterrupted) && failure.CodeOf(err) == failure.CodeOf(ended)
}
