package simulator_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// checkLog compares the log of a failed test with testdata/logs/NAME.txt. The code under test drops
// its errors, so only the log can explain them.
func checkLog(t *testing.T, name string, body func(*testing.T, *endpointtest.Clouds)) {
	t.Helper()
	compareLog(t, name, logOfFailure(t, "", body))
}

func compareLog(t *testing.T, name, got string) {
	t.Helper()
	file := filepath.Join("testdata", "logs", name+".txt")
	if *update {
		succeed(t, os.WriteFile(file, []byte(got), 0o644))
	}
	want, err := os.ReadFile(file)
	succeed(t, err)
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs (-want +got):\n%s", file, diff)
	}
	const indentOfGoTest = 8
	for line := range strings.SplitSeq(got, "\n") {
		if indentOfGoTest+utf8.RuneCountInString(line) > 200 {
			t.Errorf("the line has more than 200 columns: %s", line)
		}
	}
}

func createInRegion(ctx context.Context, c *endpointtest.Clouds, region string) error {
	parameters := privatelink.PrivateEndpointParameters{Location: region, SubnetID: c.Spec.SubnetID, Service: c.ServiceID}
	poller, err := c.Azure.BeginCreatePrivateEndpoint(ctx, c.Spec.ID(), parameters, nil)
	if err == nil {
		_, err = poller.PollUntilDone(ctx, nil)
	}
	return err
}

// registerWithAddress creates, validates and registers an endpoint.
func registerWithAddress(t *testing.T, c *endpointtest.Clouds, address string) tidbcloud.PrivateEndpointConnection {
	t.Helper()
	succeed(t, createInRegion(t.Context(), c, "eastus2"))
	group := c.Simulator.Snapshot().Clusters[0].NodeGroups[0].ID
	parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: c.Spec.ID().String(), PrivateIPAddress: address}
	for range 2 {
		succeed(t, c.TiDB.ValidatePrivateEndpointConnection(t.Context(), "1", group, parameters, nil))
	}
	connection, err := c.TiDB.CreatePrivateEndpointConnection(t.Context(), "1", group, parameters, nil)
	succeed(t, err)
	return connection
}

func clientWithPrivateKey(t *testing.T, sim *simulator.Simulator, private string) *tidbcloud.Client {
	t.Helper()
	credential, err := tidbcloud.NewCredential(sim.Account().APIKey.Public, private)
	succeed(t, err)
	client, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{Transport: sim})
	succeed(t, err)
	return client
}

func TestLogShowsAzureErrors(t *testing.T) {
	t.Parallel()
	checkLog(t, "azure_errors", func(t *testing.T, c *endpointtest.Clouds) {
		_ = createInRegion(t.Context(), c, "japaneast")
		succeed(t, c.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Later: true, Code: "AllocationFailed", Body: "no capacity"}))
		_ = createInRegion(t.Context(), c, "eastus2")
		callAzure(t, c.Simulator, http.MethodDelete, c.Spec.SubnetID.String())
		_, err := c.Simulator.AddLock(c.Spec.ID().String(), simulator.LockLevelCanNotDelete)
		succeed(t, err)
		callAzure(t, c.Simulator, http.MethodDelete, c.Spec.ID().String())
	})
}

func TestLogShowsTheResourceGroupOfAWrongReference(t *testing.T) {
	t.Parallel()
	checkLog(t, "wrong_group", func(t *testing.T, c *endpointtest.Clouds) {
		c.Spec.EndpointID = c.Spec.ID()
		c.Spec.SubnetID.ResourceGroupName = "misspelled"
		_ = createInRegion(t.Context(), c, "eastus2")
	})
}

func TestLogReadsEveryErrorFormat(t *testing.T) {
	t.Parallel()
	checkLog(t, "error_formats", func(t *testing.T, c *endpointtest.Clouds) {
		for i, format := range []simulator.ErrorFormat{"details", "labeled", "message", "top-level"} {
			succeed(t, c.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{ErrorFormat: format}))
			_, _ = c.TiDB.GetCluster(t.Context(), fmt.Sprint(i+2), nil)
		}
		for _, fault := range []simulator.Fault{
			{Status: 401, Code: "AADSTS7000222"},
			{Status: 401},
			{Status: 401, Body: "<html>\n\x1b<p>Blocked by a proxy</p>\n</html>"},
			{Status: 401, Body: strings.Repeat("é", 500)},
		} {
			succeed(t, c.Simulator.InjectFault(fault))
			get(t, c.Simulator, "https://simulator.invalid/adfs/.well-known/openid-configuration")
		}
	})
}

