package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// cliGroup is a list of tidbprivatelink commands. Each command starts from the same state.
type cliGroup struct {
	Name     string
	Scenario map[string]any
	// Setup are commands that the earlier release runs first. "> FILE" saves a command's output.
	Setup    []string
	Commands []string
	// Formats are the values of --output that each command runs with. The default is json.
	Formats []string
}

const (
	scenarioFlag = "--scenario=scenario.json"
	stateFlag    = "--simulator=state.json"
)

func (g cliGroup) prepare(ctx context.Context, earlier, dir string) error {
	if err := writeScenario(dir, g.Scenario); err != nil {
		return err
	}
	for i, line := range g.Setup {
		line, target, _ := strings.Cut(line, " > ")
		args := append(strings.Fields(line), stateFlag)
		if i == 0 {
			args = append(args, scenarioFlag)
		}
		out, err := runCLI(ctx, earlier, dir, args)
		if err != nil {
			return err
		}
		if out.exitCode != 0 {
			return fmt.Errorf("set up %s: %s: %s", g.Name, line, out.stderr)
		}
		if target != "" {
			if err := os.WriteFile(filepath.Join(dir, target), []byte(out.stdout), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g cliGroup) observe(ctx context.Context, release, dir string) (map[string]observation, error) {
	formats := g.Formats
	if formats == nil {
		formats = []string{"json"}
	}
	// A state file cannot replace the scenario in every group, because loading it clears the faults.
	start := scenarioFlag
	if g.Setup != nil {
		start = stateFlag
	}
	all := map[string]observation{}
	for _, line := range g.Commands {
		for _, format := range formats {
			line := line + " -o " + format
			work, remove, err := tempCopy(os.DirFS(dir))
			if err != nil {
				return nil, err
			}
			out, err := runCLI(ctx, release, work, append(strings.Fields(line), start))
			remove()
			if err != nil {
				return nil, err
			}
			all[g.Name+": "+line] = out.observation(format)
		}
	}
	return all, nil
}

// output is how a command ended and what it printed.
type output struct {
	exitCode       int
	stdout, stderr string
}

func runCLI(ctx context.Context, release, dir string, args []string) (output, error) {
	var stdout, stderr strings.Builder
	c := command(ctx, filepath.Join(release, "virtualcli"), dir, args...)
	c.Stdout, c.Stderr = &stdout, &stderr
	var exited *exec.ExitError
	if err := c.Run(); err != nil && (!errors.As(err, &exited) || !exited.Exited()) {
		return output{}, fmt.Errorf("tidbprivatelink %s: %w", strings.Join(args, " "), err)
	}
	return output{c.ProcessState.ExitCode(), mask(stdout.String(), dir), mask(stderr.String(), dir)}, nil
}
