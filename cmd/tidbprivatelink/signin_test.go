package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

// TestSignInWithoutSecret checks that the CLI signs in to a simulator server with a workload
// identity and with an App Service managed identity.
func TestSignInWithoutSecret(t *testing.T) {
	t.Parallel()
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("e30.eyJzdWIiOiJwb2QifQ.c2ln"), 0o600); err != nil {
		t.Fatal(err)
	}
	env := slices.DeleteFunc(environmentOf(sim, server.URL), func(v string) bool {
		return strings.HasPrefix(v, "AZURE_CLIENT_SECRET=") || strings.HasPrefix(v, "AZURE_TOKEN_CREDENTIALS=")
	})
	for name, more := range map[string][]string{
		"workload": {"AZURE_TOKEN_CREDENTIALS=WorkloadIdentityCredential", "AZURE_FEDERATED_TOKEN_FILE=" + token},
		"managed":  {"AZURE_TOKEN_CREDENTIALS=ManagedIdentityCredential", "IDENTITY_ENDPOINT=" + server.URL + "/metadata/identity/oauth2/token", "IDENTITY_HEADER=" + string(sim.Account().ClientSecret)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := process(t, append(more, env...), "status", "-o", "json")
			if out, err := c.CombinedOutput(); codeOf(t, err, c) != exit.Done || !strings.Contains(string(out), `"state": "Active"`) {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

func TestDebugLogsRequestsWithoutSecrets(t *testing.T) {
	t.Parallel()
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	out, err := process(t, environmentOf(sim, server.URL), "status", "--debug").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{`POST \S+/token -> 200`, `GET \S+/v1beta1/clusters/\S+ -> 200`, `GET \S+/privateEndpoints/connected\?api-version=\S+ -> 200`, "Note: this run is simulated"} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("no line matches %q:\n%s", want, out)
		}
	}
	for _, secret := range []string{string(sim.Account().ClientSecret), string(sim.Account().APIKey.Private), "Bearer", "Digest"} {
		if strings.Contains(string(out), secret) {
			t.Errorf("the log contains %q", secret)
		}
	}
}

// TestTenantAppliesToTheAzureTools replaces az and azd with scripts that record their arguments.
func TestTenantAppliesToTheAzureTools(t *testing.T) {
	t.Parallel()
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	for tool, credential := range map[string]string{"az": "AzureCLICredential", "azd": "AzureDeveloperCLICredential"} {
		directory := t.TempDir()
		record := testhome.SignedOutTool(t, directory, tool)
		out, _ := process(t, append(environmentOf(sim, server.URL), "AZURE_TOKEN_CREDENTIALS="+credential, "PATH="+testhome.ToolPath(directory)), "status").CombinedOutput()
		arguments, err := os.ReadFile(record)
		if err != nil || !strings.Contains(string(arguments), " "+sim.Account().TenantID) {
			t.Errorf("%s was called with %q: %v\n%s", tool, arguments, err, out)
		}
	}
}
