package endpoint

import (
	"cmp"
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// mayUnregister returns an error if the API key may not delete the registration of the
// endpoint, so that Azure's side is not deleted alone. Whoever may register an endpoint may
// delete the registration (assumed), and TiDB Cloud checks the former without doing it.
func (r *run) mayUnregister(ctx context.Context) error {
	now := r.endpoint.Snapshot()
	if now.Connection.Status.Acceptable() || r.serviceGone {
		return nil
	}
	err := r.source.mayRegister(ctx, r.service, registration{
		EndpointID: r.endpoint.id.String(), PrivateIPAddress: cmp.Or(now.PrivateIPAddress, now.Connection.PrivateIPAddress, anyAddress(nil)),
	})
	if errors.Is(err, ErrPermission) {
		return err
	}
	return nil // it refuses what is registered already
}

// leaving returns the error of a deletion that was refused, with what is left of the endpoint.
func (r *run) leaving(action Action, err error) error {
	var refused *Error
	if !errors.As(wrap(opDisconnect, r.endpoint.id.String(), err), &refused) {
		return err
	}
	now := r.situation()
	switch {
	case action == ActionUnregister && now.endpoint.ProvisioningState == "":
		return halfway(*refused, now.endpoint)
	case action == ActionUnregister, passing(action, err) && !busy(err):
		return refused // what is left depends on requests whose outcome is not known
	}
	return now.spared(*refused)
}

// spared adds to an error what is left of an endpoint that Azure has not deleted.
func (s situation) spared(told Error) error {
	switch status := s.endpoint.Connection.Status; {
	case status == StatusActive && s.endpoint.ConnectionStatus == privatelink.ConnectionStatusApproved:
		told.Found += "; nothing was deleted, and the connection still works"
	case !status.Acceptable():
		told.Found += "; nothing was deleted"
	case s.Begun.unregister:
		told.Found, told.Err = told.Found+"; its registration with TiDB Cloud is deleted already", failure.Mark(errHalved, told.Err)
	}
	return &told
}

// errHalved marks errors that tell which half of an endpoint is left.
var errHalved = errors.New("half of the endpoint is left")

// azureAlone says, in an error, that one half of an endpoint is left; the ID of its registration follows.
const azureAlone = "; the private endpoint is deleted in Azure, but TiDB Cloud still has its registration "

// halfway adds to an error that Azure's side alone is gone.
func halfway(told Error, now EndpointSnapshot) error {
	connection := now.Connection
	told.Found, told.Err = told.Found+azureAlone+connection.ID, failure.Mark(errHalved, told.Err)
	if connection.Host != "" {
		told.Found += ", so that " + connection.Host + " leads to " + connection.PrivateIPAddress + ", an address that Azure may give to another machine"
	}
	return advise(&told, firstOf(told)+"; then delete the endpoint again[ with {Client.Disconnect}], or in the TiDB Cloud console")
}

// firstOf returns what to do before the rest of an endpoint is deleted. To call again is no step of
// its own.
func firstOf(told Error) Advice {
	if told.RemedyIn(nil) == "" {
		return "wait a minute"
	}
	return failure.AdviceOf(told.Remedy, told.Advice)
}

// broken returns the error that ends a run. If a removal ends because a cloud cannot be read any
// more, it tells what is left, as a refusal does.
func (r *run) broken(err error) error {
	var typed *Error
	now := r.endpoint.Snapshot()
	gone := now.ProvisioningState == "" && (r.Begun.remove || r.Shown) || r.Begun.remove && now.ProvisioningState == privatelink.ProvisioningStateDeleting
	// A deletion that got no reply may have been carried out, and no look has shown it since.
	unknown := r.Refused.Conclusion == string(ActionDeleteEndpoint) && r.blind() && now.Connection.ID != ""
	if !r.goal.removes || !gone && !unknown || now.Connection.Status == StatusDiscovered || r.serviceGone || errors.Is(err, errHalved) || !errors.As(err, &typed) {
		return err
	}
	told := *typed
	if !gone {
		told.Found += "; whether the private endpoint is deleted in Azure cannot be read, and TiDB Cloud still has its registration " + now.Connection.ID
		return advise(&told, firstOf(told)+"; then delete the endpoint again[ with {Client.Disconnect}]")
	}
	if now.Connection.ID == "" {
		told.Found += "; the private endpoint is deleted in Azure, and whether TiDB Cloud still has its registration cannot be read"
		return advise(&told, firstOf(told)+"; then delete the endpoint again[ with {Client.Disconnect}]")
	}
	return halfway(told, now)
}
