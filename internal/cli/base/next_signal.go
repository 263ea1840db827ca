package base

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
}

// NextSignalAfter returns a channel that is closed by the first signal after ctx has ended. That signal would
// otherwise end the process before it could report what remains. A further signal still does.
func (m Machine) NextSignalAfter(ctx context.Context) (received <-chan struct{}, release func()) {
	waiting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	if m.Interruptible == nil {
		return waiting.Done(), cancel
	}
	stop := context.AfterFunc(ctx, func() {
		signaled, restore := m.Interruptible(waiting)
		<-signaled.Done()
		restore()
		cancel()
	})
	return waiting.Done(), func() {
		stop()
		cancel()
	}
}
