package extension

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Permissions is the part of Microsoft.Authorization that lists what the caller may do.
var Permissions = &arm.Provider{
	Namespace: "Microsoft.Authorization", Extends: true,
	Versions: []string{"2015-07-01", "2018-01-01-preview", "2018-07-01", "2022-04-01"},
}

// The list is described for resource groups and resources, and assumed for subscriptions and
// for resources that do not exist.
var _ = Permissions.Add(&arm.Type{Path: "permissions", All: arm.GetOnly(func(c *arm.Call) kernel.Reply {
	if _, err := c.Scope(); err != nil {
		return c.Fail(err)
	}
	granted, _ := c.State.Entra.PermissionOf(c.Principal.Roles[c.Sub.Key]) // the request was authorized, so the role exists
	return c.ReplyList([]any{granted})
})})
