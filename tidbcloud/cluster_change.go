package tidbcloud

import (
	"context"
	"errors"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// clusterChange is an operation that takes a cluster from one state to another.
type clusterChange struct{ from, during, after ClusterState }

// changeOf returns the operation that a poller of this kind waits for.
func changeOf(kind string) clusterChange {
	switch kind {
	case kindClusterPaused:
		return clusterChange{ClusterStateActive, ClusterStatePausing, ClusterStatePaused}
	case kindClusterResumed:
		return clusterChange{ClusterStatePaused, ClusterStateResuming, ClusterStateActive}
	}
	return clusterChange{ClusterStateActive, ClusterStateModifying, ClusterStateActive}
}

// shows reports whether state proves that the change has started.
func (change clusterChange) shows(state ClusterState) bool {
	return state == change.during || state == change.after && state != change.from
}

// changeHandler returns a handler that waits for the end of the change.
func changeHandler(c *Client, name, kind string) *pollHandler[Cluster] {
	change := changeOf(kind)
	return &pollHandler[Cluster]{op: name, watched: watched{Kind: kind}, look: func(ctx context.Context, op string, t watched) (*http.Response, outcome[Cluster], error) {
		cluster, resp, err := c.getCluster(ctx, op, t.ClusterID)
		if errors.Is(err, ErrNotFound) {
			return rawResponse(err), outcome[Cluster]{done: true, err: notFoundWhilePolling(op, "cluster", clusterPath(t.ClusterID), err)}, nil
		}
		if err != nil {
			return nil, outcome[Cluster]{}, err
		}
		if cluster.UpdateTime.Before(t.Since) {
			return resp, outcome[Cluster]{}, nil
		}
		return resp, change.judge(op, cluster), nil
	}}
}

func (change clusterChange) judge(op string, cluster Cluster) outcome[Cluster] {
	switch cluster.State {
	case change.after:
		return outcome[Cluster]{done: true, result: cluster}
	case ClusterStateDeleting, ClusterStateDeleted:
		return outcome[Cluster]{done: true, err: change.lost(op, cluster.ClusterID, "changed to "+string(cluster.State))}
	}
	return outcome[Cluster]{}
}

func (change clusterChange) lost(op, clusterID, found string) *Error {
	return &Error{Op: op, Origin: failure.OriginTiDBCloud, Resource: clusterPath(clusterID), Found: "the cluster did not become " + string(change.after) + " because it " + found,
		Remedy: "check who deleted the cluster", Err: errors.Join(ErrFailed)}
}

// changeCluster starts a change and returns its poller. A failed request may still have started the
// change: the response may have been lost, or a retry may have been rejected because the change is
// in progress. In that case, the cluster's state decides.
func (c *Client) changeCluster(ctx context.Context, clusterID, kind string, op call, send func(context.Context, call) (Cluster, *http.Response, error)) (*runtime.Poller[Cluster], error) {
	handler, change := changeHandler(c, op.name, kind), changeOf(kind)
	handler.watched.ClusterID = clusterID
	if err := handler.watched.check(op.name); err != nil {
		return nil, err
	}
	var unsure bool
	op.unsure = &unsure
	cluster, resp, err := send(ctx, op)
	if err != nil && (unsure || lost(err)) {
		if now, look, lookErr := c.getCluster(ctx, op.name, clusterID); lookErr == nil && change.shows(now.State) {
			cluster, resp, err = now, look, nil
		}
	}
	if err != nil {
		return nil, err
	}
	handler.watched.Since = cluster.UpdateTime
	if change.from != change.after {
		// The response to an update may show the earlier state. The next read is assumed to be current,
		// as in TiDB Cloud's Terraform provider.
		handler.last = change.judge(op.name, cluster)
	}
	return newPoller(c, resp, handler)
}

// fetchChanged sends a request whose response has the cluster in its "cluster" field.
func (c *Client) fetchChanged(ctx context.Context, op call) (Cluster, *http.Response, error) {
	reply, resp, err := fetch[struct {
		Cluster Cluster `json:"cluster"`
	}](ctx, c, op)
	return reply.Cluster, resp, err
}
