package temporal

import (
	"context"
	"time"

	"go.temporal.io/sdk/activity"
	"go.temporal.io/sdk/temporal"
	"go.temporal.io/sdk/workflow"
)

// The search attributes that a workflow sets.
const (
	attributeReady   = "FleetReady"
	attributeWorking = "FleetWorking"
	attributeFailed  = "FleetFailed"
)

// checkAttributes returns the reason why the workflow must not set its search attributes, or "".
// Setting an attribute that the namespace lacks would fail every workflow task.
func (a *activities) checkAttributes(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	all, err := a.attributes(ctx)
	if err != nil {
		return "cannot read the search attributes of the namespace: " + err.Error()
	}
	return all.remedy(activity.GetInfo(ctx).Namespace)
}

// setAttributes sets the search attributes after a step has confirmed that they exist. A run
// without a version sets them unless a step has reported them missing.
func (e *entity) setAttributes(ctx workflow.Context, status Status) error {
	unconfirmed := e.version > workflow.DefaultVersion && !e.Last.Attributes
	if !e.config.SearchAttributes || e.Last.NoAttributes != "" || unconfirmed {
		return nil
	}
	return workflow.UpsertTypedSearchAttributes(ctx,
		temporal.NewSearchAttributeKeyInt64(attributeReady).ValueSet(int64(status.Ready)),
		temporal.NewSearchAttributeKeyInt64(attributeWorking).ValueSet(int64(status.Working)),
		temporal.NewSearchAttributeKeyInt64(attributeFailed).ValueSet(int64(status.Failed)),
	)
}
