package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const (
	conditionReady       = "Ready"       // the endpoint works, and the Secret is up to date
	conditionProgressing = "Progressing" // the controller is changing something or waiting for a cloud

	// readsBeforeReplacement is the number of reads that show a problem before the call that may start a
	// replacement. The result of that call can be lost, so the object must stop being Ready first.
	readsBeforeReplacement = 5
)

// reportProgress sets the conditions for a step that is not the last.
func reportProgress(object *PrivateEndpoint, result endpoint.Reconciliation, works bool) {
	reason, message := string(result.Action), cmp.Or(result.Message, "the controller's current step is to "+result.Action.String())
	// Reconcile returns an error only after several failed creations, and its next attempt would hide that error.
	failing := object.DeletionTimestamp.IsZero() && creationFailed(result.Endpoint)
	if failing {
		message = "Azure failed to provision the private endpoint (see the resource group's activity log); " + message
	}
	setCondition(object, conditionProgressing, metav1.ConditionTrue, reason, message)

	// An endpoint keeps working during a tag update, and a throttled or unconfirmed read proves nothing.
	harmless := works || result.Action == endpoint.ActionConfirm && result.Looks < readsBeforeReplacement
	ready := meta.FindStatusCondition(object.Status.Conditions, conditionReady)
	keepCondition := harmless && ready != nil && (!failing || ready.Status == metav1.ConditionTrue)
	if !keepCondition {
		setCondition(object, conditionReady, metav1.ConditionFalse, reason, message)
	}
}

// creationFailed reports whether Azure has failed to create the endpoint. A failed update of an approved endpoint
// has the same provisioning state.
func creationFailed(e endpoint.EndpointSnapshot) bool {
	return e.ProvisioningState == privatelink.ProvisioningStateFailed && e.ConnectionStatus != privatelink.ConnectionStatusApproved
}

// reportError sets the conditions for a failed step.
func reportError(object *PrivateEndpoint, err error) {
	reason, message := string(endpoint.CodeOf(err)), describe(err)
	switch {
	case errors.Is(err, context.Canceled): // the controller is shutting down
	case transient(err):
		setCondition(object, conditionProgressing, metav1.ConditionTrue, reason, message)
		if object.DeletionTimestamp.IsZero() {
			setCondition(object, conditionReady, metav1.ConditionUnknown, reason, message)
		}
	default:
		if !needsAnotherSpec(err) { // the remedy may say "try again", for which an object has no command
			message = fmt.Sprintf("%s. The controller retries within %.0f minutes", strings.TrimSuffix(message, "."), errorPause.Minutes())
		}
		setCondition(object, conditionProgressing, metav1.ConditionFalse, reason, message)
		setCondition(object, conditionReady, metav1.ConditionFalse, reason, message)
	}
}

func needsAnotherSpec(err error) bool {
	return errors.Is(err, endpoint.ErrMismatch) || errors.Is(err, endpoint.ErrUnusable) || errors.Is(err, endpoint.ErrInvalidArgument)
}

// withoutRename replaces the remedy of a mismatch if the object has a working endpoint. The library advises
// another endpoint name, which an object gets only by being renamed. That would delete its endpoint.
func withoutRename(object *PrivateEndpoint, e endpoint.EndpointSnapshot, err error) error {
	var failure *endpoint.Error
	works := object.Status.EndpointID != "" && e.ConnectionStatus == privatelink.ConnectionStatusApproved
	if !works || !errors.Is(err, endpoint.ErrMismatch) || !errors.As(err, &failure) {
		return err
	}
	if strings.Contains(failure.Remedy, "may be in use") {
		return err // somebody else's endpoint has taken the name
	}
	reworded := *failure
	reworded.Remedy = "restore the earlier spec, or create a second object. Deleting or renaming this object deletes its working endpoint"
	return &reworded
}

// describe returns the text of an error, with the object's fields in place of the Go identifiers in its remedy.
func describe(err error) string {
	var failure *endpoint.Error
	if !errors.As(err, &failure) {
		return err.Error()
	}
	reworded := *failure
	reworded.Remedy = failure.RemedyIn(map[endpoint.Term]string{
		endpoint.TermNodeGroup:       "spec.clusterID and spec.nodeGroupID",
		endpoint.TermSubnet:          "spec.subnetID",
		endpoint.TermMaxReplacements: "spec.maxReplacements",
	})
	return reworded.Error()
}

func setCondition(object *PrivateEndpoint, kind string, status metav1.ConditionStatus, reason, message string) {
	meta.SetStatusCondition(&object.Status.Conditions, metav1.Condition{
		Type: kind, Status: status, Reason: reason, Message: message, ObservedGeneration: object.Generation,
	})
}
