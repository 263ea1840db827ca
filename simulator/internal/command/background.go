package command

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// readyLine follows the environment variables in the server's output.
const readyLine = "# ready\n"

// childVariable marks the process that -background has started. Its value is the log file.
const childVariable = "PRIVATELINKSIM_BACKGROUND_CHILD"

// startInBackground starts the server as another process with the same arguments. It returns when
// that server is ready, or with the server's error. The server keeps no standard stream, because
// CI steps and command substitutions wait until these are closed.
func startInBackground(ctx context.Context, name string, c config, args []string, out, log io.Writer) error {
	logFile, err := os.CreateTemp("", name+"-*.log")
	if err != nil {
		return fmt.Errorf("cannot create the log file for -background: %w; set %s to a writable directory", err, temporaryDirectoryVariable())
	}
	variables, err := startChild(ctx, args, c.scenario, logFile)
	_ = logFile.Close() // only the server writes to it
	if err != nil {
		logged, _ := os.ReadFile(logFile.Name())
		_ = os.Remove(logFile.Name())
		if message := strings.TrimSpace(string(logged)); message != "" {
			return errors.New(strings.TrimPrefix(message, name+": "))
		}
		return fmt.Errorf("the server did not start: %w", err)
	}
	switch {
	case c.powerShell:
		_, err = io.WriteString(out, forPowerShell(variables))
	case c.env == "":
		_, err = io.WriteString(out, variables+readyLine)
	}
	if !c.quiet {
		url := exported(variables, "PRIVATELINKSIM_URL")
		_, _ = fmt.Fprintf(log, "Web UI: %s/_sim/\nLog: %s\nTo stop the server, run: %s\n", url, logFile.Name(), stopCommand(name, c, url))
	}
	return err
}

// startChild starts the server and returns what it prints before it is ready.
func startChild(ctx context.Context, args []string, scenarioPath string, logFile *os.File) (variables string, err error) {
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	server := exec.Command(program, args...)
	server.Env, server.Stderr = append(os.Environ(), childVariable+"="+logFile.Name()), logFile
	server.SysProcAttr = detached()
	if scenarioPath != "" {
		// A path such as /dev/stdin has another meaning in the server's process.
		file, err := openScenario(scenarioPath)
		if err != nil {
			return "", fmt.Errorf("-scenario: %w", err)
		}
		defer func() { _ = file.Close() }()
		server.Stdin = file
	}
	output, err := server.StdoutPipe()
	if err != nil {
		return "", err
	}
	if err := server.Start(); err != nil {
		return "", err
	}
	keep := context.AfterFunc(ctx, func() { _ = server.Process.Kill() })
	defer keep()
	for lines := bufio.NewReader(output); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return "", cmp.Or(server.Wait(), err)
		}
		if line == readyLine && keep() {
			return variables, output.Close()
		}
		variables += line
	}
}

// exported returns the value of a variable in the server's output.
func exported(variables, name string) string {
	_, rest, _ := strings.Cut(variables, "export "+name+"='")
	value, _, _ := strings.Cut(rest, "'\n")
	return strings.ReplaceAll(value, `'\''`, "'")
}

// removeEmptyLog removes the log file of a background server if it has nothing to report.
func removeEmptyLog(path string) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > 0 {
		return
	}
	if runtime.GOOS == "windows" {
		_ = os.Stderr.Close() // this is the log, and Windows does not remove an open file
	}
	_ = os.Remove(path)
}
