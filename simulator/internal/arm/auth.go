package arm

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// authenticate checks the bearer token and sets the call's principal.
func (c *Call) authenticate() *Error {
	if c.Principal = c.State.Entra.Principals[c.Req.As]; c.Principal != nil {
		return nil
	}
	if c.Req.Authorization == "" {
		return errNoToken(c.State.Entra.TenantID)
	}
	scheme, value, _ := strings.Cut(c.Req.Authorization, " ")
	t := c.State.Entra.Tokens[entra.TokenSignature(value)]
	if !strings.EqualFold(scheme, "Bearer") || t == nil || t.Value != value {
		return errBadToken(c.State.Entra.TenantID)
	}
	if !t.Expires.After(c.Now) {
		return errExpiredToken(c.State.Entra.TenantID)
	}
	if !isFor(t, c.Req.BaseURL) {
		return errWrongAudience(c.State.Entra.TenantID, t.Audience, c.Req.BaseURL)
	}
	c.Principal = t.Principal
	return nil
}

// armAudiences are the audiences of Azure Resource Manager in the public cloud, in the
// order in which the error lists them (assumed; reported by users).
var armAudiences = []string{
	"https://management.core.windows.net/", "https://management.core.windows.net",
	"https://management.azure.com/", "https://management.azure.com",
}

// isFor reports whether the token's audience is Azure Resource Manager: one of its
// names or the base URL of the request, which the metadata names. A server can have
// several addresses, so the one that issued the token counts too.
func isFor(t *entra.Token, baseURL string) bool {
	if slices.Contains(armAudiences, t.Audience) {
		return true
	}
	address := strings.TrimSuffix(t.Audience, "/")
	return address != "" && (address == baseURL || address == t.Home)
}

// authorize returns an error unless the principal's role in the subscription allows the
// call on the type. A customer has no role in TiDB Cloud's own subscription. Any role is
// enough to read about the subscription itself, and to poll an operation, whose URL is signed
// (assumed).
func (c *Call) authorize(typ string) *Error {
	if typ == "Microsoft.Resources/resources" { // documented
		typ = "Microsoft.Resources/subscriptions/resources"
		if c.ID.Group != "" {
			typ = "Microsoft.Resources/subscriptions/resourceGroups/resources"
		}
	}
	verb := ActionOf(c.Req.Method)
	anyRole := verb == "read" && (typ == aboutSubscription || IsOperationRoute(typ))
	if anyRole && c.State.HasRole(c.Principal, c.Sub) || c.Allows(c.Key, typ, verb) {
		return nil
	}
	return errForbidden(c.Principal, typ+"/"+verb, strings.TrimSuffix(c.Req.Path, "/"))
}

// Allows reports whether a role of the principal, in the subscription or in a scope that an ID names,
// has the action that consists of a type and a verb.
func (c *Call) Allows(id, typ, verb string) bool {
	granted, _ := c.State.Entra.PermissionOf(c.Principal.Roles[c.Sub.Key])
	return granted.Allows(typ, verb) || c.State.Roles.Grants(kernel.Lower(id), c.Principal.ObjectID, func(role entra.AzureRole) bool {
		assigned, _ := c.State.Entra.PermissionOf(role)
		return assigned.Allows(typ, verb)
	})
}

// CheckJoin returns an error unless the caller may join a resource that the body refers to. The role
// in that resource's subscription counts. Azure checks this in every write, even if the reference does
// not change. The error is reported for security groups, route tables and private DNS zones. It is
// assumed for NAT gateways and the networks of DNS links, whose join actions are in Microsoft's roles.
func (c *Call) CheckJoin(r Resource) *Error {
	b := r.Base()
	linked := &Call{State: c.State, Principal: c.Principal, Sub: b.Group.Subscription}
	if !c.RejectsMistakes() || linked.Allows(b.Key, b.Type.Full+"/join", "action") {
		return nil
	}
	return c.ErrCannotJoin(b.Type.Full+"/join/action", strings.TrimSuffix(c.Req.Path, "/"), b.ID)
}

// ErrCannotJoin is the error for a write that refers to a resource that the caller may not join
// (reported).
func (c *Call) ErrCannotJoin(action, by, linked string) *Error {
	return GatewayError(403, "LinkedAuthorizationFailed", "The client '"+c.Principal.ClientID+"' with object id '"+c.Principal.ObjectID+"' has permission to perform action '"+c.Type.Full+"/write' on scope '"+by+
		"'; however, it does not have permission to perform action '"+action+"' on the linked scope(s) '"+linked+"' or the linked scope(s) are invalid.")
}

// HasRole reports whether the principal has a role in the subscription or in a part of it.
func (s *State) HasRole(p *entra.Application, sub *Subscription) bool {
	return p.Roles[sub.Key] != "" || s.Roles.Has("/subscriptions/"+sub.Key, p.ObjectID)
}

// ActionOf returns the last word of the permission that a method needs.
func ActionOf(method string) string {
	switch method {
	case "GET", "HEAD":
		return "read"
	case "DELETE":
		return "delete"
	case "POST":
		return "action"
	default:
		return "write"
	}
}
