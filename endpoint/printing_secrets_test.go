package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/reach"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// marker is part of every value that a failed assertion must not print.
const marker = "orange-marker"

// markedAzure is a credential and a transport. Its secret and its tokens contain the marker.
type markedAzure struct {
	sim    *simulator.Simulator
	secret string
}

func (m markedAzure) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	token, err := m.sim.Credential().GetToken(ctx, options)
	token.Token += marker
	return token, err
}

// Do returns a response that refers to its request and its connection, as net/http does.
func (m markedAzure) Do(req *http.Request) (*http.Response, error) {
	plain := req.Clone(req.Context())
	plain.Header.Set("Authorization", strings.TrimSuffix(req.Header.Get("Authorization"), marker))
	resp, err := m.sim.Do(plain)
	if err == nil {
		resp.Request, resp.Body = req, markedBody{resp.Body, []byte(marker)}
	}
	return resp, err
}

type markedBody struct {
	io.ReadCloser
	buffer []byte
}

// markedClouds has a client whose credentials and transport contain the marker.
type markedClouds struct {
	*endpointtest.Clouds
	t *testing.T
}

func newMarkedClouds(t *testing.T) markedClouds {
	// With a speed, the client's clock also refers to the simulator.
	c := markedClouds{t: t, Clouds: endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{
		Clock: simulator.Speed(10), APIKey: simulator.APIKey{Public: "public", Private: marker},
	}})}
	azure := markedAzure{c.Simulator, marker}
	c.EndpointOptions.Transport = azure
	c.signInWith(azure)
	return c
}

func (c markedClouds) signInWith(credential azcore.TokenCredential) {
	client, err := endpoint.NewClientWithCredentials(credential, c.TiDBCredential, &c.EndpointOptions)
	c.hides(client, err)
	c.Client, c.Azure, c.TiDB = client, client.Azure(), client.TiDB()
}

// hides checks the result of a call that must succeed.
func (c markedClouds) hides(value any, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
	if path := reach.PathTo(value, marker); path != "" {
		c.t.Errorf("a failed assertion can print %s", path)
	}
}

func (c markedClouds) hidesError(err, want error) {
	c.t.Helper()
	if !errors.Is(err, want) {
		c.t.Fatalf("got %v, want %v", err, want)
	}
	c.hides(err, nil)
}

// hidesPoller checks a poller, and each response, until the operation has ended.
func hidesPoller[T any](c markedClouds, poller *runtime.Poller[T], err error) {
	c.t.Helper()
	c.hides(poller, err)
	c.hides(poller.Poll(c.t.Context()))
	c.hides(poller.PollUntilDone(c.t.Context(), nil))
	c.hides(poller, nil)
}

func TestReflectionReachesNoSecret(t *testing.T) {
	for want, value := range map[string]any{
		"*endpoint_test.markedAzure.secret":   &markedAzure{secret: marker},
		"[]endpoint_test.markedBody[].buffer": []markedBody{{buffer: []byte(marker)}},
		"map[string]int[key]":                 map[string]int{marker: 1},
	} {
		if got := reach.PathTo(value, marker); got != want {
			t.Fatalf("the walk found %q, want %q", got, want)
		}
	}
	for name, check := range map[string]func(markedClouds, context.Context){
		"endpoint": markedClouds.checkResults, "caches": markedClouds.checkCaches, "fleetfile": markedClouds.checkFleetFile,
		"broken responses": markedClouds.checkBrokenResponses,
		"privatelink":      markedClouds.checkAzure, "tidbcloud": markedClouds.checkTiDBCloud, "sign-in": markedClouds.checkSignIn,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { check(newMarkedClouds(t), t.Context()) })
		})
	}
}

func (c markedClouds) checkResults(ctx context.Context) {
	client, spec, fleet := c.Client, c.Spec, new(endpoint.Fleet)
	c.hides(fleet, fleet.Set(spec))
	c.hides(client.StepFleet(ctx, fleet, nil))
	c.hides(fleet, nil) // with a creation in progress
	c.hides(client.Connect(ctx, spec, nil))
	c.hides(slices.Collect(client.ConnectAll(ctx, []endpoint.Spec{spec}, nil)), nil)
	c.hides(client.Service(ctx, spec.NodeGroup, nil))
	c.hides(client.List(ctx, nil))
	c.hides(client.Plan(ctx, spec, nil))
	c.hides(client.Inspect(ctx, spec, nil))
	c.hides(client.Reconcile(ctx, spec, nil))
	c.hides(client.Audit(ctx, endpoint.AuditScope{SubscriptionIDs: []string{spec.SubnetID.SubscriptionID}, ClusterIDs: []string{spec.NodeGroup.Cluster}}, nil))
	c.hides(c.Simulator.AddLock(spec.ID().String(), simulator.LockLevelCanNotDelete))
	c.hidesError(client.Disconnect(ctx, spec, nil), endpoint.ErrLocked)
}

