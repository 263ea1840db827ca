//go:build unix

package command

import "syscall"

// detached starts a process in a new session, where the signals of the caller's terminal do not reach it.
func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
