package regression

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// While sign-in fails, a fleet reports the cause and sends few token requests. It resumes soon after
// sign-in works again, long before LookAgainAfter.
func TestFleetResumesAfterSignInFailures(t *testing.T) {
	t.Parallel()
	const members, outage = 50, 15 * time.Minute
	for name, test := range map[string]struct {
		status     int
		body       string
		want       error
		cause      string
		maxSignIns int64
	}{
		"expired secret": {
			http.StatusUnauthorized, `{"error":"invalid_client","error_codes":[7000222],"error_description":"AADSTS7000222: The secret has expired."}`,
			endpoint.ErrAuthentication, "AADSTS7000222", 2 * members,
		},
		"outage": {http.StatusServiceUnavailable, "", endpoint.ErrTemporary, "503", 2 * members},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Cloud: "entra", Method: http.MethodPost, Kind: simulator.FaultKindRefuse, Status: test.status, Body: test.body, For: outage,
			}))
			var signIns atomic.Int64
			counting := wire(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPost {
					signIns.Add(1)
				}
				return w.Simulator.Do(r)
			})
			account := w.Simulator.Account()
			credential, err := azidentity.NewClientSecretCredential(account.TenantID, account.ClientID, string(account.ClientSecret),
				&azidentity.ClientSecretCredentialOptions{ClientOptions: azcore.ClientOptions{Transport: counting}})
			check(t, err)
			client, err := endpoint.NewClientWithCredentials(credential, w.TiDBCredential, &endpoint.ClientOptions{ClientOptions: w.ClientOptions})
			check(t, err)

			specs, ids := several(w.Spec, members)
			fleet, start := fleetOf(t, specs...), time.Now()
			var reported, classified bool
			for {
				step, err := client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: 6 * time.Hour})
				check(t, err)
				if step.Ready == members {
					break
				}
				if time.Since(start) > 3*outage {
					t.Fatalf("%d members are ready %v after sign-in works again", step.Ready, time.Since(start)-outage)
				}
				last, _ := fleet.Member(ids[members-1])
				reported = reported || step.Azure.Members == members && strings.Contains(step.Azure.Found, test.cause)
				classified = classified || errors.Is(last.Err, test.want)
				time.Sleep(time.Until(step.Next))
			}
			if !reported || !classified {
				t.Errorf("a step reported %q for all members: %v; a member's error matched %v: %v", test.cause, reported, test.want, classified)
			}
			if n := signIns.Load(); n > test.maxSignIns {
				t.Errorf("the fleet sent %d token requests, want at most %d", n, test.maxSignIns)
			}
		})
	}
}
