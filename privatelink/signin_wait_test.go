package privatelink_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const (
	signInTime    = 40 * time.Second
	responseTime  = time.Second
	tokenLifetime = time.Hour
)

// slowTenant is a credential whose sign-ins are slow, and the Azure that accepts its tokens. A token is the
// number of its sign-in.
type slowTenant struct {
	signIns     atomic.Int64
	down        atomic.Bool  // sign-ins fail
	revoked     atomic.Int64 // the last token that Azure rejects
	unavailable atomic.Int64 // the number of authorized requests that will get a 503
	challenge   string       // the WWW-Authenticate header of a 401
}

// foreignSubscription rejects every token.
const foreignSubscription = "11111111-1111-1111-1111-111111111111"

var challenges = map[string]string{
	"invalid token":    `Bearer error="invalid_token"`,
	"claims challenge": `Bearer error="insufficient_claims", claims="e30="`,
}

func (s *slowTenant) GetToken(ctx context.Context, _ policy.TokenRequestOptions) (azcore.AccessToken, error) {
	token := strconv.FormatInt(s.signIns.Add(1), 10)
	if s.down.Load() {
		return azcore.AccessToken{}, errors.New("the sign-in failed")
	}
	select {
	case <-time.After(signInTime):
		return azcore.AccessToken{Token: token, ExpiresOn: time.Now().Add(tokenLifetime)}, nil
	case <-ctx.Done():
		return azcore.AccessToken{}, ctx.Err()
	}
}

func (s *slowTenant) Do(req *http.Request) (*http.Response, error) {
	select {
	case <-time.After(responseTime):
	case <-req.Context().Done():
		return nil, req.Context().Err()
	}
	resp := &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(`{"value":[]}`))}
	token, _ := strconv.ParseInt(strings.TrimPrefix(req.Header.Get("Authorization"), "Bearer "), 10, 64)
	switch {
	case token <= s.revoked.Load(), strings.Contains(req.URL.Path, foreignSubscription):
		resp.StatusCode = http.StatusUnauthorized
		resp.Header.Set("WWW-Authenticate", s.challenge)
	case s.unavailable.Add(-1) >= 0:
		resp.StatusCode = http.StatusServiceUnavailable
		resp.Header.Set("Retry-After", "5")
	}
	return resp, nil
}

// tenantClient is a client of a slowTenant.
type tenantClient struct {
	*slowTenant
	t      *testing.T
	client *privatelink.Client
	calls  sync.WaitGroup
}

func withSlowTenant(t *testing.T, test func(*testing.T, *tenantClient), auxiliaryTenants ...string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		tenant := new(slowTenant)
		var options privatelink.ClientOptions
		options.Transport, options.AuxiliaryTenants = tenant, auxiliaryTenants
		client, err := privatelink.NewClient(tenant, &options)
		if err != nil {
			t.Fatal(err)
		}
		c := &tenantClient{slowTenant: tenant, t: t, client: client}
		defer c.calls.Wait()
		test(t, c)
	})
}

func (c *tenantClient) list(ctx context.Context, subscription string) (time.Duration, error) {
	start := time.Now()
	_, err := c.client.NewListPrivateEndpointsPager(subscription, nil).NextPage(ctx)
	return time.Since(start), err
}

// succeed makes a call that must succeed, and returns its duration.
func (c *tenantClient) succeed() time.Duration {
	c.t.Helper()
	took, err := c.list(c.t.Context(), subscription)
	if err != nil {
		c.t.Error(err)
	}
	return took
}

// reasonsToSignIn bring a new client into a state in which its next call signs in.
var reasonsToSignIn = map[string]func(*tenantClient){
	"first call": func(*tenantClient) {},
	"expired token": func(c *tenantClient) {
		c.succeed()
		synctest.Sleep(tokenLifetime)
	},
	"invalid token":    func(c *tenantClient) { c.revoke("invalid token") },
	"claims challenge": func(c *tenantClient) { c.revoke("claims challenge") },
}

func (c *tenantClient) revoke(challenge string) {
	c.succeed()
	c.challenge = challenges[challenge]
	c.revoked.Store(c.signIns.Load())
}

func TestSignInOfAnotherCallKeepsTheDeadline(t *testing.T) {
	t.Parallel()
	for reason, prepare := range reasonsToSignIn {
		t.Run(reason, func(t *testing.T) {
			withSlowTenant(t, func(t *testing.T, c *tenantClient) {
				prepare(c)
				c.calls.Go(func() { c.succeed() })
				synctest.Sleep(2 * responseTime)
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				defer cancel()
				if took, err := c.list(ctx, subscription); took != 2*time.Second || !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("got %v after %v, want a timeout after 2s", err, took)
				}
			})
		})
	}
}

