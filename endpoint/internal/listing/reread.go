package listing

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// reread reads each entry once more in the cloud that [remote.Endpoint.CloudToReread] returns. The entries of a node
// group share one list.
func reread(ctx context.Context, c *remote.Client, entries []*Entry, start time.Time) {
	var missing []*Entry
	var groups []model.NodeGroupID
	unlisted := map[model.NodeGroupID][]*Entry{}
	for _, e := range entries {
		switch group := e.Endpoint.Service.Group; e.Endpoint.CloudToReread() {
		case failure.OriginAzure:
			missing = append(missing, e)
		case failure.OriginTiDBCloud:
			if unlisted[group] == nil {
				groups = append(groups, group)
			}
			unlisted[group] = append(unlisted[group], e)
		}
	}
	readFromAzure(ctx, c, missing, start)
	inventory.InTurn(ctx, len(groups), func(ctx context.Context, i int) error {
		listed, err := c.ListByEndpoint(ctx, groups[i], "")
		for _, e := range unlisted[groups[i]] {
			e.Endpoint.SetConnection(listed[inventory.Key(e.Endpoint.ID)]...)
			e.Endpoint.Identify(true)
			e.Endpoint.DoubtIfDeleted(start)
			e.fail(err)
		}
		return err
	})
}
