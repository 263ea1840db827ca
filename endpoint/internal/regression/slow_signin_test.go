package regression

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// stalledSignIn is a credential that gives no token before a certain time.
type stalledSignIn struct {
	azcore.TokenCredential
	until time.Time
}

func (s *stalledSignIn) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if wait := time.Until(s.until); wait > 0 {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return azcore.AccessToken{}, ctx.Err()
		}
	}
	return s.TokenCredential.GetToken(ctx, options)
}

// Azure rejects the token of a deletion, and the new sign-in takes almost four minutes. Meanwhile the
// endpoint is deleted, and two minutes later another team reuses its name in another subnet. The deletion
// must not be sent again without a read, so the other team keeps its endpoint.
func TestNameReusedDuringASlowSignIn(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"Disconnect", "replacement"} {
		bubble(t, how, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, theirs := w.failAcceptance(), w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindExpireCredentials}))
			signIn, rejected := &stalledSignIn{TokenCredential: w.AzureCredential}, make(chan struct{})
			w.AzureCredential = signIn
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if r.Method == http.MethodDelete && signIn.until.IsZero() {
					signIn.until = time.Now().Add(230 * time.Second)
					close(rejected)
				}
				return response, err
			})
			done := make(chan error, 1)
			go func() {
				if how == "Disconnect" {
					done <- client.Disconnect(t.Context(), spec, nil)
					return
				}
				_, err := client.Connect(t.Context(), spec, nil)
				done <- err
			}()
			<-rejected
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(130 * time.Second)
			created := w.createInAzure(theirs, w.ServiceID)
			if !time.Now().Before(signIn.until) {
				t.Fatal("the name was reused after the sign-in")
			}
			err := <-done
			wantNilOr(t, err, endpoint.ErrMismatch)
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != created.NetworkInterfaceID {
				t.Errorf("the other team's endpoint was deleted, and the call returns %v", err)
			}
		})
	}
}
