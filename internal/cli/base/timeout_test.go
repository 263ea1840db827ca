package base

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

func TestPromptPausesARunningTimer(t *testing.T) {
	t.Parallel()
	const timeout, answerTime = 10 * time.Minute, 20 * time.Minute
	slowly := func(ctx context.Context, _ string) (string, error) { return "y", pipeline.Sleep(ctx, answerTime) }
	for promptAfter, want := range map[time.Duration]time.Duration{
		4 * time.Minute:  timeout + answerTime,
		11 * time.Minute: 11 * time.Minute, // a command that has timed out does not wait for an answer
	} {
		synctest.Test(t, func(t *testing.T) {
			a, start := &App{Log: io.Discard, timer: &commandTimer{parent: t.Context()}}, time.Now()
			ctx := pipeline.With(a.timer.start(timeout), pipeline.Call{WillChange: true})
			time.Sleep(promptAfter)
			_, _ = a.prompt(ctx, slowly, "")
			ctx = a.AfterPrompt(ctx)
			<-ctx.Done()
			if got := time.Since(start); got != want {
				t.Errorf("with a prompt after %v, the command timed out after %v, want %v", promptAfter, got, want)
			}
			if !pipeline.CallOf(ctx).WillChange {
				t.Error("the new context has lost the settings of the call")
			}
		})
	}
}
