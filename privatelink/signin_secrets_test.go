package privatelink_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// entraQuotingTheClient is Microsoft Entra ID for an unknown application, whose ID it repeats (reported).
func entraQuotingTheClient(clientID string) transportFunc {
	return func(req *http.Request) (*http.Response, error) {
		if req.Method != http.MethodPost {
			return simulator.New(nil).Do(req) // for the discovery documents
		}
		return respond(req, 400, fmt.Sprintf(`{"error":"unauthorized_client","error_codes":[700016],"error_description":"AADSTS700016: No application '%s'."}`, clientID))
	}
}

// The secrets are made up. They are assembled from parts, so that scanners do not report them.
func TestMisplacedSecretIsNotShown(t *testing.T) {
	tenant := simulator.New(nil).Account().TenantID
	const guid = "11111111-2222-3333-4444-555555555555"
	body := strings.Repeat("madeUp", 12)
	clientSecret := "abc8" + "Q~" + body[:34]
	for name, test := range map[string]struct{ variable, value, want string }{
		"client secret":       {"AZURE_CLIENT_ID", clientSecret, "No application '[redacted secret]'"},
		"wrong client ID":     {"AZURE_CLIENT_ID", guid, "No application '" + guid + "'"},
		"token":               {"AZURE_FEDERATED_TOKEN_FILE", "eyJ" + "hbGc." + "eyJ" + body + ".c2ln", "[redacted secret]"},
		"private key":         {"AZURE_CLIENT_CERTIFICATE_PATH", "-----BEGIN " + "PRIVATE KEY-----\n" + body + "\n-----END " + "PRIVATE KEY-----", "[redacted secret]"},
		"wrapped certificate": {"AZURE_CLIENT_CERTIFICATE_PATH", "MII" + body + "\n" + body, "[redacted secret]"},
		"wrong path":          {"AZURE_CLIENT_CERTIFICATE_PATH", filepath.Join("missing", "absent.pem"), "absent.pem"},
	} {
		t.Run(name, func(t *testing.T) {
			env := map[string]string{"AZURE_TENANT_ID": tenant, "AZURE_CLIENT_ID": "client", "AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential", test.variable: test.value}
			switch test.variable {
			case "AZURE_CLIENT_ID":
				env["AZURE_CLIENT_SECRET"] = "swapped"
			case "AZURE_FEDERATED_TOKEN_FILE":
				env["AZURE_TOKEN_CREDENTIALS"] = "WorkloadIdentityCredential"
			}
			got := machine{env: env, metadata: entraQuotingTheClient(test.value)}.signIn(t)
			if text := fmt.Sprintf("%v %+v", got, got.Err); !strings.Contains(got.Found, test.want) || strings.Contains(text, "madeUp") {
				t.Errorf("got %q, want %q and no secret", text, test.want)
			}
		})
	}
}

// The error is transient, because a sidecar can write the file later.
func TestUnreadableTokenFileIsNotBlamedOnTheNetwork(t *testing.T) {
	env := map[string]string{
		"AZURE_TENANT_ID": simulator.New(nil).Account().TenantID, "AZURE_CLIENT_ID": "client",
		"AZURE_FEDERATED_TOKEN_FILE": filepath.Join(t.TempDir(), "azure-identity-token"),
	}
	got := machine{env: env, metadata: entraQuotingTheClient("client")}.signIn(t)
	checkSignInError(t, got, privatelink.ErrTemporary, "azure-identity-token")
	if want := "check that the federated token file exists and is readable. AZURE_FEDERATED_TOKEN_FILE must contain its path, not the token"; got.Remedy != want {
		t.Errorf("got the remedy %q, want %q", got.Remedy, want)
	}
}
