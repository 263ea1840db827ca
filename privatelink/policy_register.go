package privatelink

import (
	"errors"
	"net/http"
	"path"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// If a subscription has not registered Microsoft.Network, azcore registers the provider and sends the
// request again. This file keeps the cause in the error when that does not help.

const remedyRegister = "ask an Owner or Contributor of the subscription to run 'az provider register --namespace Microsoft.Network --subscription SUBSCRIPTION_ID', then try again in a few minutes"

// registrationAttempts is how many times azcore sends the request. It then returns an error that
// contains no response.
const registrationAttempts = 3

// unregisteredCount is the number of such responses to one request. It is stored as an operation value.
type unregisteredCount int

// unregisteredPolicy returns the response to azcore's last attempt as an error.
type unregisteredPolicy struct{}

func (unregisteredPolicy) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	if err != nil || resp.StatusCode != http.StatusConflict {
		return resp, err
	}
	var conflict *azcore.ResponseError
	if !errors.As(runtime.NewResponseError(resp), &conflict) || codeOfAzure(conflict.ErrorCode) != failure.CodeProviderNotRegistered {
		return resp, nil
	}
	var count unregisteredCount
	req.OperationValue(&count)
	_, notAResource := arm.ParseResourceID(req.Raw().URL.Path) // for a list, azcore would return this error and not try again
	if count+1 == registrationAttempts || notAResource != nil {
		return nil, conflict
	}
	req.SetOperationValue(count + 1)
	return resp, nil
}

// registrationDenied reports whether Azure denied azcore's request to register a provider. A role on
// a resource group does not allow that request.
func registrationDenied(response *azcore.ResponseError) bool {
	if response.ErrorCode != "AuthorizationFailed" || response.RawResponse == nil || response.RawResponse.Request == nil {
		return false
	}
	req := response.RawResponse.Request
	return req.Method == http.MethodPost && path.Base(req.URL.Path) == "register"
}
