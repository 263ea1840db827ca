package temporal

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// clientSecret is an Azure credential that Entra ID rejects after it has expired.
type clientSecret struct {
	azcore.TokenCredential
	expired atomic.Bool
}

func (c *clientSecret) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if !c.expired.Load() {
		return c.TokenCredential.GetToken(ctx, options)
	}
	body := `{"error":"invalid_client","error_description":"AADSTS7000222: The client secret has expired.","error_codes":[7000222]}`
	return azcore.AccessToken{}, &azcore.ResponseError{
		StatusCode: http.StatusUnauthorized, RawResponse: &http.Response{StatusCode: http.StatusUnauthorized, Body: io.NopCloser(strings.NewReader(body))},
	}
}

// vault is the secret store that a worker's Resolve function reads.
type vault struct {
	sim    *simulator.Simulator
	secret *clientSecret
	key    simulator.APIKey
	reads  int
}

func (v *vault) rotate() {
	v.secret, v.key = &clientSecret{TokenCredential: v.sim.Credential()}, v.sim.AddAPIKey(simulator.RoleOrganizationOwner)
}

func (v *vault) resolve(context.Context, string) (*endpoint.Client, error) {
	v.reads++
	options := azcore.ClientOptions{Transport: v.sim}
	azure, err := privatelink.NewClient(v.secret, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: options}})
	if err != nil {
		return nil, err
	}
	credential, err := tidbcloud.NewCredential(v.key.Public, string(v.key.Private))
	if err != nil {
		return nil, err
	}
	tidb, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{ClientOptions: options})
	if err != nil {
		return nil, err
	}
	return endpoint.NewClient(azure, tidb, nil)
}

// TestRotation revokes a credential at different stages of a fleet. The worker must pick up the new
// credential without a restart, also if it reaches the secret store late.
func TestRotation(t *testing.T) {
	t.Parallel()
	revocations := map[string]func(*vault) error{
		"client secret": func(v *vault) error { v.secret.expired.Store(true); v.sim.ExpireCredentials(); return nil },
		"API key":       func(v *vault) error { return v.sim.RevokeAPIKey(v.key.Public) },
	}
	for credential, revoke := range revocations {
		for stage, after := range map[string]time.Duration{"creating": time.Second, "activating": 2 * time.Minute, "connected": 20 * time.Minute} {
			for _, late := range []time.Duration{0, 10 * time.Minute} {
				t.Run(fmt.Sprintf("%s while %s, %v late", credential, stage, late), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) { testRotation(t, revoke, after, late) })
				})
			}
		}
	}
}

func testRotation(t *testing.T, revoke func(*vault) error, after, late time.Duration) {
	const members = 10
	clouds := endpointtest.ForTest(t, nil)
	store := &vault{sim: clouds.Simulator}
	store.rotate()
	worker := &activities{clients: map[string]*endpoint.Client{}, resolve: store.resolve}
	specs := make([]endpoint.Spec, members)
	for i := range specs {
		specs[i] = clouds.Spec
		specs[i].EndpointID.Name = fmt.Sprint("pe-", i)
	}
	var last stepOutput
	pending, reported := changes{{Set: specs}}, false
	// stepFor takes the steps that are due within a time, as the workflow does.
	stepFor := func(d time.Duration) {
		end := time.Now().Add(d)
		for last.Step.Next.Before(end) {
			<-time.After(time.Until(last.Step.Next))
			var err error
			if last, err = runOn(t, worker, stepInput{Config: Config{LookAgainAfter: 5 * time.Minute}, Fleet: last.Fleet, Changes: pending}); err != nil {
				t.Fatal(err)
			}
			pending, reported = nil, reported || strings.Contains(last.Message, "credentials of production were rejected")
			if earliest := time.Now().Add(5 * time.Second); last.Step.Next.Before(earliest) {
				last.Step.Next = earliest
			}
		}
		<-time.After(time.Until(end))
	}

	stepFor(after)
	if err := revoke(store); err != nil {
		t.Fatal(err)
	}
	stepFor(late)
	store.rotate()
	rotated := time.Now()
	stepFor(15 * time.Minute)
	if last.Step.Ready != members || last.Step.ReadyAsOf.Before(rotated) || last.Message != "" {
		t.Errorf("15 minutes after the rotation: %+v, message %q", last.Step, last.Message)
	}
	if most := 4 + int(2*late/time.Minute); !reported || store.reads < 2 || store.reads > most {
		t.Errorf("Resolve was called %d times, want 2 to %d; the status reported the rejection: %v", store.reads, most, reported)
	}
}
