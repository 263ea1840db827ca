package deployments

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/resourceid"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// groupAction is the resource type of resource groups in role permissions.
const groupAction = "Microsoft.Resources/subscriptions/resourceGroups"

// authorize returns an error unless the caller can write all resources of the template. Azure
// checks this before it deploys anything (reported by users).
func (t *template) authorize() *arm.Error {
	sc := t.scope
	if !sc.state.Has(kernel.DeploymentsAuthorized) {
		return nil
	}
	var refused []string
	for _, r := range t.resources {
		id, action := r.id(), r.Type
		if r.isGroup() {
			action = groupAction
		}
		if !sc.may(id, action, "write") {
			refused = append(refused, "Authorization failed for template resource '"+r.Name+"' of type '"+r.Type+"'. The client '"+sc.principal.ClientID+"' with object id '"+sc.principal.ObjectID+
				"' does not have permission to perform action '"+action+"/write' at scope '"+id+"'.")
		}
	}
	if refused == nil {
		return nil
	}
	return arm.GatewayError(400, "InvalidTemplateDeployment", "The template deployment failed with error: '"+strings.Join(refused, ":")+"'.")
}

// authorizeRead returns an error unless the caller may send a GET for a resource.
func (sc *scope) authorizeRead(id string, parsed *resourceid.ID) error {
	sub := sc.subscriptionOf(id)
	if sc.has(kernel.ReportedMistakesRejected) {
		c := &arm.Call{State: sc.state, Principal: sc.principal, Sub: sub, Req: &kernel.Request{Method: "GET", Path: id}}
		if failure := c.AuthorizeWithin(); failure != nil {
			return &readError{denied: true, detail: arm.ErrorDetail{Code: failure.Code, Message: failure.Message}}
		}
		return nil
	}
	// Older state files checked only other subscriptions, and took the action from the ID.
	typ := typeOf(parsed)
	if parsed.Namespace == "" {
		typ = groupAction
	}
	if sub != sc.home.sub && !sc.may(id, typ, "read") {
		return sc.errMayNot(id, typ+"/read")
	}
	return nil
}

// typeOf joins the namespace and the types of an ID.
func typeOf(id *resourceid.ID) string { return id.Namespace + "/" + strings.Join(id.Types, "/") }

// may reports whether the caller has permission for an action on a resource in any
// subscription.
func (sc *scope) may(id, typ, verb string) bool {
	c := &arm.Call{State: sc.state, Principal: sc.principal, Sub: sc.subscriptionOf(id)}
	return c.Allows(id, typ, verb)
}

// errMayNot returns the error for an expression that reads a resource without permission.
func (sc *scope) errMayNot(id, action string) error {
	return &readError{denied: true, detail: arm.ErrorDetail{Code: "AuthorizationFailed", Message: "The client '" + sc.principal.ClientID + "' with object id '" + sc.principal.ObjectID +
		"' does not have authorization to perform action '" + action + "' over scope '" + id + "'."}}
}
