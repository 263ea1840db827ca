package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// app is one run of the command.
type app struct {
	machine
	args []string
	// resumeFlags must be added to args to resume the command.
	resumeFlags []string
	// reached: the arguments were understood, and a command has begun.
	reached bool
	words   words // of that command

	output    format
	timeout   time.Duration
	quiet     bool
	wide      bool
	debug     bool
	profile   string
	simulator simulatorFlag
	scenario  string
	// sampleNetworks adds the virtual networks of fleetExample to a new simulator. Only fleet sets
	// it, because adding them changes the IDs and host names that are generated afterwards.
	sampleNetworks bool

	progress       *progress // nil until there is a session
	guard          hangupGuard
	simulated      sync.Once // prints the note that the run is simulated
	checkedProfile sync.Once // prints the warnings about the profile
	tidbRequests   atomic.Int64
	watching       bool // the command runs until it is stopped
}

// run carries out one command line and returns the exit code.
func run(ctx context.Context, args []string, m machine) int {
	getenv := m.getenv
	m.getenv = func(name string) string { return unended(getenv(name)) }
	if m.width > 0 {
		m.width = max(m.width, narrowestScreen)
	}
	a := &app{machine: m, args: args}
	ctx, release := a.guard.watch(ctx, m.hangup)
	defer release()
	command, err := a.root().ExecuteContextC(ctx)
	if err != nil && !a.reached {
		err, a.output = &usageError{err}, requestedFormat(args)
	}
	if errors.Is(err, errOutputClosed) {
		err = nil
	}
	code := exitOf(err)
	a.tell(command, err, code)
	return code
}

// verb is a command that works on the clouds.
type verb struct {
	use, short, long string
	examples         []string
	// also are words of other programs for the command.
	also []string
	// listed returns the arguments that a shell can offer; nil if there are none.
	listed func(ctx context.Context, s *session) []string
	// cluster is what the flags say of the cluster, which may have its name there; nil if no
	// flag names one.
	cluster *names
	// endless points to a flag that makes the command run until it is stopped; nil if there is none.
	endless *bool
	args    cobra.PositionalArgs
	flags   func(*pflag.FlagSet)
	// check refuses flags that do not go together, before anything is asked.
	check func() error
	// named refuses what the arguments and the defaults do not name, so that it is told
	// together with the credentials that are missing.
	named func(d defaults, args []string) error
	// run returns what to print, also beside an error.
	run func(ctx context.Context, s *session, args []string) (*document, error)
}

// command returns the verb as a command of cobra.
func (a *app) command(v verb) *cobra.Command {
	c := &cobra.Command{
		Use: v.use, Short: v.short, Long: v.long, Args: hinted(v.args), Example: exampleText(v.examples), SuggestFor: v.also,
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE: func(*cobra.Command, []string) error {
			if v.check == nil {
				return nil
			}
			return v.check()
		},
		RunE: func(c *cobra.Command, args []string) error {
			a.reached, a.words = true, wordsOf(c)
			if a.watching = v.endless != nil && *v.endless; a.watching && !c.Flags().Changed("timeout") {
				a.timeout = 0
			}
			return a.carryOut(c.Context(), v, args)
		},
	}
	if v.flags != nil {
		v.flags(c.Flags())
		a.offerNames(c)
	}
	if v.listed != nil {
		c.ValidArgsFunction = a.offer(v.listed)
	}
	return c
}

// check refuses global flags that make no sense.
func (a *app) check(c *cobra.Command, _ []string) error {
	if err := rejectEmpty(c.Flags()); err != nil {
		return err
	}
	if a.output == formatWide {
		a.output, a.wide = formatTable, true
	}
	if err := a.applyScenarioFlag(c.Flags()); err != nil {
		return err
	}
	if a.timeout < 0 {
		return fmt.Errorf("invalid --timeout %s: use a positive duration, or 0 for no timeout", a.timeout)
	}
	return nil
}

// carryOut runs a verb within its time and prints what it returns.
func (a *app) carryOut(ctx context.Context, v verb, args []string) (err error) {
	s, err := a.open(ctx, func(d defaults) error { return v.named(d, args) })
	if err != nil {
		return stopped(ctx, err)
	}
	s.words = a.words
	if a.simulator.on {
		a.noteSimulated()
	}
	defer func() {
		if failed := s.close(); failed != nil {
			err = errors.Join(beside(err), failed)
		}
	}()
	if a.timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, s.real(a.timeout), errTimedOut)
		defer cancel()
		ctx = limited
	}
	if v.cluster != nil {
		if err := s.identify(ctx, v.cluster); err != nil {
			return stopped(ctx, err)
		}
	}
	document, err := v.run(ctx, s, args)
	s.progress.stop()
	if document != nil {
		if err := a.show(ctx, s, document); err != nil && !errors.Is(err, errOutputClosed) {
			return err
		}
	}
	return stopped(ctx, err)
}

// show prints a document, on a terminal below the name of its cluster.
func (a *app) show(ctx context.Context, s *session, d *document) error {
	if a.width > 0 && a.output == formatTable && !d.whole && d.cluster != "" {
		d.heading = "Cluster " + s.clusterLabel(ctx, d.cluster)
	}
	return a.print(d)
}

// beside returns an error as it counts beside another: that something is pending is
// not worth telling then.
func beside(err error) error {
	if errors.Is(err, errPending) {
		return nil
	}
	return err
}

// stopped adds to an error why the context ended, if it has.
func stopped(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil || errors.Is(err, errPending) {
		return err
	}
	return fmt.Errorf("%w: %w", context.Cause(ctx), err)
}

// print writes a document in the format that was asked for. A device that is full
// fails the command.
func (a *app) print(d *document) error {
	text, err := a.output.render(d)
	if err != nil {
		return err
	}
	if a.output == formatTable && a.width > 0 && !a.wide && !d.whole {
		switch {
		case d.fullIDs:
			text = wrappedLines(text, a.width)
		case d.rows == nil:
			text = brief(text, a.width)
		default:
			text = fitted(d.rows, a.width, a.getenv(envNoColor) == "")
			if d.title != "" {
				text = brief(failure.Plain(d.title), a.width) + text
			}
			for _, note := range d.notes {
				if note == "" || isCommand(note) {
					text += note + "\n"
					continue
				}
				text += brief(failure.Plain(note), a.width)
			}
		}
		text = brief(failure.Plain(d.heading), a.width) + text
	}
	_, err = io.WriteString(a.out, text)
	for _, warning := range d.warnings {
		a.warn(warning)
	}
	if errors.Is(err, syscall.EPIPE) {
		return errOutputClosed
	}
	if err != nil {
		return fmt.Errorf("cannot write output: %w", err)
	}
	if a.output == formatTable && !a.quiet {
		fmt.Fprint(a.log, d.next)
	}
	return nil
}