// Concurrent calls change what the client remembers about other endpoints, so printing that can crash.
func (c markedClouds) checkCaches(ctx context.Context) {
	other := c.Spec
	other.EndpointID.Name = marker
	ep, err := c.Client.Connect(ctx, other, nil)
	c.hides(c.Client, err)
	c.hides(c.Client, ep.Refresh(ctx, nil))
	short, cancel := context.WithTimeout(ctx, c.Simulator.Real(5*time.Second))
	defer cancel()
	if err := c.Client.Disconnect(short, other, nil); !errors.Is(err, endpoint.ErrInterrupted) {
		c.t.Fatalf("got %v, want an unfinished deletion", err)
	}
	c.hides(c.Client.Connect(ctx, c.Spec, nil))
}

func (c markedClouds) checkFleetFile(ctx context.Context) {
	text := fmt.Sprintf("endpoints: [{endpoint: orders, cluster: %q, subnet: %q}]", c.Spec.NodeGroup.Cluster, c.Spec.SubnetID)
	file, err := fleetfile.Read(strings.NewReader(text))
	c.hides(file, err)
	plan, err := fleetfile.NewPlan(ctx, c.Client, file, nil)
	c.hides(plan, err)
	c.hides(plan.Apply(ctx, nil))
	c.hides(fleetfile.Export(ctx, c.Client, nil))
}

func (c markedClouds) checkAzure(ctx context.Context) {
	id := c.Spec.ID()
	c.hides(c.Client.Connect(ctx, c.Spec, nil))
	pager := c.Azure.NewListPrivateEndpointsPager(id.SubscriptionID, nil)
	c.hides(pager.NextPage(ctx))
	c.hides(pager, nil)
	update, err := c.Azure.BeginUpdatePrivateEndpointTags(ctx, id, map[string]string{"team": "data"}, nil)
	hidesPoller(c, update, err)
	deletion, err := c.Azure.BeginDeletePrivateEndpoint(ctx, id, nil)
	c.hides(deletion, err)
	token, err := deletion.ResumeToken()
	c.hides(token, err)
	deletion, err = c.Azure.BeginDeletePrivateEndpoint(ctx, id, &privatelink.BeginDeletePrivateEndpointOptions{ResumeToken: token})
	hidesPoller(c, deletion, err)
	_, err = c.Azure.GetPrivateEndpoint(ctx, id, nil)
	c.hidesError(err, privatelink.ErrNotFound)
}

// azcore replaces the body of a response only if it can read all of it.
func (c markedClouds) checkBrokenResponses(ctx context.Context) {
	c.hides(c.Client.Service(ctx, c.Spec.NodeGroup, nil)) // answers the Digest challenge
	for _, kind := range []simulator.FaultKind{simulator.FaultKindTruncate, simulator.FaultKindGarble, simulator.FaultKindLoseReply} {
		c.hides(c.Client, c.Simulator.InjectFault(simulator.Fault{Kind: kind, Times: -1}))
		_, err := c.Azure.GetSubnet(ctx, c.Spec.SubnetID, nil)
		c.hidesError(err, privatelink.ErrTemporary)
		fleet := new(endpoint.Fleet)
		c.hides(fleet, fleet.Set(c.Spec))
		c.hides(c.Client.StepFleet(ctx, fleet, nil))
		c.hides(fleet, nil)
		c.Simulator.ClearFaults()
	}
}

func (c markedClouds) checkTiDBCloud(ctx context.Context) {
	pager := c.TiDB.NewListClustersPager(nil)
	page, err := pager.NextPage(ctx)
	c.hides(pager, err)
	cluster := page.Clusters[0]
	cluster.DisplayName, cluster.RootPassword = "second", marker
	creation, err := c.TiDB.BeginCreateCluster(ctx, cluster, nil)
	hidesPoller(c, creation, err)
	c.hidesError(c.TiDB.ResetRootPassword(ctx, "404", marker, nil), tidbcloud.ErrNotFound)
}

func (c markedClouds) checkSignIn(ctx context.Context) {
	account := c.Simulator.Account()
	wrong, err := azidentity.NewClientSecretCredential(account.TenantID, account.ClientID, marker,
		&azidentity.ClientSecretCredentialOptions{ClientOptions: c.ClientOptions})
	if err != nil {
		c.t.Fatal(err)
	}
	chain, err := azidentity.NewChainedTokenCredential([]azcore.TokenCredential{wrong}, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, credential := range []azcore.TokenCredential{wrong, chain} {
		c.signInWith(credential)
		_, err = c.Client.Connect(ctx, c.Spec, nil)
		c.hidesError(err, endpoint.ErrAuthentication)
		if !errors.As(err, new(*azidentity.AuthenticationFailedError)) {
			c.t.Errorf("got %v, want an error that wraps azidentity's", err)
		}
	}
}
