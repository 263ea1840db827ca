package extension

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/tag"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Tags is Microsoft.Resources/tags, which exposes the tags of a subscription, a resource group or a
// resource as a separate resource (described). Writes are synchronous, as in the older api-versions
// (assumed for the others).
var Tags = &arm.Provider{Namespace: "Microsoft.Resources", Extends: true}

var _ = Tags.Add(&arm.Type{
	Path: "tags/default", ShownAs: "Microsoft.Resources/tags", OfTracked: true,
	All: map[string]arm.Handler{"GET": getTags, "PUT": putTags, "PATCH": putTags, "DELETE": deleteTags},
})

func getTags(c *arm.Call) kernel.Reply {
	scope, err := c.Scope()
	if err != nil {
		return c.Fail(err)
	}
	return c.Reply(200, tag.Of(scope.ID, *scope.Tags))
}

// putTags handles PUT, which replaces the tags, and PATCH, whose body specifies an operation.
func putTags(c *arm.Call) kernel.Reply {
	var body struct {
		Operation  string         `json:"operation"`
		Properties tag.Properties `json:"properties"`
	}
	if err := c.DecodeBody(&body); err != nil {
		return c.Fail(err)
	}
	scope, err := c.Scope()
	if err != nil {
		return c.Fail(err)
	}
	operation := body.Operation
	if c.Req.Method == "PUT" {
		operation = "Replace"
	}
	tags, ok := tag.Patch(*scope.Tags, operation, body.Properties.Tags)
	if !ok {
		return c.Fail(arm.ErrBadProperty("operation", body.Operation, c.Req.Path))
	}
	if err := c.SetTags(scope, tags); err != nil {
		return c.Fail(err)
	}
	return c.Reply(200, tag.Of(scope.ID, tags))
}

func deleteTags(c *arm.Call) kernel.Reply {
	scope, err := c.Scope()
	if err != nil {
		return c.Fail(err)
	}
	if err := c.SetTags(scope, nil); err != nil {
		return c.Fail(err)
	}
	return c.Empty(200, 0).Reply
}
