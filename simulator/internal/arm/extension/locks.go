package extension

import (
	_ "embed"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/lock"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/shape"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

//go:embed described.txt
var described string

// Locks is the part of Microsoft.Authorization that has management locks.
var Locks = &arm.Provider{
	Namespace: "Microsoft.Authorization", Extends: true, Deploys: true,
	Versions: []string{"2015-01-01", "2015-05-01-preview", "2015-06-01", "2016-09-01", "2017-04-01", "2020-05-01"},
	Bodies:   shape.Parse(described),
}

var _ = Locks.Add(&arm.Type{
	Path: "locks", Unlocked: true,
	One: map[string]arm.Handler{"PUT": putLock, "GET": getLock, "DELETE": deleteLock},
	All: arm.GetOnly(listLocks),
})

// lockWire is the JSON of a lock, with its fields in Azure's order (recorded).
type lockWire struct {
	Properties lock.Settings `json:"properties"`
	ID         string        `json:"id"`
	Type       string        `json:"type"`
	Name       string        `json:"name"`
}

func showLock(l *lock.Lock) lockWire {
	return lockWire{l.Settings, l.ID, "Microsoft.Authorization/locks", l.Name}
}

// putLock returns 201 for a new lock and 200 for an existing lock (recorded).
func putLock(c *arm.Call) kernel.Reply {
	var body struct {
		Properties lock.Settings `json:"properties"`
	}
	if err := c.DecodeBody(&body); err != nil {
		return c.Fail(err)
	}
	scope, err := c.Scope()
	if err != nil {
		return c.Fail(err)
	}
	l, fault := lock.New(scope.Spelled, c.Extending, body.Properties)
	if fault != "" {
		return c.Fail(arm.ErrBadContent(fault))
	}
	if c.State.Locks.Put(l) {
		return c.Reply(201, showLock(l))
	}
	return c.Reply(200, showLock(l))
}

func getLock(c *arm.Call) kernel.Reply {
	if _, err := c.Scope(); err != nil {
		return c.Fail(err)
	}
	if l := c.State.Locks.Find(c.Key, c.Extending); l != nil {
		return c.Reply(200, showLock(l))
	}
	return c.Fail(arm.GatewayError(404, "LockNotFound", "The lock '"+c.Extending+"' could not be found.")) // the text is assumed
}

// deleteLock returns 200 (recorded), or 204 if the lock does not exist (described).
func deleteLock(c *arm.Call) kernel.Reply {
	if _, err := c.Scope(); err != nil {
		return c.Fail(err)
	}
	if c.State.Locks.Remove(c.Key, c.Extending) {
		return c.Empty(200, 0).Reply
	}
	return c.Empty(204, 0).Reply
}

// listLocks lists the locks on the scope, its parents and its children. The filter atScope() omits
// the children's locks (documented by a client).
func listLocks(c *arm.Call) kernel.Reply {
	if _, err := c.Scope(); err != nil {
		return c.Fail(err)
	}
	found := c.State.Locks.Above(c.Key)
	switch text := kernel.QueryValue(c.Req.Query, "$filter"); strings.ToLower(strings.TrimSpace(text)) {
	case "":
		found = append(found, c.State.Locks.Below(c.Key)...)
	case "atscope()":
	default:
		return c.Fail(arm.GatewayError(501, "NotSimulated", "The filter '"+text+"' is not simulated. The only supported filter is atScope()."))
	}
	var list []any
	for _, l := range found {
		list = append(list, showLock(l))
	}
	return c.ReplyList(list)
}
