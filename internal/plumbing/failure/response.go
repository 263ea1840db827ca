package failure

import (
	"errors"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
)

// CloudCode returns the cloud's own code of the response in err, or "" if there is none.
func CloudCode(err error) string {
	var response *azcore.ResponseError
	if !errors.As(err, &response) {
		return ""
	}
	return response.ErrorCode
}

// Malformed reports whether err is about input that was rejected before any request.
func Malformed(err error) bool {
	var response *azcore.ResponseError
	return errors.Is(err, ErrInvalidArgument) && !errors.As(err, &response)
}
