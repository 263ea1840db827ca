package base

import (
	"context"
	"io"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// Ask is [Machine.Ask] with a question that is wrapped for the terminal. It can cancel ctx, so the command must
// continue with the context from [App.AfterPrompt].
func (a *App) Ask(ctx context.Context, question string) (string, error) {
	return a.prompt(ctx, a.Machine.Ask, output.Instructions(question, a.proseWidth()))
}

// prompt calls ask without using up the default timeout. An explicit --timeout includes prompts.
func (a *App) prompt(ctx context.Context, ask func(context.Context, string) (string, error), question string) (string, error) {
	if a.progress != nil {
		a.progress.Stop() // the spinner would erase the question
	}
	usesDefaultTimeout := a.timer != nil && !a.timeoutSet
	if usesDefaultTimeout && pipeline.Ended(ctx) == nil {
		paused, resume := a.timer.pause(defaultTimeout) // in real time, even on the simulator
		defer resume()
		ctx = paused
	}
	answer, err := ask(ctx, question)
	if err != nil {
		_, _ = io.WriteString(a.Log, "\n") // the user has not ended the line with Enter
	}
	return answer, err
}

// AfterPrompt returns the context that replaces ctx after [App.Ask] or [App.Secret]. It may also be called if
// there was no prompt. Of the values that the command has added to ctx, it keeps only the [pipeline.Call].
func (a *App) AfterPrompt(ctx context.Context) context.Context {
	if a.timer == nil {
		return ctx
	}
	return pipeline.With(a.timer.current, pipeline.CallOf(ctx))
}
