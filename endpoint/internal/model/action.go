package model

import (
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Action mirrors endpoint.Action.
type Action string

const (
	ActionNone                  Action = "None"
	ActionWaitForService        Action = "WaitForService"
	ActionCreateEndpoint        Action = "CreateEndpoint"
	ActionWaitForEndpoint       Action = "WaitForEndpoint"
	ActionAccept                Action = "Accept"
	ActionWaitUntilActive       Action = "WaitUntilActive"
	ActionUnregister            Action = "Unregister"
	ActionWaitForUnregistration Action = "WaitForUnregistration"
	ActionDeleteEndpoint        Action = "DeleteEndpoint"
	ActionConfirm               Action = "Confirm"
	ActionUpdateTags            Action = "UpdateTags"
)

// ActionInfo describes an action. Code that handles all actions reads it instead of listing them.
type ActionInfo struct {
	Action Action
	phrase string         // for people
	Cloud  failure.Origin // the cloud that the action changes or polls; "" if it is neither or both

	awaits       Action             // the wait for the outcome of a change; "" if the action changes nothing
	Permission   privatelink.Action // the Azure permission that a plan checks
	needsService bool               // the action can only succeed while the cluster exists and runs
	WhileReady   bool               // the action does not imply that the connection is down
}

// Actions has one row for each Action.
var Actions = []ActionInfo{
	{Action: ActionNone, phrase: "nothing to do", WhileReady: true},
	{
		Action: ActionWaitForService, phrase: "wait until the endpoint service is Active", Cloud: failure.OriginTiDBCloud,
		needsService: true,
	},
	{
		Action: ActionCreateEndpoint, phrase: "create the private endpoint", Cloud: failure.OriginAzure,
		awaits:     ActionWaitForEndpoint,
		Permission: privatelink.ActionWrite, needsService: true,
	},
	{
		Action: ActionWaitForEndpoint, phrase: "wait for Azure", Cloud: failure.OriginAzure,
	},
	{
		Action: ActionAccept, phrase: "accept the endpoint", Cloud: failure.OriginTiDBCloud,
		awaits: ActionWaitUntilActive, needsService: true,
	},
	{
		Action: ActionWaitUntilActive, phrase: "wait until the endpoint is Active", Cloud: failure.OriginTiDBCloud,
	},
	{
		Action: ActionUnregister, phrase: "delete the endpoint from TiDB Cloud", Cloud: failure.OriginTiDBCloud,
		awaits: ActionWaitForUnregistration,
	},
	{
		Action: ActionWaitForUnregistration, phrase: "wait until TiDB Cloud has deleted the endpoint", Cloud: failure.OriginTiDBCloud,
	},
	{
		Action: ActionDeleteEndpoint, phrase: "delete the private endpoint", Cloud: failure.OriginAzure,
		awaits:     ActionWaitForEndpoint,
		Permission: privatelink.ActionDelete,
	},
	{Action: ActionConfirm, phrase: "check again", WhileReady: true},
	{
		Action: ActionUpdateTags, phrase: "update the tags of the private endpoint", Cloud: failure.OriginAzure,
		awaits:     ActionWaitForEndpoint,
		Permission: privatelink.ActionWrite, WhileReady: true,
	},
}

// Info returns the action's row, or an empty row for an action of another version of the package.
func (a Action) Info() *ActionInfo {
	for i := range Actions {
		if Actions[i].Action == a {
			return &Actions[i]
		}
	}
	return &ActionInfo{Action: a, phrase: string(a)}
}

// PossibleActionValues implements endpoint.PossibleActionValues.
func PossibleActionValues() []Action {
	values := make([]Action, len(Actions))
	for i := range Actions {
		values[i] = Actions[i].Action
	}
	return values
}

// Changes implements endpoint.Action.Changes.
func (a Action) Changes() bool { return a.Info().awaits != "" }

// Deletes reports whether the action deletes the private endpoint or its registration.
func (a Action) Deletes() bool { return a == ActionDeleteEndpoint || a == ActionUnregister }

// String implements endpoint.Action.String.
func (a Action) String() string { return a.Info().phrase }

// Awaits returns the wait for the outcome of an action that changes something, and any other
// action as it is.
func (a Action) Awaits() Action {
	if a.Changes() {
		return a.Info().awaits
	}
	return a
}
