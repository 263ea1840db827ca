package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// serverGroup is one run of privatelinksim.
type serverGroup struct {
	Name     string
	Scenario map[string]any
	Flags    string
	// Requests are sent to the control API in order. Each has the form "METHOD PATH [BODY]", and can
	// use the variables of the server's environment file. They require the flag -http.
	Requests []string
}

func (g serverGroup) prepare(_ context.Context, _, dir string) error {
	return writeScenario(dir, g.Scenario)
}

func (g serverGroup) observe(ctx context.Context, release, template string) (map[string]observation, error) {
	dir, remove, err := tempCopy(os.DirFS(template))
	if err != nil {
		return nil, err
	}
	defer remove()

	server := command(ctx, filepath.Join(release, "privatelinksim"), dir, strings.Fields("-seed 1 -env sim.env "+g.Flags)...)
	stdout, err := server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	start := g.Name + ": privatelinksim " + g.Flags
	if !awaitReady(stdout) {
		_ = server.Wait() // the exit code is the result
		if len(g.Requests) > 0 {
			return nil, fmt.Errorf("%s: the server did not start: %s", start, server.ProcessState)
		}
		return map[string]observation{start: {"exit": server.ProcessState.ExitCode()}}, ctx.Err()
	}
	go func() { _, _ = io.Copy(io.Discard, stdout) }()
	defer func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	}()

	text, err := os.ReadFile(filepath.Join(dir, "sim.env"))
	if err != nil {
		return nil, err
	}
	all := map[string]observation{start: {"env": parseVariables(mask(string(text), dir))}}
	variables := parseVariables(string(text))
	for i, request := range g.Requests {
		name := fmt.Sprintf("%s: #%02d %s", g.Name, i+1, request)
		if all[name], err = send(ctx, request, variables, dir); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return all, nil
}

// awaitReady reads a server's output, and returns false if the output ends before the server is ready.
func awaitReady(stdout io.Reader) bool {
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "# ready") {
			return true
		}
	}
	return false
}

func send(ctx context.Context, line string, variables map[string]any, dir string) (observation, error) {
	line = os.Expand("$PRIVATELINKSIM_URL "+line, func(name string) string { return fmt.Sprint(variables[name]) })
	url, line, _ := strings.Cut(line, " ")
	method, line, _ := strings.Cut(line, " ")
	path, body, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(ctx, method, url+"/_sim/"+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	return observeResponse(response.StatusCode, response.Header.Get("Content-Type"), mask(string(text), dir)), err
}
