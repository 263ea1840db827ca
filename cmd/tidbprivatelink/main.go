// On macOS and Windows, SSL_CERT_FILE must add to the system's CAs instead of replacing them.
//go:debug x509sslcertoverrideplatform=0

// Command tidbprivatelink creates, inspects and deletes Azure private endpoints for TiDB Cloud
// Dedicated clusters. Add --simulator to try any command without an account. Run tidbprivatelink
// --help for usage.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/tidb-azure/tidbprivatelink/internal/cli"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

func main() {
	base.TidyEnvironment()
	ctx, stop := interruptible(context.Background())
	code := cli.Run(ctx, os.Args[1:], base.ThisMachine())
	stop()
	os.Exit(code)
}

// interruptible returns a context that SIGINT or SIGTERM ends with ErrInterrupted.
// A second signal ends the process.
func interruptible(parent context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(parent)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		select {
		case <-signals:
			cancel(problem.ErrInterrupted)
		case <-ctx.Done():
		}
		signal.Stop(signals)
	}()
	return ctx, func() { cancel(nil) }
}
