package privatelink

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// claimsEcho takes a second to issue a token whose text is the claims of its request.
type claimsEcho struct{ signIns []string }

func (c *claimsEcho) GetToken(_ context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	c.signIns = append(c.signIns, options.Claims)
	time.Sleep(time.Second)
	return azcore.AccessToken{Token: options.Claims, ExpiresOn: time.Now().Add(time.Hour)}, nil
}

// Azure rejects the tokens of many requests while another request signs in. "" is a rejection without a challenge.
func TestChallengeTakesOnlyATokenWithItsClaims(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		pending, rejected string
		token             string
		signIns           []string
	}{
		"challenge during a renewal":         {"", "mfa", "mfa", []string{"", "mfa"}},
		"challenge during another challenge": {"device", "mfa", "mfa", []string{"device", "mfa"}},
		"equal challenges":                   {"mfa", "mfa", "mfa", []string{"mfa"}},
		"renewal during a challenge":         {"mfa", "", "mfa", []string{"mfa"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			credential := &claimsEcho{}
			shared := &sharedToken{inner: credential}
			renew := func(claims, want string) {
				ctx := context.WithValue(t.Context(), renewKey{}, new(atomic.Bool))
				if token, err := shared.GetToken(ctx, policy.TokenRequestOptions{Claims: claims}); err != nil || token.Token != want {
					t.Errorf("%s: got %v and a token for %q, want one for %q", name, err, token.Token, want)
				}
			}
			var requests sync.WaitGroup
			requests.Go(func() { renew(test.pending, test.pending) })
			synctest.Wait()
			for range 20 {
				requests.Go(func() { renew(test.rejected, test.token) })
			}
			requests.Wait()
			if !slices.Equal(credential.signIns, test.signIns) {
				t.Errorf("%s: signed in with the claims %q, want %q", name, credential.signIns, test.signIns)
			}
		})
	}
}
