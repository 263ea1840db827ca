package command

import "os"

// hangups returns nil, because this system has no SIGHUP.
func hangups() <-chan os.Signal { return nil }
