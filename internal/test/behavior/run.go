package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing/fstest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

// hangTimeout ends a group of cases whose program hangs. A group normally takes seconds.
const hangTimeout = 10 * time.Minute

// group is a list of cases that start from the same files.
type group interface {
	// prepare lets the earlier release write its files to dir.
	prepare(ctx context.Context, earlier, dir string) error
	// observe runs the cases with one release. It leaves dir unchanged.
	observe(ctx context.Context, release, dir string) (map[string]observation, error)
}

// run runs all cases with both releases, and returns the results of each group sorted by name.
func (c cases) run(earlier, current string) ([]result, error) {
	var groups []group
	for _, g := range c.Library {
		groups = append(groups, g)
	}
	for _, g := range c.CLI {
		groups = append(groups, g)
	}
	for _, g := range c.Servers {
		groups = append(groups, g)
	}
	if len(groups) == 0 {
		return nil, errors.New("no group of cases matches")
	}

	results, failures := make([][]result, len(groups)), make([]error, len(groups))
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for i, g := range groups {
		slots <- struct{}{}
		wg.Go(func() {
			results[i], failures[i] = c.runGroup(g, earlier, current)
			<-slots
		})
	}
	wg.Wait()
	return slices.Concat(results...), errors.Join(failures...)
}

func (c cases) runGroup(g group, earlier, current string) ([]result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), hangTimeout)
	defer cancel()
	files := fstest.MapFS{}
	for name, text := range c.Files {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir, remove, err := tempCopy(files)
	if err != nil {
		return nil, err
	}
	defer remove()

	if err := g.prepare(ctx, earlier, dir); err != nil {
		return nil, err
	}
	before, err := g.observe(ctx, earlier, dir)
	if err != nil {
		return nil, fmt.Errorf("the earlier release: %w", err)
	}
	after, err := g.observe(ctx, current, dir)
	if err != nil {
		return nil, fmt.Errorf("the checkout: %w", err)
	}
	var results []result
	for _, name := range slices.Sorted(maps.Keys(before)) {
		results = append(results, result{name, before[name], after[name]})
	}
	return results, nil
}

// tempCopy copies files to a new temporary directory.
func tempCopy(files fs.FS) (dir string, remove func(), err error) {
	if dir, err = os.MkdirTemp("", "behavior"); err != nil {
		return "", nil, err
	}
	remove = func() { _ = os.RemoveAll(dir) }
	if err := os.CopyFS(dir, files); err != nil {
		remove()
		return "", nil, err
	}
	return dir, remove, nil
}

// command returns a command that has dir as its working, home and temporary directory, and none of
// the user's environment variables.
func command(ctx context.Context, program, dir string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, program, args...)
	c.Dir, c.Env = dir, append(testhome.Variables(dir), "TMPDIR="+dir)
	return c
}

func writeScenario(dir string, scenario map[string]any) error {
	text, err := json.Marshal(scenario)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "scenario.json"), text, 0o600)
}
