package pipeline

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// ResourceBusy reports whether an Azure request or operation failed because of another operation or a
// resource that is not ready. Such an error concerns one resource, whatever its HTTP status (recorded: 409
// and 429).
func ResourceBusy(err error) bool {
	var response *azcore.ResponseError
	if !errors.As(err, &response) {
		return false
	}
	switch response.ErrorCode {
	case "RetryableErrorDueToAnotherOperation", "AnotherOperationInProgress", "ReferencedResourceNotProvisioned":
		return true
	case "RetryableError":
		return !exceedsNetworkLimit(response.RawResponse)
	}
	return false
}

// exceedsNetworkLimit reports whether a response is about the requests or the bytes that Microsoft.Network
// allows a subscription in five minutes. Only the error's details show that (documented).
func exceedsNetworkLimit(resp *http.Response) bool {
	if resp == nil || resp.StatusCode != http.StatusTooManyRequests {
		return false
	}
	var body struct {
		Error struct{ Details []struct{ Code string } }
	}
	payload, _ := runtime.Payload(resp) // azcore has buffered it
	_ = json.Unmarshal(payload, &body)  // a body of another shape has no details
	for _, detail := range body.Error.Details {
		if detail.Code == "RetryableErrorDueToTooManyCalls" || detail.Code == "RetryableErrorDueTooHighReadDataSize" {
			return true
		}
	}
	return false
}
