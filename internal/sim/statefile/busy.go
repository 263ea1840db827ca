package statefile

import (
	"errors"
	"os"
	"runtime"
	"syscall"
	"time"
)

// RetryBusy calls operation until it no longer fails because another process has the file open,
// for at most five seconds. It returns the last error. Only Windows has such failures: it cannot
// replace a file that is being read, or open a file that is being replaced.
func RetryBusy(operation func() error) error {
	deadline := time.Now().Add(5 * time.Second)
	for {
		err := operation()
		if !isBusy(err) || time.Now().After(deadline) {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Error numbers of Windows.
const (
	accessDenied     = syscall.Errno(5)
	sharingViolation = syscall.Errno(32)
)

func isBusy(err error) bool {
	if runtime.GOOS != "windows" {
		return false
	}
	renaming := errors.As(err, new(*os.LinkError))
	return errors.Is(err, sharingViolation) || renaming && errors.Is(err, accessDenied)
}
