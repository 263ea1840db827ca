package privatelink

import (
	"context"
	"encoding/json"
	"maps"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/clientext"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

// ownerExtension is unexported, so that embedding it adds nothing to the API.
type ownerExtension = clientext.OwnerExtension

// beginSetOwner implements [clientext.BeginSetOwner].
func (c *Client) beginSetOwner(
	ctx context.Context, id PrivateEndpointID, from string, tags map[string]string, options *BeginUpdatePrivateEndpointTagsOptions,
) (*runtime.Poller[PrivateEndpoint], error) {
	return c.beginUpdateTags(ctx, id, tags, options, func(stored object) error {
		if !hasOwner(stored, from) {
			return changedSinceCheck(id, "owner")
		}
		return dropOwner(stored)
	})
}

// hasOwner reports whether the tags of the stored endpoint record an owner, or none for "".
func hasOwner(stored object, owner string) bool {
	var tags map[string]string
	_ = json.Unmarshal(stored["tags"], &tags) // an endpoint without tags has no such field
	return strings.EqualFold(ownertag.In(tags), owner)
}

// dropOwner removes the ownership tags from the stored endpoint.
func dropOwner(stored object) error {
	all, err := stored.child("tags")
	if err != nil {
		return err
	}
	maps.DeleteFunc(all, func(name string, _ json.RawMessage) bool { return ownertag.Reserved(name) })
	return stored.set("tags", all)
}
