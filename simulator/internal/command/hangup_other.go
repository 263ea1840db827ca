//go:build !js

package command

import (
	"os"
	"os/signal"
	"syscall"
)

// hangups returns a channel that receives SIGHUP, which a terminal sends when it closes. Under
// nohup, the signal stays ignored. It also keeps a closed pipe from ending the process before the state is saved.
func hangups() <-chan os.Signal {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	signals := make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(signals, syscall.SIGHUP)
	}
	return signals
}
