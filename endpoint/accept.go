package endpoint

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// AcceptOptions are the optional settings of [Endpoint.Accept].
type AcceptOptions struct {
	// placeholder for future options
}

// Accept takes the second half of step 3: it registers the endpoint with TiDB
// Cloud, which then approves the endpoint's connection. It does not wait for the
// approval: the status is usually PENDING afterwards, see
// [Endpoint.WaitUntilActive].
//
// Accept leaves an endpoint that is PENDING or ACTIVE as it is, so it may be called
// again. A DISCOVERED endpoint is registered under the same ID (assumed). A FAILED
// one gives an error that matches [ErrUnusable], because the API cannot edit it. One
// that is DELETING or in a status that this package does not know gives an error as
// well, after looks for [ClientOptions].ConfirmAfter.
func (e *Endpoint) Accept(ctx context.Context, _ *AcceptOptions) (err error) {
	ctx, end := e.service.client.startSpan(ctx, "Endpoint.Accept")
	defer end(&err)
	run, err := e.toward(ctx, accepting())
	if err != nil {
		return err
	}
	run.tell(StepAccept, e.id.String(), e.Snapshot().Connection.Status.String(), "")
	return nil
}

// register registers the endpoint with TiDB Cloud.
func (e *Endpoint) register(ctx context.Context) error {
	client, group, sent := e.service.client, e.service.group, time.Now()
	wire, err := client.tidb.CreatePrivateEndpointConnection(ctx, group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
		EndpointID:       e.id.String(),
		PrivateIPAddress: e.Snapshot().PrivateIPAddress,
	}, nil)
	if !rejected(err) {
		e.mu.Lock()
		e.known.registered = true // it may have been carried out, so Unregister must not trust one list
		if err != nil && !e.known.discovered && !e.known.onlyRegistration() {
			e.known.registration = "" // that registration is gone, and the new one's ID is not known
		}
		e.mu.Unlock()
	}
	if err == nil {
		e.setConnection(newConnection(wire))
		if time.Since(sent) <= delayedFor { // a delayed request may have registered a successor
			e.identify(false)
		}
		client.reinstate(e.Snapshot().NetworkInterfaceID, sent)
		return nil
	}
	// The reply may be lost, or another program may have registered the endpoint:
	// the connection that TiDB Cloud lists decides. If the list cannot be read
	// either, the first error says more.
	refused := wrap(opAccept, e.id.String(), err)
	if e.refreshConnection(ctx) != nil {
		return refused
	}
	if status := e.Snapshot().Connection.Status; status != StatusActive && status != StatusPending {
		return refused
	}
	return nil
}

// WaitUntilActiveOptions are the optional settings of [Endpoint.WaitUntilActive] and
// [EndpointService.WaitUntilActive].
type WaitUntilActiveOptions struct {
	// placeholder for future options
}

// WaitUntilActive waits until TiDB Cloud shows the endpoint as ACTIVE and Azure
// its connection as Approved, about 5 minutes after [Endpoint.Accept]
// (documented). It returns an error that matches [ErrUnusable] and holds TiDB
// Cloud's message if the acceptance FAILED, and an error if nobody has accepted the
// endpoint or it is being deleted, in each case after looks for
// [ClientOptions].ConfirmAfter. An unknown status does not end it. When it is
// PENDING for longer than 10 minutes, an event says what to do about it, and so
// does the error when ctx ends.
func (e *Endpoint) WaitUntilActive(ctx context.Context, _ *WaitUntilActiveOptions) (err error) {
	ctx, end := e.service.client.startSpan(ctx, "Endpoint.WaitUntilActive")
	defer end(&err)
	_, err = e.toward(ctx, awaiting())
	return err
}
