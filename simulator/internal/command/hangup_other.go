//go:build !js

package command

import (
	"os"
	"os/signal"
	"syscall"
)

// hangups returns a channel that receives SIGHUP, which a terminal sends when it closes. Under
// nohup, the signal stays ignored.
func hangups() <-chan os.Signal {
	signals := make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(signals, syscall.SIGHUP)
	}
	return signals
}
