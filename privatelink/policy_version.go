package privatelink

import (
	"errors"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// fallbackAPIVersion is an older version of Microsoft.Network that has every property the client uses.
// Azure rolls out a new version one region at a time.
const fallbackAPIVersion = "2024-05-01"

// isNetworkPath matches every Microsoft.Network resource, list and action. It does not match the registration
// of the provider, or an extension resource such as a lock, which has a second provider in its path.
func isNetworkPath(path string) bool {
	_, rest, ok := strings.Cut(strings.ToLower(path), "/providers/microsoft.network/")
	return ok && rest != "register" && !strings.Contains(rest, "/providers/microsoft.")
}

// versionPolicy sets the API version of requests to Microsoft.Network. If it is empty, the policy
// keeps the default version, and retries with fallbackAPIVersion if Azure rejects that version.
type versionPolicy string

// Do implements policy.Policy.
func (p versionPolicy) Do(req *policy.Request) (*http.Response, error) {
	if !isNetworkPath(req.Raw().URL.Path) {
		return req.Next()
	}
	if p != "" {
		return withVersion(req, string(p)).Next()
	}
	resp, err := req.Next()
	if err != nil || !rejectsVersion(resp) {
		return resp, err
	}
	if err := req.RewindBody(); err != nil {
		return resp, err
	}
	return withVersion(req, fallbackAPIVersion).Next()
}

func withVersion(req *policy.Request, version string) *policy.Request {
	req = req.Clone(req.Raw().Context())
	query := req.Raw().URL.Query()
	query.Set("api-version", version)
	req.Raw().URL.RawQuery = query.Encode()
	return req
}

func rejectsVersion(resp *http.Response) bool {
	var rejected *azcore.ResponseError
	return runtime.HasStatusCode(resp, http.StatusBadRequest, http.StatusNotFound) &&
		errors.As(runtime.NewResponseError(resp), &rejected) && codeOfAzure(rejected.ErrorCode) == failure.CodeAPIVersionUnsupported
}
