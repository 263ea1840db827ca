package endpoint

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Azure returns the underlying Azure client. Requests through it share this client's token and rate limit.
// For a client without Azure, each request fails with [CodeAzureSkipped] instead of being sent.
func (c *Client) Azure() *privatelink.Client { return c.azure }

// TiDB returns the underlying TiDB Cloud client. Requests through it share this client's rate limit.
func (c *Client) TiDB() *tidbcloud.Client { return c.tidb }

// ConfirmAfter returns [ClientOptions].ConfirmAfter, or its default. Code that builds on the client can wait
// this long for stale reads to end.
func (c *Client) ConfirmAfter() time.Duration { return c.engine.ConfirmAfter() }

// FindClusterOptions are the optional settings of [Client.FindCluster].
type FindClusterOptions struct {
	// placeholder for future options
}

// FindCluster returns the cluster with an ID or a display name. Names are case-insensitive. A cluster in the
// default project takes precedence, even if a cluster in another project has the same name. Only if the default
// project has no match does FindCluster search the other projects that the API key can read.
//
// If there is no such cluster, the error matches [ErrNotFound]. If several clusters have the name and none takes
// precedence, the error lists their IDs and matches [ErrInvalidArgument]. If an outage hides the other projects,
// the error matches [ErrTemporary] instead of ErrNotFound.
func (c *Client) FindCluster(ctx context.Context, idOrName string, _ *FindClusterOptions) (_ tidbcloud.Cluster, err error) {
	ctx, end := c.engine.StartSpan(ctx, "Client.FindCluster")
	defer end(&err)
	var skipped error
	organization := inventory.Organization{TiDB: c.TiDB(), Skipped: func(err error) { skipped = err }}
	cluster, err := organization.FindCluster(ctx, idOrName)
	if err == nil || skipped == nil {
		return cluster, err
	}
	return cluster, errs.WithNote(err, skipped.Error())
}
