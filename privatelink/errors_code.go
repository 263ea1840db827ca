package privatelink

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// withCode adds an error code to the cause of a failed response, unless its sentinels imply the code.
func withCode(cause error, response *azcore.ResponseError, body errorBody) error {
	code := codeOfAzure(response.ErrorCode)
	for _, detail := range body.Details {
		code = cmp.Or(code, codeOfAzure(detail.Code))
	}
	switch {
	case response.StatusCode == http.StatusUnauthorized:
		return cause // Azure also uses RequestDisallowedByAzure to require MFA
	case registrationDenied(response):
		code = failure.CodeProviderNotRegistered
	case code != "":
	case response.StatusCode != http.StatusTooManyRequests && aboutLimit(response.ErrorCode, body):
		code = failure.CodeQuotaExceeded
	case errors.Is(failure.CodeOf(cause), failure.ErrUnexpected):
		code = failure.CodeRequestRejected
	default:
		return cause
	}
	return failure.Mark(code, cause)
}

// codeOfAzure maps one of Azure's error codes to a specific code of this module, or to "".
func codeOfAzure(code string) failure.Code {
	switch code {
	case "ScopeLocked":
		return failure.CodeLocked
	case "SubnetIsFull":
		return failure.CodeSubnetFull
	case "PrivateIPAddressIsAllocated", "PrivateIPAddressInUse":
		return failure.CodeAddressInUse
	case "PrivateEndpointAlreadyExists":
		return failure.CodeAlreadyExists
	case "RequestDisallowedByPolicy":
		return failure.CodePolicyDenied
	case "RequestDisallowedByAzure":
		return failure.CodeRegionNotAllowed
	case "DenyAssignmentAuthorizationFailed":
		return failure.CodeDenyAssignment
	case "ReadOnlyDisabledSubscription", "DisabledSubscription", "SubscriptionDisabled":
		return failure.CodeSubscriptionDisabled
	case "MissingSubscriptionRegistration", "SubscriptionNotRegistered", "Subscription Not Registered", "MissingRegistrationForResourceProvider":
		return failure.CodeProviderNotRegistered // azcore registers the provider after each of these codes
	case "NoRegisteredProviderFound", "InvalidApiVersionParameter", "InvalidResourceType":
		return failure.CodeAPIVersionUnsupported
	case "RetryableErrorDueToAnotherOperation", "AnotherOperationInProgress", "ReferencedResourceNotProvisioned", "CanceledAndSupersededDueToAnotherOperation":
		return failure.CodeOperationInProgress
	}
	return ""
}