func TestLogDistinguishesChallengesFromRejectedKeys(t *testing.T) {
	t.Parallel()
	checkLog(t, "digest", func(t *testing.T, c *endpointtest.Clouds) {
		read := func(client *tidbcloud.Client) {
			_, _ = client.GetCluster(t.Context(), "1", nil)
			time.Sleep(time.Hour) // the nonce expires
		}
		read(clientWithPrivateKey(t, c.Simulator, "wrong"))
		read(c.TiDB)
		read(c.TiDB)
		succeed(t, c.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindExpireCredentials}))
		read(c.TiDB)
		succeed(t, c.Simulator.InjectFault(simulator.Fault{Status: http.StatusUnauthorized}))
		read(c.TiDB)
		get(t, c.Simulator, "https://simulator.invalid/v1beta1/clusters/1")
		succeed(t, c.Simulator.RevokeAPIKey(c.Simulator.Account().APIKey.Public))
		read(c.TiDB)
	})
}

func TestLogOmitsChallengesWhoseHeadersWereDropped(t *testing.T) {
	t.Parallel()
	failing := &fakeT{failed: true}
	sim := simulator.ForTest(failing, &simulator.Options{Clock: simulator.Manual(), JournalBytes: 4000})
	client := clientWithPrivateKey(t, sim, string(sim.Account().APIKey.Private))
	for range 3 {
		_, err := client.NewListClustersPager(nil).NextPage(t.Context())
		succeed(t, err)
	}
	if first := sim.Journal()[0]; first.Status != http.StatusUnauthorized || first.Exchange != nil {
		t.Fatalf("the journal begins with %#v, want a challenge without its headers", first)
	}
	failing.end()
	want := "simulator: the journal:\n      0s  tidbcloud GET /v1beta1/clusters -> 200, by Go SDK (3 times, until 0s)\n"
	if got := failing.logs[0]; got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestLogKeepsNamesakesApart(t *testing.T) {
	t.Parallel()
	checkLog(t, "namesakes", func(t *testing.T, c *endpointtest.Clouds) {
		succeed(t, c.Simulator.InjectFault(simulator.Fault{Status: http.StatusConflict, Body: "busy", Times: -1}))
		const endpoints = "/providers/Microsoft.Network/privateEndpoints/"
		for range 2 {
			for _, path := range []string{
				"/subscriptions/1/resourceGroups/a" + endpoints + "unique",
				"//subscriptions/1/resourcegroups/A" + endpoints + "UNIQUE",
				"/subscriptions/1/resourceGroups/a" + endpoints + "shared",
				"/subscriptions/1/resourceGroups/b" + endpoints + "shared",
				"/subscriptions/2/resourceGroups/b" + endpoints + "shared",
				"/v1beta1/clusters/1/tidbNodeGroups/3",
				"/v1beta1/clusters/2/tidbNodeGroups/3",
				"/v1beta1/clusters/2/tidbNodeGroups/4",
			} {
				callAzure(t, c.Simulator, http.MethodDelete, path)
			}
		}
	})
}

func TestLogShowsAFailedAcceptanceThatNobodyRead(t *testing.T) {
	t.Parallel()
	checkLog(t, "failed_acceptance", func(t *testing.T, c *endpointtest.Clouds) {
		succeed(t, c.Simulator.FailNextAcceptance("1", "no capacity"))
		connection := registerWithAddress(t, c, "10.0.0.4")
		time.Sleep(time.Hour)
		_, err := c.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), "1", connection.TidbNodeGroupID, connection.PrivateEndpointConnectionID, nil)
		succeed(t, err)
	})
}

func TestLogExplainsARegistrationWithoutAnAddress(t *testing.T) {
	t.Parallel()
	var host string
	log := logOfFailure(t, "", func(t *testing.T, c *endpointtest.Clouds) {
		registerWithAddress(t, c, "")
		time.Sleep(time.Hour)
		host = c.Simulator.Snapshot().Connections[0].Host
		network := c.Simulator.Network(c.Spec.SubnetID.String())
		for _, name := range []string{host, "other.example"} {
			_, lookupErr := network.LookupHost(t.Context(), name)
			_, dialErr := network.DialContext(t.Context(), "tcp", name+":4000")
			if want := "lookup " + name + ": no such host"; fmt.Sprint(lookupErr) != want || fmt.Sprint(dialErr) != "dial tcp: "+want {
				t.Errorf("got %v and %v, want %s", lookupErr, dialErr, want)
			}
		}
	})
	want := fmt.Sprintf(` 1h0m20s  lookup %[1]s from virtualNetworks/vnet: %[2]s
 1h0m20s  dial %[1]s:4000 from virtualNetworks/vnet: %[2]s
 1h0m20s  dial other.example:4000 from virtualNetworks/vnet: lookup other.example: no such host
`, host, "the registration of endpoint tidb has no IP address")
	if _, got, _ := strings.Cut(log, dialsHeading); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
