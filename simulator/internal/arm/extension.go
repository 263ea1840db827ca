package arm

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// An extension resource belongs to a scope: a subscription, a resource group or a resource. Its
// path is {scope}/providers/{type}/{name}. For such a path, Call.ID, Call.Key and Call.Type
// describe the scope.

// cutExtension removes the extension resource from a path, if it has one, and returns the rest.
func (c *Call) cutExtension(path string) string {
	whole := strings.TrimSuffix(path, "/")
	last := max(strings.LastIndexByte(whole, '/'), 0)
	for _, t := range c.State.extensions {
		if scope, ok := cutType(whole, t.Full); ok {
			c.extension, c.scope = t, scope
			return scope
		}
		if scope, ok := cutType(whole[:last], t.Full); ok {
			c.extension, c.scope, c.Extending = t, scope, whole[last+1:]
			return scope
		}
	}
	return path
}

func cutType(path, typ string) (scope string, ok bool) {
	const word = "/providers/"
	n := len(path) - len(typ) - len(word)
	if n <= 0 || !strings.EqualFold(path[n:n+len(word)], word) || !strings.EqualFold(path[n+len(word):], typ) {
		return "", false
	}
	return path[:n], true
}

// Within returns the handler and the provider for a request that another request makes, as a
// deployment does. The provider is nil for ARM's own types, and the handler is nil if there is
// none.
func (c *Call) Within() (Handler, *Provider) {
	_, handle := c.routeWithin()
	return handle, c.by
}

// AuthorizeWithin returns an error if such a request would be denied when sent directly. It returns
// nil if the request has no handler.
func (c *Call) AuthorizeWithin() *Error {
	typ, handle := c.routeWithin()
	if handle == nil {
		return nil
	}
	return c.authorize(typ)
}

// routeWithin is findHandler for a call whose path has not been parsed.
func (c *Call) routeWithin() (string, Handler) {
	path := c.cutExtension(singleSlashes(c.Req.Path))
	if !c.ID.Read(path) {
		return "", nil
	}
	c.Key = kernel.Lower(strings.TrimSuffix(path, "/"))
	return c.findHandler()
}

// findHandler returns the resource type that the call needs a permission for, and its handler or nil.
func (c *Call) findHandler() (string, Handler) {
	typ, handle := c.FindRoute()
	if c.extension != nil {
		return c.extensionRoute(handle != nil)
	}
	return typ, handle
}

// extensionRoute finds the handler for an extension resource or its collection. known reports
// whether the scope is simulated. It is ignored if the scope is a subscription.
func (c *Call) extensionRoute(known bool) (string, Handler) {
	id, t := &c.ID, c.extension
	c.by = t.Provider
	switch {
	case c.isAboutSubscription():
	case !known, id.Group == "", len(id.Types) != len(id.Names), c.Type != nil && !c.Type.supports(t):
		return "", nil
	}
	table := t.One
	if c.Extending == "" {
		table = t.All
	}
	return cmp.Or(t.ShownAs, t.Full), table[c.Req.Method]
}

// supports reports whether resources of the type can have an extension resource.
func (t *Type) supports(extension *Type) bool {
	return !t.Partial && (t.IsTracked() || !extension.OfTracked)
}

// isAboutSubscription reports whether the path is a subscription ID.
func (c *Call) isAboutSubscription() bool { return c.ID.Group == "" && len(c.ID.Types) == 0 }

// Scope is the subscription, resource group or resource that an extension resource belongs to.
type Scope struct {
	ID, Spelled string // Spelled is the ID as in the request
	Tags        *map[string]string
	of          Resource // nil for a subscription or a resource group
}

// Scope returns the scope of the call's extension resource, or an error if the scope does not
// exist.
func (c *Call) Scope() (Scope, *Error) {
	switch {
	case c.isAboutSubscription():
		return Scope{"/subscriptions/" + c.Sub.ID, c.scope, &c.Sub.tags, nil}, nil
	case len(c.ID.Types) == 0:
		return Scope{c.Group.ID, c.scope, &c.Group.tags, nil}, nil
	}
	r := c.Find()
	if r == nil {
		return Scope{}, c.Missing()
	}
	return Scope{r.Base().ID, c.scope, &r.Base().Tags, r}, nil
}

// SetTags replaces the tags of a scope.
func (c *Call) SetTags(scope Scope, tags map[string]string) *Error {
	if err := badTags(tags, c.Type); err != nil {
		return err
	}
	if r := scope.of; r != nil {
		if err := c.checkWrite(r, r.Base().Name, "", "UpdateTagsOperation"); err != nil {
			return err
		}
		r.Base().Etag, r.Base().changed = c.State.IDs.Etag(), c.Now
	}
	*scope.Tags = tags
	return nil
}

// CheckLocks returns an error if a lock blocks the call. Locks do not protect other locks
// (recorded).
func (c *Call) CheckLocks() *Error {
	if c.extension != nil && c.extension.Unlocked {
		return nil
	}
	if scopes := c.State.Locks.Refusing(c.Req.Method, c.Key); scopes != nil {
		return ErrLocked(strings.TrimSuffix(c.Req.Path, "/"), c.Req.Method, scopes)
	}
	return nil
}

// ErrLocked returns the error for a request that locks on these scopes block. The
// comma-separated format for several scopes is assumed.
func ErrLocked(scope, method string, locked []string) *Error {
	verb := "write"
	if method == "DELETE" {
		verb = "delete"
	}
	return GatewayError(409, "ScopeLocked", "The scope '"+scope+"' cannot perform "+verb+" operation because following scope(s) are locked: '"+strings.Join(locked, "','")+"'. Please remove the lock and try again.")
}