// The token expires between two tries of one call.
func TestSignInOfAnotherCallKeepsTheDeadlineOfARetry(t *testing.T) {
	t.Parallel()
	withSlowTenant(t, func(t *testing.T, c *tenantClient) {
		c.succeed()
		synctest.Sleep(tokenLifetime - 4*time.Second)
		c.down.Store(true) // the early renewal fails
		c.calls.Go(func() {
			<-time.After(4 * time.Second)
			c.down.Store(false)
			c.succeed()
		})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		c.unavailable.Store(1)
		if took, err := c.list(ctx, subscription); took != 10*time.Second || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v after %v, want a timeout after 10s", err, took)
		}
	})
}

func TestSignInIsSharedByConcurrentCalls(t *testing.T) {
	t.Parallel()
	for reason, prepare := range reasonsToSignIn {
		t.Run(reason, func(t *testing.T) {
			withSlowTenant(t, func(t *testing.T, c *tenantClient) {
				prepare(c)
				before, want := c.signIns.Load(), signInTime+responseTime
				if c.challenge != "" {
					want += responseTime
				}
				for range 20 {
					c.calls.Go(func() {
						if took := c.succeed(); took != want {
							t.Errorf("a call took %v, want %v", took, want)
						}
					})
				}
				c.calls.Wait()
				if got := c.signIns.Load() - before; got != 1 {
					t.Errorf("20 calls signed in %d times, want once", got)
				}
			})
		})
	}
}

func TestSignInOfACanceledCallIsTakenOver(t *testing.T) {
	t.Parallel()
	withSlowTenant(t, func(t *testing.T, c *tenantClient) {
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		c.calls.Go(func() {
			if _, err := c.list(ctx, subscription); !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want the cancellation", err)
			}
		})
		synctest.Wait()
		if took, want := c.succeed(), time.Second+signInTime+responseTime; took != want {
			t.Errorf("the waiting call took %v, want %v", took, want)
		}
	})
}

func TestSignInDelaysNoCallThatHasAValidToken(t *testing.T) {
	t.Parallel()
	for reason, renew := range map[string]func(*tenantClient){
		"401 in another subscription": func(c *tenantClient) {
			c.calls.Go(func() {
				if _, err := c.list(c.t.Context(), foreignSubscription); !errors.Is(err, privatelink.ErrAuthentication) {
					c.t.Errorf("got %v, want ErrAuthentication", err)
				}
			})
		},
		"early renewal": func(c *tenantClient) {
			synctest.Sleep(tokenLifetime - 4*time.Minute)
			c.calls.Go(func() { c.succeed() })
		},
	} {
		t.Run(reason, func(t *testing.T) {
			withSlowTenant(t, func(t *testing.T, c *tenantClient) {
				c.succeed()
				renew(c)
				synctest.Sleep(2 * responseTime)
				if took, signIns := c.succeed(), c.signIns.Load(); took != responseTime || signIns != 2 {
					t.Errorf("the call took %v with %d sign-ins, want %v during the second", took, signIns, responseTime)
				}
			})
		})
	}
}

func TestSignInThatFailsEarlyIsRepeatedOnlyAfterAPause(t *testing.T) {
	t.Parallel()
	withSlowTenant(t, func(t *testing.T, c *tenantClient) {
		c.succeed()
		synctest.Sleep(tokenLifetime - 4*time.Minute)
		c.down.Store(true)
		for range 45 {
			c.succeed()
		}
		if got := c.signIns.Load() - 1; got != 2 {
			t.Errorf("got %d attempts in 45 seconds, want 2", got)
		}
	})
}

func TestSignInAfterA401ServesTheRetries(t *testing.T) {
	t.Parallel()
	withSlowTenant(t, func(t *testing.T, c *tenantClient) {
		c.revoke("invalid token")
		c.unavailable.Store(2)
		if c.succeed(); c.signIns.Load() != 2 {
			t.Errorf("got %d sign-ins, want the first and one renewal", c.signIns.Load())
		}
	})
}

func TestSignInToAnAuxiliaryTenantIsShared(t *testing.T) {
	t.Parallel()
	withSlowTenant(t, func(t *testing.T, c *tenantClient) {
		c.succeed()
		if c.succeed(); c.signIns.Load() != 2 {
			t.Errorf("got %d sign-ins, want one for each tenant", c.signIns.Load())
		}
	}, "other")
}
