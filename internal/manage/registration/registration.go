// Package registration accepts and rejects a private endpoint with only a TiDB Cloud API key. It has no
// Azure client, so it can neither change a private endpoint nor prove that a connection works.
package registration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Client works on the registration of one private endpoint at one node group.
type Client struct {
	TiDB *tidbcloud.Client
	// NodeGroup must have its ID, even if it is the default node group.
	NodeGroup  endpoint.NodeGroupID
	EndpointID string
	// ConfirmAfter and Progress are as in [endpoint.ClientOptions], but have no default.
	ConfirmAfter time.Duration
	Progress     func(endpoint.Event)
}

// Connection converts a connection of TiDB Cloud's API.
func Connection(c tidbcloud.PrivateEndpointConnection) endpoint.Connection {
	return endpoint.Connection{
		NodeGroup: endpoint.NodeGroupID{Cluster: c.ClusterID, ID: c.TidbNodeGroupID}, ID: c.PrivateEndpointConnectionID, EndpointID: c.EndpointID,
		Status: endpoint.Status(cmp.Or(c.EndpointState, "UNSPECIFIED")), Message: c.Message, PrivateIPAddress: c.PrivateIPAddress, Host: c.Host, Port: c.Port,
	}
}

// pausesToConfirm is the number of pauses between reads that add up to ConfirmAfter.
const pausesToConfirm = 6

// unconfirmed is an error that an outage or a stale read can cause.
type unconfirmed struct{ error }

// retried marks the error of a request as unconfirmed, unless the API key is the cause.
func retried(err error) error {
	if errors.Is(err, endpoint.ErrPermission) || errors.Is(err, endpoint.ErrAuthentication) {
		return err
	}
	return unconfirmed{err}
}

// poll reads the registration and calls step, until step is done or returns an error. An [unconfirmed] error
// ends the loop only when every attempt has failed for ConfirmAfter.
func (c Client) poll(ctx context.Context, op string, step func(endpoint.Connection) (done bool, _ error)) error {
	for failures := 0; ; {
		var done bool
		current, err := c.read(ctx)
		if err == nil {
			done, err = step(current)
		}
		var doubt unconfirmed
		switch {
		case errors.As(err, &doubt):
			if failures++; failures > pausesToConfirm {
				return doubt.error
			}
		case done, err != nil:
			return err
		default:
			failures = 0
		}
		if err := pipeline.Sleep(ctx, c.ConfirmAfter/pausesToConfirm); err != nil {
			return failure.Interrupted(op, c.EndpointID, err, doubt.error)
		}
	}
}

// lastToCount orders the statuses that yield to any other if TiDB Cloud lists an endpoint more than once.
var lastToCount = []endpoint.Status{endpoint.StatusPending, endpoint.StatusFailed, endpoint.StatusDeleting, endpoint.StatusDiscovered, endpoint.StatusNotRegistered}

// read returns the endpoint's registration, or the zero value if TiDB Cloud does not list the endpoint.
func (c Client) read(ctx context.Context) (current endpoint.Connection, _ error) {
	listed, err := inventory.Connections(ctx, c.TiDB, c.NodeGroup.Cluster, c.NodeGroup.ID)
	if err != nil {
		return current, retried(err)
	}
	for _, wire := range listed {
		next := Connection(wire)
		if strings.EqualFold(next.EndpointID, c.EndpointID) && slices.Index(lastToCount, next.Status) < slices.Index(lastToCount, current.Status) {
			current = next
		}
	}
	return current, nil
}

func (c Client) report(step endpoint.Step, state string) {
	c.Progress(endpoint.Event{Step: step, Resource: c.EndpointID, State: state})
}

// errorAbout returns an error about a registration's status.
func (c Client) errorAbout(op string, current endpoint.Connection, code endpoint.Code, remedy failure.Advice) *endpoint.Error {
	found := "TiDB Cloud shows the endpoint as " + current.Status.String()
	switch {
	case current.Status == endpoint.StatusNotRegistered:
		found = "TiDB Cloud does not list the endpoint"
	case current.Status == endpoint.StatusFailed && current.Message != "":
		found = fmt.Sprintf("%s: %s", found, current.Message)
	}
	return failure.Advise(&endpoint.Error{Op: op, Origin: endpoint.OriginTiDBCloud, Resource: c.EndpointID, Found: found, Err: code}, remedy)
}
