package privatelink

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// renewKey marks the context of a request whose token was rejected. Its value is an *atomic.Bool for [takeRenewal].
type renewKey struct{}

// takeRenewal reports whether a request needs a new token. It does so only once, so that retries use that token.
func takeRenewal(ctx context.Context) bool {
	taken, ok := ctx.Value(renewKey{}).(*atomic.Bool)
	return ok && !taken.Swap(true)
}

// renewPolicy retries a request once with a new token after a 401 response, because the token may
// have expired or been revoked. It must come before the policy that adds the token.
type renewPolicy struct{}

// Do implements policy.Policy.
func (renewPolicy) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	if err != nil || resp.StatusCode != http.StatusUnauthorized {
		return resp, err
	}
	if err := req.RewindBody(); err != nil {
		return resp, err
	}
	return req.Clone(context.WithValue(req.Raw().Context(), renewKey{}, new(atomic.Bool))).Next()
}

// renewableCredential bypasses the token cache when renewPolicy requests it, and applies a timeout
// to each token request.
type renewableCredential struct {
	inner   azcore.TokenCredential
	timeout time.Duration // per attempt; zero or less means no timeout
}

// maxTokenTries is the number of attempts for a token request that times out. It matches azcore's
// default.
const maxTokenTries = 4

// GetToken implements azcore.TokenCredential.
func (c *renewableCredential) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if ctx.Value(renewKey{}) != nil && options.Claims == "" {
		// Credentials skip their token cache when a request has claims. Azure itself uses this claim to
		// request a new token (documented).
		renewed := options
		renewed.Claims = fmt.Sprintf(`{"access_token":{"nbf":{"essential":true,"value":"%d"}}}`, time.Now().Unix())
		if token, err := c.try(ctx, renewed); err == nil {
			return token, nil
		}
	}
	token, err := c.try(ctx, options)
	err = hideSecrets(err)
	if err != nil && ctx.Err() == nil {
		failed := newSignInError(c.inner, err)
		if options.Claims != "" && (!failed.temporary || failed.uncertain) { // azcore forwards the claims challenge from Azure's response
			return token, &challengeError{err}
		}
		return token, failed
	}
	if err != nil && !errors.Is(err, ctx.Err()) {
		err = failure.Mark(ctx.Err(), err) // azidentity keeps only the text of a context error
	}
	return token, err
}

func (c *renewableCredential) try(ctx context.Context, options policy.TokenRequestOptions) (token azcore.AccessToken, err error) {
	if c.timeout <= 0 {
		return c.inner.GetToken(ctx, options)
	}
	for range maxTokenTries {
		limited, cancel := context.WithTimeout(ctx, c.timeout)
		token, err = c.inner.GetToken(limited, options)
		unanswered := limited.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !unanswered {
			return token, err
		}
	}
	return token, failure.Mark(errTokenTimeout, err)
}
