package inspect

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// withoutAzure reports whether the client has no access to Azure.
func (v *verification) withoutAzure() bool { return errors.Is(v.azureErr, failure.CodeAzureSkipped) }

// lacksAddress reports whether nothing could check the endpoint, so that a mistyped resource ID would pass.
func (v *verification) lacksAddress() bool {
	specified := v.address != "" && !v.defaultAddress
	if !v.withoutAzure() || specified {
		return false
	}
	unread := errors.Join(v.serviceErr, v.hereErr) != nil
	hidden := errors.Is(v.validateErr, failure.CodeAlreadyExists)
	return !unread && !hidden && v.here.Status.Acceptable()
}

// checkAddressWithoutAzure replaces checkAddress if only a registration can show the IP address.
func (v *verification) checkAddressWithoutAzure() Check {
	const name = CheckNamePrivateIPAddress
	if err := model.CheckAddress(v.address); err != nil {
		return failedBy(name, err)
	}
	if v.address != "" && v.here.AcceptedAtOther(v.address) {
		other := errs.RegisteredAddress(errs.OpCheck, v.resourceID, v.address, v.here.PrivateIPAddress)
		return failed(name, other.Code(), other.Found, other.Advice)
	}
	return skipped(name, v.unread())
}

// askOwner gives a remedy that needs no access to Azure to the check of an endpoint that TiDB Cloud would
// not accept, and for which no other check has found a cause.
func (v *verification) askOwner(check Check) Check {
	unexplained := check.Code == failure.CodeNotReady || check.Code == failure.CodeInvalidArgument
	if !v.withoutAzure() || !v.here.Status.Acceptable() || !unexplained {
		return check
	}
	return failed(check.Name, check.Code, check.Found, errs.RemedyAskOwner)
}
