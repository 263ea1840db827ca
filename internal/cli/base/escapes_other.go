//go:build !windows

package base

import "os"

// enableEscapes reports whether a terminal interprets escape sequences. Only Windows needs a setting.
func enableEscapes(*os.File) bool { return true }
