package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// At returns the goal of an acceptance whose caller has specified the endpoint's IP address. "" specifies none.
func (g Goal) At(address string) Goal {
	g.address = address
	return g
}

// Address returns the argument of [Goal.At].
func (g Goal) Address() string { return g.address }

// checkAddress returns an error if a cloud shows another IP address than the caller has specified, or if
// the goal would accept the endpoint without knowing its address.
func (g Goal) checkAddress(now Situation) error {
	e := now.Endpoint
	switch {
	case g.purpose != toAccept:
		return nil
	case g.address == "" && g.SkipsAzure() && e.Connection.Status.Acceptable():
		return errs.AddressRequired(errs.OpAccept, e.ID.String())
	case g.address == "", g.address == e.PrivateIPAddress:
		return nil
	case e.PrivateIPAddress != "":
		return &failure.Error{
			Op: errs.OpAccept, Origin: failure.OriginAzure, Resource: e.ID.String(), Err: failure.CodeMismatch,
			Found:  "the specified IP address is " + g.address + ", but the endpoint has " + e.PrivateIPAddress,
			Remedy: "check the resource ID, and specify the IP address shown on the endpoint's DNS configuration page",
		}
	case e.Connection.AcceptedAtOther(g.address):
		return errs.RegisteredAddress(errs.OpAccept, e.ID.String(), g.address, e.Connection.PrivateIPAddress)
	}
	return nil
}
