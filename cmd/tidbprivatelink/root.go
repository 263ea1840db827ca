package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/internal/version"
)

const name = "tidbprivatelink"

// defaultTimeout is longer than any healthy run takes: a fleet of a thousand
// endpoints takes 16 minutes.
const defaultTimeout = 30 * time.Minute

// root returns the whole tree of commands.
func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   name,
		Short: "Manage Azure private endpoints for TiDB Cloud Dedicated clusters",
		Long: `Manage Azure private endpoints for TiDB Cloud Dedicated clusters.

To authenticate to TiDB Cloud, set TIDBCLOUD_PUBLIC_KEY and TIDBCLOUD_PRIVATE_KEY to the two parts
of an API key. To authenticate to Azure, run "az login", use a managed or workload identity, or set
AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET. Any other method that
DefaultAzureCredential supports also works.

To try a command without an account, add --simulator. Both clouds are then simulated in this
process, 100 times faster than real time. The simulator starts with one cluster and two endpoints:
"connected" is Active, and "forgotten" has not been accepted in TiDB Cloud. Use --simulator=FILE to
keep the simulator state between commands, and --scenario to start from your own clusters, networks
and endpoints.

Results are printed to stdout. Progress, prompts and errors are printed to stderr. On a terminal,
tables are shortened to fit. Piped output always has full resource IDs.`,
		Example:      exampleText([]string{`connect orders --cluster prod --subnet "$SUBNET_ID"`, "connect orders --simulator"}),
		Version:      version.Command(),
		SilenceUsage: true, SilenceErrors: true,
		PersistentPreRunE: a.check,
	}
	root.SetFlagErrorFunc(explainFlagError)
	root.SetArgs(a.args)
	root.SetIn(a.in)
	root.SetOut(a.out) // before completion is added, which keeps it
	root.SetErr(a.log)
	flags := root.PersistentFlags()
	a.output = formatTable
	flags.VarP(&a.output, "output", "o", "Output `format`: "+strings.Join(formats(), ", "))
	flags.BoolVar(&a.wide, "wide", false, "Do not shorten IDs and names to fit the terminal")
	flags.StringVar(&a.profile, "profile", "", "Use the defaults saved in this `profile` (default $"+envProfile+")")
	flags.DurationVar(&a.timeout, "timeout", defaultTimeout, "Maximum `duration` of the command, such as 90s or 10m (0 means no timeout)")
	flags.BoolVarP(&a.quiet, "quiet", "q", false, "Do not print progress or hints")
	flags.BoolVar(&a.debug, "debug", false, "Log each HTTP request to stderr, without credentials or bodies")
	flags.Var(&a.simulator, "simulator", "Use the built-in simulator instead of the real clouds, optionally with a state `file`")
	flags.Lookup("simulator").NoOptDefVal = newWorld
	flags.StringVar(&a.scenario, "scenario", "", "Start the simulator from this YAML or JSON scenario `file` (implies --simulator)")
	flags.BoolP("help", "h", false, "Show help for the command")
	root.Flags().BoolP("version", "v", false, "Print the version")
	complete(root, "output", formats())
	_ = root.RegisterFlagCompletionFunc("profile", a.offerProfiles) // the flag exists
	root.AddCommand(
		a.service(), a.plan(), a.connect(), a.verify(), a.status(), a.inspect(),
		a.connectionString(), a.disconnect(), a.audit(), a.fleet(), a.export(), a.clusters(), a.config(), a.version(),
	)
	a.amendBuiltIn(root)
	refuseUnknown(root)
	setHelp(root, a.width)
	return root
}

// refuseUnknown makes commands that only group others refuse what is none of these. Cobra shows their
// help instead, as if something had been done.
func refuseUnknown(c *cobra.Command) {
	for _, child := range c.Commands() {
		refuseUnknown(child)
		if !child.HasSubCommands() || child.Runnable() {
			continue
		}
		child.Args = func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			var known []string
			for _, one := range c.Commands() {
				known = append(known, one.Name())
			}
			return fmt.Errorf("unknown command %q for %q; available commands: %s", args[0], c.CommandPath(), strings.Join(known, ", "))
		}
		child.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	}
}

// amendBuiltIn gives cobra's own commands an example.
func (a *app) amendBuiltIn(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Long, c.Example = "Show help for a command.", exampleText([]string{"help connect"})
		case "completion":
			c.Short = "Generate a shell completion script"
			c.Long = "Generate a completion script for your shell. The script completes commands and flags, as well as your endpoints, clusters, subnets and profiles.\n\n" +
				`For installation instructions, run "` + name + ` completion SHELL --help".`
			c.Example = exampleText([]string{"completion bash"})
			for _, shell := range c.Commands() {
				shell.Example = exampleText([]string{"completion " + shell.Name()})
			}
		}
	}
}

// exampleText returns command lines as help shows them. A line that starts with # is a comment.
func exampleText(lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		if !strings.HasPrefix(line, "#") {
			line = name + " " + line
		}
		fmt.Fprintf(&b, "  %s\n", line)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// complete offers the values of a flag to shells.
func complete(c *cobra.Command, flag string, values []string) {
	// It fails only for a flag that does not exist.
	_ = c.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
}

// endpoints takes at least and at most so many arguments, which are endpoints.
func endpoints(least, most int) cobra.PositionalArgs {
	return func(_ *cobra.Command, values []string) error {
		switch {
		case len(values) < least:
			return errors.New("missing ENDPOINT argument: specify the name or resource ID of an Azure private endpoint")
		case len(values) > most:
			return fmt.Errorf("unexpected argument %q", values[most])
		case slices.ContainsFunc(values, blank):
			return errors.New("ENDPOINT is empty: specify the name or resource ID of an Azure private endpoint")
		}
		return nil
	}
}

// hinted adds to the refusal of an argument what is mistaken for one most easily.
func hinted(args cobra.PositionalArgs) cobra.PositionalArgs {
	return func(c *cobra.Command, values []string) error {
		err := args(c, values)
		if err != nil && len(values) > 0 && c.Flags().Changed("simulator") {
			return fmt.Errorf("%w; to pass a state file, use --simulator=FILE with an equals sign", err)
		}
		return err
	}
}
