package temporal

import (
	"crypto/rand"
	"errors"
	"strings"

	"go.temporal.io/sdk/temporal"
	"go.temporal.io/sdk/workflow"
)

// In a run's first workflow task, the SDK delivers the waiting Updates in the order of their handlers,
// not in the order of their arrival. A call that has timed out could then override a later call. So the
// workflow rejects such an Update, and a Client that is still waiting sends it again.
const (
	// resendablePrefix starts the ID of an Update whose sender handles that rejection.
	resendablePrefix   = "resendable-"
	errorTypeUnordered = "UnorderedUpdate"
)

func newUpdateID() string { return resendablePrefix + rand.Text() }

// checkOrder rejects an Update that may be delivered out of order, if its sender can send it again.
func (e *entity) checkOrder(ctx workflow.Context) error {
	if e.listening || !strings.HasPrefix(workflow.GetCurrentUpdateInfo(ctx).ID, resendablePrefix) {
		return nil
	}
	return temporal.NewApplicationError("the run has just started and cannot order its Updates; send the Update again", errorTypeUnordered)
}

// unordered reports whether checkOrder has rejected an Update.
func unordered(err error) bool {
	var rejected *temporal.ApplicationError
	return errors.As(err, &rejected) && rejected.Type() == errorTypeUnordered
}
