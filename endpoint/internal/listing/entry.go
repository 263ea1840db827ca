package listing

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Entry is the result of reading one endpoint.
type Entry struct {
	Endpoint *remote.Endpoint
	// RequestMessage is the message with which the private endpoint was created.
	RequestMessage string
	// Err is the reason why a cloud could not be read.
	Err error
}

// readAzure adds Azure's view to entries. start is the time of the first read of TiDB Cloud.
func readAzure(ctx context.Context, c *remote.Client, entries []*Entry, start time.Time) {
	if c.Options.WithoutAzure {
		for _, e := range entries {
			e.Endpoint.SkipAzure()
			e.Endpoint.Identify(true)
			e.Endpoint.DoubtIfDeleted(start)
		}
		return
	}
	readFromAzure(ctx, c, entries, start)
	reread(ctx, c, entries, start)
}

func readFromAzure(ctx context.Context, c *remote.Client, entries []*Entry, start time.Time) {
	ids := make([]privatelink.PrivateEndpointID, len(entries))
	for i, e := range entries {
		ids[i] = e.Endpoint.ID
	}
	for i, read := range inventory.Read(ctx, c.Azure, ids, inventory.WithAddresses) {
		entries[i].setAzure(read, start)
	}
}

// setAzure stores a read of Azure. start is the time at which TiDB Cloud was read.
func (e *Entry) setAzure(read inventory.Result, start time.Time) {
	if read.Err != nil && !errors.Is(read.Err, failure.ErrNotFound) {
		e.fail(errs.OrWithoutAzure(read.Err))
		return
	}
	e.RequestMessage = model.ConnectionTo(read.PrivateEndpoint, e.Endpoint.Service.Snapshot()).RequestMessage
	e.Endpoint.SetAzure(read.PrivateEndpoint)
	e.Endpoint.Identify(true)
	e.Endpoint.DoubtIfDeleted(start)
}

// fail records why the endpoint cannot be checked. err may be nil.
func (e *Entry) fail(err error) {
	e.Err = errs.Comparable(err)
	e.Endpoint.SetReadError(err)
	if err != nil {
		e.Endpoint.Identify(true) // by its registration, so that Delete keeps a successor
	}
}

// State returns the endpoint's state, and the reason for any state other than Active.
func (e *Entry) State() (state model.State, reason string) {
	service, read := e.Endpoint.Service.Snapshot(), e.Endpoint.Snapshot()
	if state = model.StateOf(service, read); state != model.StateActive {
		reason = model.Summarize(model.Spec{}, service, read).Reason
	}
	return state, reason
}
