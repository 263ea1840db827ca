//go:build !unix && !windows

package command

import "syscall"

// detached returns nil, because this system has no sessions.
func detached() *syscall.SysProcAttr { return nil }
