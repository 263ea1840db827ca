package registration

import (
	"context"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

const (
	opAccept = "accept endpoint"
	opWait   = "wait for endpoint"
)

// remedyFailed needs no access to Azure.
const remedyFailed = "delete the registration with " + problem.Program + " reject, then ask the endpoint's owner to re-create the private endpoint"

// Accept registers the endpoint with an IP address, and then calls [Client.WaitUntilActive]. It is idempotent.
// If the endpoint is registered with another IP address, the error matches [endpoint.ErrMismatch].
func (c Client) Accept(ctx context.Context, ip string) (endpoint.Connection, error) {
	var accepted endpoint.Connection
	err := c.poll(ctx, opAccept, func(current endpoint.Connection) (bool, error) {
		if accepted = current; !current.Status.Acceptable() {
			return true, nil
		}
		parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: c.EndpointID, PrivateIPAddress: ip}
		created, err := c.TiDB.CreatePrivateEndpointConnection(ctx, c.NodeGroup.Cluster, c.NodeGroup.ID, parameters, nil)
		if err != nil {
			return false, retried(err) // another caller may have accepted the endpoint
		}
		accepted = Connection(created)
		return true, nil
	})
	if err != nil {
		return accepted, err
	}
	c.report(endpoint.StepAccept, accepted.Status.String())
	active, err := c.WaitUntilActive(ctx, accepted)
	if wrong := c.wrongAddress(active, ip); err == nil && wrong != nil {
		return active, wrong
	}
	return active, err
}

// WaitUntilActive waits until TiDB Cloud shows the endpoint as Active, and then up to ConfirmAfter for its host
// name. It returns the last read, even with an error. The failure of the registration that the caller has seen
// is reported at once. Other errors take ConfirmAfter, because a stale read can show an earlier state.
func (c Client) WaitUntilActive(ctx context.Context, seen endpoint.Connection) (endpoint.Connection, error) {
	last, reported, withoutHost := seen, endpoint.StatusNotRegistered, 0
	err := c.poll(ctx, opWait, func(current endpoint.Connection) (bool, error) {
		if current.Status != reported && !current.Status.Acceptable() {
			reported = current.Status
			c.report(endpoint.StepActive, current.Status.String())
		}
		switch last = current; current.Status {
		case endpoint.StatusActive:
			withoutHost++
			return current.Host != "" || withoutHost > pausesToConfirm, nil
		case endpoint.StatusFailed:
			err := c.errorAbout(opWait, current, endpoint.CodeUnusable, remedyFailed)
			if current.ID == seen.ID {
				return false, err
			}
			return false, unconfirmed{err}
		case endpoint.StatusDeleting:
			return false, unconfirmed{c.errorAbout(opWait, current, endpoint.CodeNotReady, "ask the endpoint's owner to re-create the private endpoint, then accept it")}
		case endpoint.StatusDiscovered, endpoint.StatusNotRegistered:
			return false, unconfirmed{c.errorAbout(opWait, current, endpoint.CodeNotReady, "accept the endpoint with "+problem.Program+" accept")}
		}
		return false, nil
	})
	return last, err
}

// wrongAddress returns an error if the endpoint has been accepted with another IP address, or else nil.
func (c Client) wrongAddress(current endpoint.Connection, ip string) *endpoint.Error {
	accepted := current.Status == endpoint.StatusPending || current.Status == endpoint.StatusActive
	if !accepted || current.PrivateIPAddress == "" || current.PrivateIPAddress == ip {
		return nil
	}
	return &endpoint.Error{
		Op: opAccept, Origin: endpoint.OriginTiDBCloud, Resource: c.EndpointID, Err: endpoint.CodeMismatch,
		Found:  fmt.Sprintf("the specified IP address is %s, but TiDB Cloud has registered %s", ip, current.PrivateIPAddress),
		Remedy: "ask the endpoint's owner for its IP address. A registration cannot be changed, so if the registered address is wrong, the endpoint must be disconnected and re-created",
	}
}

// CompleteReport adapts a report of Verify for which Azure was skipped. It compares ip with the registered IP
// address, and gives remedies that need no access to Azure.
func CompleteReport(report *endpoint.Report, ip string) {
	current := report.Endpoint.Connection
	wrong := Client{}.wrongAddress(current, ip)
	for i := range report.Checks {
		switch check := &report.Checks[i]; {
		case check.Name == endpoint.CheckNamePrivateIPAddress && wrong != nil:
			*check = endpoint.Check{Name: check.Name, Outcome: endpoint.OutcomeFailed, Found: wrong.Found, Remedy: wrong.Remedy, Code: wrong.Code()}
		case check.Name == endpoint.CheckNameTiDBCloud && current.Status == endpoint.StatusFailed:
			check.Remedy, check.Advice = remedyFailed, ""
		case check.Name == endpoint.CheckNameTiDBCloud && current.Status == endpoint.StatusNotRegistered && rejectedWithoutCause(*check):
			check.Remedy, check.Advice = "ask the endpoint's owner to check the resource ID, and that the private endpoint connects to this cluster's endpoint service", ""
		}
	}
}

// rejectedWithoutCause reports whether TiDB Cloud would not accept an endpoint, and no other check explains why.
func rejectedWithoutCause(check endpoint.Check) bool {
	return check.ResponseCode == "" && (check.Code == endpoint.CodeNotReady || check.Code == endpoint.CodeInvalidArgument)
}
