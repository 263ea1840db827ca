// Package command is the body of privatelinksim, shared by the commands that
// differ in what is behind the simulated endpoints.
package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/common/version"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Options are what the commands differ in.
type Options struct {
	// Backend is what the endpoints lead to unless -backend says otherwise. nil means
	// nowhere.
	Backend simulator.Backend
	// Library serves the routes that use package endpoint. nil omits them.
	Library Library

	stopTimeout time.Duration // 0 for the usual one
}

// Main runs the command until it is interrupted or its terminal closes. A second interrupt ends requests
// under way, too; the world is saved all the same.
func Main(name string, o Options) {
	ctx, stop := context.WithCancel(context.Background())
	hurry, stopNow := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	// A closing terminal can send several hangups, so they do not count as a second interrupt.
	hangup := hangups()
	go func() {
		select {
		case <-signals:
		case <-hangup:
		}
		stop()
		<-signals
		stopNow()
		signal.Stop(signals) // the third ends the process
	}()
	err := runUntil(ctx, hurry, name, o, os.Args[1:], os.Stdout, os.Stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
	case err != nil:
		fmt.Fprintln(os.Stderr, name+":", err)
		os.Exit(1)
	}
}

// run serves until the context ends. Once it answers it writes what a client
// needs to out, and then the address of every endpoint that one can connect to;
// its log goes to log.
func run(ctx context.Context, name string, o Options, args []string, out, log io.Writer) error {
	return runUntil(ctx, context.Background(), name, o, args, out, log)
}

// runUntil is run, which after the end of ctx waits for requests under way, but no
// longer than hurry.
func runUntil(ctx, hurry context.Context, name string, o Options, args []string, out, log io.Writer) error {
	c, err := parseFlags(name, o, args, log)
	if err != nil {
		return err
	}
	if c.version {
		_, err := fmt.Fprintln(out, name, "version", version.Command())
		return err
	}
	if c.health {
		return askHealth(ctx, c)
	}
	if c.stop {
		return askStop(ctx, c)
	}
	if c.background && c.logFile == "" {
		return startInBackground(ctx, name, c, args, out, log)
	}
	s, err := listen(ctx, c, log)
	if err != nil {
		return err
	}
	return s.shutDown(hurry, s.serve(ctx, out))
}
