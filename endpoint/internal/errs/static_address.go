package errs

import "github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"

// RemedyStaticAddress rests on the limitations in Microsoft's overview of private endpoints (documented). No
// source shows how Azure rejects such an address.
const RemedyStaticAddress failure.Advice = "Microsoft does not support static IP addresses for third-party services such as TiDB Cloud's, " +
	"so also try without the address[ by omitting {Spec.PrivateIPAddress}]"
