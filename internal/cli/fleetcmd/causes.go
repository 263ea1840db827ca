package fleetcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetrun"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// errorOf returns the error of a command in which some items failed, or nil if none did.
func (c *command) errorOf(ctx context.Context, items []fleetrun.Item) error {
	failed, err := fleetrun.Failures(items)
	if failed == 0 {
		return nil
	}
	if ctx.Err() != nil {
		if c.app.OneScreen() {
			c.app.Causes = causesOf(ctx, items)
		}
		return fmt.Errorf("the command did not finish for %d of %d endpoints", failed, len(items))
	}
	if c.app.OneScreen() {
		err = causesOf(ctx, items)
	}
	if failed < len(items) {
		return &problem.PartialError{Err: err}
	}
	return err
}

// causesOf returns the errors of the items for a screen: each cause once, with the names that the table uses.
func causesOf(ctx context.Context, items []fleetrun.Item) error {
	names, causes := output.ShortNames(idsOf(items)), fleetdoc.Problems{ForScreen: true}
	for _, item := range items {
		for _, err := range problem.Leaves(item.Err) {
			if !onlyStopped(ctx, err) {
				causes.Add(item.Location.Labeled(names[item.Spec.EndpointID.String()]), err)
			}
		}
	}
	return causes.Named(len(items))
}

// onlyStopped reports whether err is the end of the context, without a failure that was being retried or confirmed.
func onlyStopped(ctx context.Context, err error) bool {
	ended := ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)))
	return ended && !errors.Is(err, endpoint.ErrTemporary) && !errors.Is(err, failure.ErrUnconfirmed)
}

// withoutGrouped returns the items without those whose errors a screen groups by cause.
func (c *command) withoutGrouped(items []fleetrun.Item) []fleetrun.Item {
	if !c.app.OneScreen() {
		return items
	}
	return slices.DeleteFunc(slices.Clone(items), func(item fleetrun.Item) bool { return item.Err != nil })
}

// groupWarnings removes the warnings that several items share, such as a missing role, and returns a line for each.
func (c *command) groupWarnings(items []fleetrun.Item) (_ []fleetrun.Item, lines string) {
	if !c.app.OneScreen() {
		return items, ""
	}
	var warnings []string
	short, names := output.ShortNames(idsOf(items)), map[string][]string{}
	for _, item := range items {
		for _, warning := range item.Warnings {
			if names[warning] == nil {
				warnings = append(warnings, warning)
			}
			names[warning] = append(names[warning], short[item.Spec.EndpointID.String()])
		}
	}
	shared := func(warning string) bool { return len(names[warning]) > 1 }
	var text strings.Builder
	for _, warning := range warnings {
		if !shared(warning) {
			continue
		}
		subject := strings.Join(names[warning], ", ")
		if len(names[warning]) == len(items) {
			subject = fmt.Sprintf("the %d endpoints above", len(items))
		}
		text.WriteString(failure.Plain("Warning for "+subject+": "+warning) + "\n")
	}
	rest := slices.Clone(items)
	for i, item := range rest {
		rest[i].Warnings = slices.DeleteFunc(slices.Clone(item.Warnings), shared)
	}
	return rest, text.String()
}

// causesBeforePrompt returns the causes that a screen needs above a plan that no error follows.
func (c *command) causesBeforePrompt(ctx context.Context, items []fleetrun.Item) string {
	err := causesOf(ctx, items)
	if err == nil || !c.app.OneScreen() {
		return ""
	}
	var text strings.Builder
	for _, cause := range c.session.Words.Problems(err) {
		text.WriteString(output.Brief("error: "+failure.Plain(cause.Text), c.app.Width))
	}
	return text.String() + "\n"
}
