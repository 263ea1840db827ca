//go:build !windows

package testshell

import (
	"errors"
	"os/exec"
)

func passToCmd(c *exec.Cmd, _ string) { c.Err = errors.New("cmd requires Windows") }
