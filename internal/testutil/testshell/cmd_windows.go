package testshell

import (
	"os/exec"
	"syscall"
)

// passToCmd sets the command line directly, because cmd does not read the quoting of package exec.
func passToCmd(c *exec.Cmd, line string) {
	c.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /d /s /c "` + line + `"`}
}
