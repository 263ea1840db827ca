package runner_test

import (
	"context"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// singleFactor is a credential that cannot satisfy a claims challenge.
type singleFactor struct {
	azcore.TokenCredential
	err error
}

func (c singleFactor) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if options.Claims != "" {
		return azcore.AccessToken{}, c.err
	}
	return c.TokenCredential.GetToken(ctx, options)
}

func TestDisconnectAfterUnauthorized(t *testing.T) {
	mfa := `Bearer error="insufficient_claims", claims="` + base64.StdEncoding.EncodeToString([]byte(`{"access_token":{}}`)) + `"`
	noFactor := errors.New("no second factor")
	for name, test := range map[string]struct {
		challenge string
		signIn    error
		loseFirst bool // the first attempt gets no response
		want      string
	}{
		"invalid token":       {challenge: `Bearer error="invalid_token"`, signIn: noFactor, want: "nothing was deleted"},
		"MFA":                 {challenge: mfa, signIn: noFactor, want: "nothing was deleted"},
		"Entra ID is down":    {challenge: mfa, signIn: &net.OpError{Op: "dial", Err: errReset}, want: "nothing was deleted"},
		"one attempt is lost": {challenge: mfa, signIn: noFactor, loseFirst: true, want: "it is unknown whether"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				lose := test.loseFirst
				transport := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					switch {
					case r.Method != http.MethodDelete:
						return w.Sim.Do(r)
					case lose:
						lose = false
						return nil, errReset
					}
					return &http.Response{StatusCode: http.StatusUnauthorized, Request: r, Header: http.Header{"Www-Authenticate": {test.challenge}}, Body: http.NoBody}, nil
				})
				options := &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: azcore.ClientOptions{Transport: transport}}}
				azure, err := privatelink.NewClient(singleFactor{w.Sim.Credential(), test.signIn}, options)
				fixture.Check(t, err)
				client, err := endpoint.NewClient(azure, w.TiDB, nil)
				fixture.Check(t, err)

				var deleted endpoint.Deleted
				err = client.Disconnect(t.Context(), w.Spec, &endpoint.DisconnectOptions{Deleted: &deleted})
				if err == nil || !strings.Contains(err.Error(), test.want) || deleted != (endpoint.Deleted{PrivateEndpoint: test.loseFirst}) {
					t.Errorf("got %+v and %v, want an error with %q", deleted, err, test.want)
				}
				w.WantConnected(t)
			})
		})
	}
}
