package privatelink_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// cliLogin is a credential that cannot satisfy a challenge, like the Azure CLI's. It is also a
// transport that challenges every token except "mfa".
type cliLogin struct {
	token azcore.AccessToken
	runs  int
}

func (l *cliLogin) GetToken(_ context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if options.Claims != "" {
		return azcore.AccessToken{}, errors.New("claims are not supported")
	}
	l.runs++
	return l.token, nil
}

func (*cliLogin) Do(r *http.Request) (*http.Response, error) {
	resp := &http.Response{StatusCode: http.StatusOK, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(`{"value":[]}`))}
	if r.Header.Get("Authorization") != "Bearer mfa" {
		resp.StatusCode = http.StatusUnauthorized
		resp.Header.Set("WWW-Authenticate", `Bearer error="insufficient_claims", claims="e30="`)
	}
	return resp, nil
}

// The user signs in again after the first challenge, and the application retries every second.
func TestTokenIsRenewedSoonAfterAChallenge(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ expiresIn, refreshIn, want time.Duration }{
		"new token":             {expiresIn: time.Hour, want: 5 * time.Second},
		"late refresh time":     {expiresIn: time.Hour, refreshIn: 30 * time.Minute, want: 5 * time.Second},
		"early refresh time":    {expiresIn: time.Hour, refreshIn: 2 * time.Second, want: 2 * time.Second},
		"token about to expire": {expiresIn: time.Minute, want: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			login := &cliLogin{token: azcore.AccessToken{Token: "password", ExpiresOn: start.Add(test.expiresIn)}}
			if test.refreshIn > 0 {
				login.token.RefreshOn = start.Add(test.refreshIn)
			}
			var options privatelink.ClientOptions
			options.Transport = login
			client, err := privatelink.NewClient(login, &options)
			if err != nil {
				t.Fatal(err)
			}
			for range 60 {
				_, err = client.NewListPrivateEndpointsPager(subscription, nil).NextPage(t.Context())
				if !errors.Is(err, privatelink.ErrAuthentication) {
					break
				}
				login.token.Token = "mfa"
				time.Sleep(time.Second)
			}
			if took := time.Since(start); err != nil || took != test.want || login.runs != 2 {
				t.Errorf("%s: got %v after %v and %d tokens, want success after %v and 2 tokens", name, err, took, login.runs, test.want)
			}
		})
	}
}
