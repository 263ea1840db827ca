package endpointenv_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// signInRecorder passes every request to a simulator. It records where tokens are requested, and where they are used.
type signInRecorder struct {
	sim  *simulator.Simulator
	seen signIn
}

type signIn struct{ Authority, Proof, Manager string }

func (r *signInRecorder) Do(req *http.Request) (*http.Response, error) {
	switch {
	case strings.HasPrefix(req.URL.Path, "/subscriptions/"):
		r.seen.Manager = req.URL.Host
	case strings.HasSuffix(req.URL.Path, "/token"):
		r.seen.Authority, r.seen.Proof = req.URL.Host, proofOf(req)
	}
	return r.sim.Do(req)
}

// proofOf returns the form field with which a token request authenticates.
func proofOf(req *http.Request) string {
	if req.Method == http.MethodGet {
		return "managed identity"
	}
	text, _ := io.ReadAll(req.Body)
	req.Body = io.NopCloser(bytes.NewReader(text))
	if form, _ := url.ParseQuery(string(text)); form.Has("client_assertion") {
		return "client_assertion"
	}
	return "client_secret"
}

func TestEachURLVariableHasItsOwnDefault(t *testing.T) {
	const publicAuthority, publicManager = "login.microsoftonline.com", "management.azure.com"
	const authority, manager = "login.microsoftonline.us", "manager.example"
	for _, test := range []struct {
		authority, manager string // the hosts in the variables
		cloud              cloud.Configuration
		want               signIn
	}{
		{want: signIn{Authority: publicAuthority, Manager: publicManager}},
		{manager: manager, want: signIn{Authority: publicAuthority, Manager: manager}},
		{authority: authority, want: signIn{Authority: authority, Manager: publicManager}},
		{authority: authority, manager: manager, want: signIn{Authority: authority, Manager: manager}},
		{cloud: cloud.Configuration{Services: cloud.AzurePublic.Services}, want: signIn{Authority: publicAuthority, Manager: publicManager}},
	} {
		for _, proof := range []string{"client_secret", "client_assertion"} {
			t.Run(fmt.Sprint(test.authority, ",", test.manager, ",", len(test.cloud.Services), ",", proof), func(t *testing.T) {
				clouds := endpointtest.ForTest(t, nil)
				env := environment(clouds.Simulator, "")
				// The chain includes the managed identity, but no tool that could reach a real service.
				env["AZURE_TOKEN_CREDENTIALS"] = "prod"
				env["AZURE_AUTHORITY_HOST"], env["ARM_ENDPOINT"], env["AZURE_FEDERATED_TOKEN_FILE"] = httpsURL(test.authority), httpsURL(test.manager), ""
				if proof == "client_assertion" {
					env["AZURE_CLIENT_SECRET"], env["AZURE_FEDERATED_TOKEN_FILE"] = "", writeFile(t, "e30.eyJzdWIiOiJwb2QifQ.c2ln")
				}
				for name, value := range env {
					if t.Setenv(name, value); value == "" {
						_ = os.Unsetenv(name) // azidentity distinguishes an empty variable
					}
				}

				recorder := &signInRecorder{sim: clouds.Simulator}
				config, err := endpointenv.Load(&endpointenv.LoadOptions{Transport: recorder, Cloud: test.cloud})
				if err != nil {
					t.Fatal(err)
				}
				client, err := config.NewClient(nil)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := client.Plan(t.Context(), clouds.Spec, nil); err != nil {
					t.Error(err)
				}
				test.want.Proof = proof
				if diff := cmp.Diff(test.want, recorder.seen); diff != "" {
					t.Errorf("the sign-in differs (-want +got):\n%s", diff)
				}
			})
		}
	}
}

// This test follows the comment of Config.ClientOptions.
func TestOwnCredentialWithACustomAuthority(t *testing.T) {
	n := newNetwork(t, "h2")
	config, err := endpointenv.Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := config.ClientOptions.Cloud.ActiveDirectoryAuthorityHost; got != "" {
		t.Errorf("the options contain the authority %q, want none", got)
	}
	options := config.ClientOptions
	options.Cloud.ActiveDirectoryAuthorityHost = os.Getenv("AZURE_AUTHORITY_HOST")
	account := n.Simulator.Account()
	config.AzureCredential, err = azidentity.NewClientSecretCredential(account.TenantID, account.ClientID, string(account.ClientSecret),
		&azidentity.ClientSecretCredentialOptions{ClientOptions: options, DisableInstanceDiscovery: true})
	if err != nil {
		t.Fatal(err)
	}
	client, err := config.NewClient(nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Azure().GetSubnet(t.Context(), n.Spec.SubnetID, nil); err != nil {
		t.Error(err)
	}
}

func httpsURL(host string) string {
	if host == "" {
		return ""
	}
	return "https://" + host
}
