package errs

import "github.com/tidb-azure/tidbprivatelink/internal/failure"

// RemedyReregister is the remedy for a private endpoint that is newer than its registration.
const RemedyReregister failure.Advice = "delete the old registration in TiDB Cloud[ with {Endpoint.Unregister}], then accept the endpoint again"
