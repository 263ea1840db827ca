package endpoint

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Action is one step of [Client.Connect] or [Client.Disconnect]: a change in one of
// the clouds, or a wait for one. More values may be added.
type Action string

const (
	// ActionNone: nothing is left to do.
	ActionNone Action = "None"
	// ActionWaitForService: wait until the endpoint service is ACTIVE, or until the cluster is,
	// if TiDB Cloud refuses the endpoint while the cluster is being changed.
	ActionWaitForService Action = "WaitForService"
	// ActionCreateEndpoint: create the private endpoint in Azure, or repair one
	// whose creation failed.
	ActionCreateEndpoint Action = "CreateEndpoint"
	// ActionWaitForEndpoint: wait until Azure has created, changed or deleted the
	// private endpoint.
	ActionWaitForEndpoint Action = "WaitForEndpoint"
	// ActionAccept: register the endpoint with TiDB Cloud.
	ActionAccept Action = "Accept"
	// ActionWaitUntilActive: wait until TiDB Cloud has accepted the endpoint.
	ActionWaitUntilActive Action = "WaitUntilActive"
	// ActionUnregister: delete the endpoint from TiDB Cloud, which disconnects it.
	ActionUnregister Action = "Unregister"
	// ActionWaitForUnregistration: wait until TiDB Cloud has deleted the endpoint.
	ActionWaitForUnregistration Action = "WaitForUnregistration"
	// ActionDeleteEndpoint: delete the private endpoint from Azure.
	ActionDeleteEndpoint Action = "DeleteEndpoint"
	// ActionConfirm: look again before replacing something, refusing it or treating it
	// as gone, because a single look may be wrong.
	ActionConfirm Action = "Confirm"
	// ActionUpdateTags: apply the spec's tags to a connected private endpoint, which keeps working.
	// See [Spec].UpdateTags.
	ActionUpdateTags Action = "UpdateTags"
)

// actionInfo describes an action. Code that handles all actions reads it instead of listing them.
type actionInfo struct {
	action Action
	phrase string // for people
	cloud  Origin // the cloud that the action changes or polls; "" if it is neither or both

	// A change has send, which sends its request, and awaits, the wait for its outcome. A wait has
	// poll, which reads what it waits for.
	send, poll func(*run, context.Context) error
	awaits     Action
	// predict applies the expected outcome to a situation, for plans.
	predict func(*situation, Spec)

	permission   privatelink.Action // the Azure permission that a plan checks
	needsService bool               // the action can only succeed while the cluster exists and runs
	whileReady   bool               // the action does not imply that the connection is down
}

// actions has one row for each Action. It is set in init because its functions refer back to it.
var actions []actionInfo

func init() {
	actions = []actionInfo{
		{action: ActionNone, phrase: "nothing to do", whileReady: true},
		{
			action: ActionWaitForService, phrase: "wait until the endpoint service is Active", cloud: OriginTiDBCloud,
			poll: (*run).lookAfterService, predict: (*situation).serviceActivated, needsService: true,
		},
		{
			action: ActionCreateEndpoint, phrase: "create the private endpoint", cloud: OriginAzure,
			send: (*run).beginCreate, awaits: ActionWaitForEndpoint, predict: (*situation).creationStarted,
			permission: privatelink.ActionWrite, needsService: true,
		},
		{
			action: ActionWaitForEndpoint, phrase: "wait for Azure", cloud: OriginAzure,
			poll: (*run).lookAfterEndpoint, predict: (*situation).operationFinished,
		},
		{
			action: ActionAccept, phrase: "accept the endpoint", cloud: OriginTiDBCloud,
			send: (*run).accept, awaits: ActionWaitUntilActive, predict: (*situation).acceptanceStarted, needsService: true,
		},
		{
			action: ActionWaitUntilActive, phrase: "wait until the endpoint is Active", cloud: OriginTiDBCloud,
			poll: (*run).pollAcceptance, predict: (*situation).acceptanceFinished,
		},
		{
			action: ActionUnregister, phrase: "delete the endpoint from TiDB Cloud", cloud: OriginTiDBCloud,
			send: (*run).beginUnregister, awaits: ActionWaitForUnregistration, predict: (*situation).unregistrationStarted,
		},
		{
			action: ActionWaitForUnregistration, phrase: "wait until TiDB Cloud has deleted the endpoint", cloud: OriginTiDBCloud,
			poll: (*run).pollUnregistration, predict: (*situation).unregistrationFinished,
		},
		{
			action: ActionDeleteEndpoint, phrase: "delete the private endpoint", cloud: OriginAzure,
			send: (*run).beginDelete, awaits: ActionWaitForEndpoint, predict: (*situation).deletionStarted,
			permission: privatelink.ActionDelete,
		},
		{action: ActionConfirm, phrase: "check again", poll: (*run).confirm, whileReady: true},
		{
			action: ActionUpdateTags, phrase: "update the tags of the private endpoint", cloud: OriginAzure,
			send: (*run).beginUpdateTags, awaits: ActionWaitForEndpoint, predict: (*situation).tagUpdateStarted,
			permission: privatelink.ActionWrite, whileReady: true,
		},
	}
}

// info returns the action's row, or an empty row for an action of another version of the package.
func (a Action) info() *actionInfo {
	for i := range actions {
		if actions[i].action == a {
			return &actions[i]
		}
	}
	return &actionInfo{action: a, phrase: string(a)}
}

// PossibleActionValues returns the known values of Action.
func PossibleActionValues() []Action {
	values := make([]Action, len(actions))
	for i := range actions {
		values[i] = actions[i].action
	}
	return values
}

// Changes reports whether the action changes something in one of the clouds.
func (a Action) Changes() bool { return a.info().send != nil }

// String returns the action as a phrase for people. Do not depend on its wording.
func (a Action) String() string { return a.info().phrase }

// awaits returns the wait for the outcome of an action that changes something, and any other
// action as it is.
func (a Action) awaits() Action {
	if a.Changes() {
		return a.info().awaits
	}
	return a
}
