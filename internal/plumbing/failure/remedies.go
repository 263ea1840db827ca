package failure

// MayBeNew follows the remedy for a missing Azure resource. Azure's replicas can deny a resource that was
// just created (reported).
const MayBeNew = ". A new resource can take a few minutes to appear in Azure, so if it was just created, wait and try again"

// MayExist is the remedy for a creation whose result is unknown.
const MayExist = "the request may have succeeded; check whether the resource exists before you create it again"

// RetryFirst precedes the remedy for a server error. A cloud's own gateway can send such an error as an HTML page.
const RetryFirst = "try again later; if the error persists, "
