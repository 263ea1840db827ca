package listing

import (
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// slowestFailure is the failed read that has taken longest. If the context ends, that read is reported as the cause,
// because the first outage may have been brief, and the last read may only have been cut short.
type slowestFailure struct {
	err  error
	took time.Duration
}

// record considers a read that began at start and has just returned err, which may be nil.
func (s *slowestFailure) record(start time.Time, err error) {
	if took := time.Since(start); canUseUpTime(err) && (s.err == nil || took > s.took) {
		s.err, s.took = err, took
	}
}

// canUseUpTime reports whether err is an outage, throttling or the end of the context.
func canUseUpTime(err error) bool {
	return errors.Is(err, failure.ErrTemporary) || errors.Is(err, failure.ErrRateLimited) || errors.Is(err, failure.ErrInterrupted)
}

// ranOutOfTime reports whether err has no other cause than ended, the error of the context.
func ranOutOfTime(err, ended error) bool {
	return errors.Is(err, failure.ErrInterrupted) && failure.CodeOf(err) == failure.CodeOf(ended)
}
