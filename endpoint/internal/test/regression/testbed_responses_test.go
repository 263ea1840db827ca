package regression

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var (
	noEndpoints      = fixture.Respond(http.StatusOK, `{"value":[]}`)
	azureNotFound    = azureError(http.StatusNotFound, "ResourceNotFound")
	azureDenied      = azureError(http.StatusForbidden, "AuthorizationFailed")
	azureUnavailable = azureError(http.StatusServiceUnavailable, "ServiceUnavailable")
	azureTimeout     = azureError(http.StatusGatewayTimeout, "GatewayTimeout")

	noRegistrations = fixture.Respond(http.StatusOK, `{"privateEndpointConnections":[]}`)
	unreadyService  = fixture.Respond(http.StatusOK, `{"state":"CREATING","cloudProvider":"azure","regionId":"azure-eastus2"}`)
	tidbNotFound    = fixture.Respond(http.StatusNotFound, `{"code":49900004,"message":"record not found"}`)
	tidbDenied      = fixture.Respond(http.StatusForbidden, `{"code":403,"message":"permission denied"}`)
	tidbUnavailable = fixture.Respond(http.StatusServiceUnavailable, `{"code":503,"message":"unavailable"}`)
	tidbTimeout     = fixture.Respond(http.StatusGatewayTimeout, `{"code":504,"message":"timeout"}`)
	tidbQuota       = fixture.Respond(http.StatusBadRequest, `{"code":8,"message":"quota exceeded"}`)

	proxyNotFound = fixture.Respond(http.StatusNotFound, "<html>no route</html>")
)

func azureError(status int, code string) wire {
	return fixture.Respond(status, fmt.Sprintf(`{"error":{"code":%q,"message":%q}}`, code, http.StatusText(status)))
}

// retryAfter throttles a request.
func retryAfter(seconds int) wire {
	return func(r *http.Request) (*http.Response, error) {
		response, err := azureError(http.StatusTooManyRequests, "TooManyRequests")(r)
		response.Header.Set("Retry-After", strconv.Itoa(seconds))
		return response, err
	}
}

// keyLimitReached responds that the API key has used all requests of this minute.
func keyLimitReached(r *http.Request) (*http.Response, error) {
	response, err := fixture.Respond(http.StatusTooManyRequests, "")(r)
	response.Header.Set("X-Ratelimit-Remaining-Minute", "0")
	response.Header.Set("X-Ratelimit-Limit-Minute", "100")
	response.Header.Set("X-Ratelimit-Reset", "60")
	return response, err
}

func connectionReset(*http.Request) (*http.Response, error) { return nil, simulator.ErrConnectionReset }

// canceling ends the caller's context instead of responding.
func canceling(cancel context.CancelFunc) wire {
	return func(*http.Request) (*http.Response, error) {
		cancel()
		return nil, context.Canceled
	}
}

// delayed responds after a time, unless the request's context ends first.
func delayed(d time.Duration, with wire) wire {
	return func(r *http.Request) (*http.Response, error) {
		select {
		case <-time.After(d):
			return with(r)
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
}
