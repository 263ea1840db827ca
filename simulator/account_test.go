package simulator_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/google/go-cmp/cmp"
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// status returns the status of the reply to a GET with this authorization.
func status(t *testing.T, transport http.RoundTripper, url, authorization string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	resp, err := transport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	return resp.StatusCode
}

// TestAdopt checks that a client that signed in to one world can continue in another,
// with the same seed or not, and in a world loaded from what the other saved.
func TestAdopt(t *testing.T) {
	t.Parallel()
	for name, seed := range map[string]uint64{"same seed": 1, "other seed": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := simulator.New(&simulator.Options{Clock: simulator.Manual(), Seed: 1})
			old.Advance(1000 * time.Hour)
			token, err := old.Credential().GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
			if err != nil {
				t.Fatal(err)
			}
			sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual(), Seed: seed, Record: true})
			before := sim.AddCluster(simulator.Cluster{})
			sim.Adopt(old)
			sim.Adopt(old)
			sim.Adopt(sim)
			// A token of the new world does not displace one of the old.
			if _, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}}); err != nil {
				t.Fatal(err)
			}
			key := old.Account().APIKey
			signs := func(sim *simulator.Simulator) http.RoundTripper {
				return &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: sim}
			}
			if got := status(t, signs(sim), "https://dedicated.tidbapi.com/v1beta1/clusters/"+before.ClusterID, ""); got != 200 {
				t.Errorf("the old key: %d", got)
			}
			for _, subscription := range []string{old.Account().SubscriptionID, sim.Account().SubscriptionID} {
				if got := status(t, sim, "https://management.azure.com/subscriptions/"+subscription+"?api-version=2022-12-01", "Bearer "+token.Token); got != 200 {
					t.Errorf("the old token in %s: %d", subscription, got)
				}
			}
			if got := status(t, sim, "https://login.microsoftonline.com/"+old.Account().TenantID+"/v2.0/.well-known/openid-configuration", ""); got != 200 {
				t.Errorf("the old tenant: %d", got)
			}
			sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: old.Account().SubscriptionID})
			var file bytes.Buffer
			if err := sim.Save(&file); err != nil {
				t.Fatal(err)
			}
			loaded, err := simulator.Load(&file, &simulator.Options{Clock: simulator.Manual()})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(comparable(sim), comparable(loaded)); diff != "" {
				t.Errorf("the loaded world differs (-saved +loaded):\n%s", diff)
			}
			if got := status(t, signs(loaded), "https://dedicated.tidbapi.com/v1beta1/clusters/"+before.ClusterID, ""); got != 200 {
				t.Errorf("the old key in the loaded world: %d", got)
			}
			sim.Advance(time.Hour)
			if got := status(t, sim, "https://management.azure.com/subscriptions/"+old.Account().SubscriptionID+"?api-version=2022-12-01", "Bearer "+token.Token); got != 401 {
				t.Errorf("the old token an hour later: %d, want it to expire", got)
			}
		})
	}
}

// A token is valid for Azure Resource Manager only if it was requested for one of ARM's
// names or for the address at which ARM was found.
func TestTokenAudience(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	account := sim.Account()
	// issued is a token of the token endpoint, or of the simulator's own credential.
	issued := map[string]func(scope string) string{
		"token endpoint": func(scope string) string {
			resp, err := http.PostForm(server.URL+"/"+account.TenantID+"/oauth2/v2.0/token", url.Values{
				"grant_type": {"client_credentials"}, "client_id": {account.ClientID}, "client_secret": {string(account.ClientSecret)}, "scope": {scope},
			})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = resp.Body.Close() }()
			var body struct {
				Token string `json:"access_token"`
			}
			if err := json.NewDecoder(resp.Body).Decode(&body); err != nil || body.Token == "" {
				t.Fatalf("scope %q: %s, %v", scope, resp.Status, err)
			}
			return body.Token
		},
		"credential": func(scope string) string {
			token, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{scope}})
			if err != nil {
				t.Fatal(err)
			}
			return token.Token
		},
	}
	// Without an audience, and under another address than the one it was asked for.
	for how, want := range map[string]int{"token endpoint": 200, "credential": 401} {
		r, err := http.NewRequest("GET", server.URL+"/subscriptions/"+account.SubscriptionID+"?api-version=2022-12-01", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = "sim.example"
		r.Header.Set("Authorization", "Bearer "+issued[how](server.URL+"/.default"))
		if status, _ := do(t, r); status != want {
			t.Errorf("by another name of the server, with a token of the %s: %d, want %d", how, status, want)
		}
		r.Header.Set("Authorization", "Bearer "+issued["credential"](""))
		if status, _ := do(t, r); status != 401 {
			t.Errorf("without an audience: %d, want 401", status)
		}
	}
	for audience, want := range map[string]int{
		"https://management.azure.com":         200,
		"https://management.azure.com/":        200,
		"https://management.core.windows.net":  200,
		"https://management.core.windows.net/": 200,
		server.URL:                             200,
		server.URL + "/":                       200,
		"https://vault.azure.net":              401,
		"https://graph.microsoft.com":          401,
		"https://management.azure.com.evil":    401,
		"HTTPS://MANAGEMENT.AZURE.COM":         401,
		"https://management.azure.com//":       401,
	} {
		for how, issue := range issued {
			r, err := http.NewRequest("GET", server.URL+"/subscriptions/"+account.SubscriptionID+"?api-version=2022-12-01", nil)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+issue(audience+"/.default"))
			resp, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			var body struct {
				Error struct{ Code, Message string }
			}
			err = json.NewDecoder(resp.Body).Decode(&body)
			_ = resp.Body.Close()
			if err != nil || resp.StatusCode != want {
				t.Errorf("%s by the %s: %s %+v, %v, want %d", audience, how, resp.Status, body, err, want)
			}
			if want == 401 && (body.Error.Code != "InvalidAuthenticationTokenAudience" || !strings.Contains(body.Error.Message, "'"+audience+"'") ||
				!strings.Contains(body.Error.Message, "'https://management.core.windows.net/','https://management.core.windows.net',") ||
				!strings.Contains(resp.Header.Get("WWW-Authenticate"), "wrong audience")) {
				t.Errorf("%s by the %s: %v %q does not say what is wrong", audience, how, body, resp.Header.Get("WWW-Authenticate"))
			}
		}
	}
}

// do sends a request over the network and returns the status and the body.
func do(t *testing.T, r *http.Request) (int, string) {
	t.Helper()
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(body)
}

// A token's lifetime is measured in real time, however fast the world's clock runs,
// because clients renew tokens by their own clocks.
func TestTokenLifetime(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		clock  simulator.Clock
		passes time.Duration // simulated
		status int
	}{
		"just alive":              {simulator.Manual(), time.Hour - time.Second, 200},
		"expired":                 {simulator.Manual(), time.Hour, 401},
		"alive at sixty times":    {simulator.Speed(60), 59 * time.Hour, 200},
		"expired at sixty times":  {simulator.Speed(60), 60 * time.Hour, 401},
		"expired at normal speed": {simulator.Speed(1), time.Hour, 401},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.ForTest(t, &simulator.Options{Clock: test.clock})
			account := sim.Account()
			form := url.Values{"grant_type": {"client_credentials"}, "client_id": {account.ClientID}, "client_secret": {string(account.ClientSecret)}, "scope": {"https://management.azure.com/.default"}}
			r, err := http.NewRequest("POST", "https://login.microsoftonline.com/"+account.TenantID+"/oauth2/v2.0/token", strings.NewReader(form.Encode()))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			resp, err := sim.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			var token struct {
				Value   string `json:"access_token"`
				Seconds int    `json:"expires_in"`
			}
			if err := json.NewDecoder(resp.Body).Decode(&token); err != nil || token.Seconds != 3600 {
				t.Fatalf("token %+v, %v, want one of 3600 seconds", token, err)
			}
			sim.Advance(test.passes)
			if r, err = http.NewRequest("GET", "https://management.azure.com/subscriptions?api-version=2022-12-01", nil); err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+token.Value)
			if resp, err = sim.Do(r); err != nil || resp.StatusCode != test.status {
				t.Errorf("status %d, %v, want %d", resp.StatusCode, err, test.status)
			}
		})
	}
}

// TestFederationServices signs in as the Azure CLI does in a cloud that it does not
// know: the first metadata leads to an AD FS authority, and the authority issues
// tokens.
func TestFederationServices(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	account := sim.Account()
	client := &http.Client{Transport: sim}
	get := func(link string, into any) {
		t.Helper()
		resp, err := client.Get(link)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = resp.Body.Close() }()
		if err := json.NewDecoder(resp.Body).Decode(into); err != nil || resp.StatusCode != 200 {
			t.Fatalf("GET %s: %d, %v", link, resp.StatusCode, err)
		}
	}
	const host = "https://127.0.0.1:8443"
	var metadata struct {
		GraphEndpoint  string
		Authentication struct {
			LoginEndpoint string
			Audiences     []string
		}
	}
	get(host+"/metadata/endpoints?api-version=2015-01-01", &metadata)
	if metadata.GraphEndpoint == "" || metadata.Authentication.LoginEndpoint != host+"/adfs" || len(metadata.Authentication.Audiences) == 0 {
		t.Fatalf("metadata %+v", metadata)
	}
	var authority struct {
		Token     string `json:"token_endpoint"`
		Authorize string `json:"authorization_endpoint"`
	}
	get(metadata.Authentication.LoginEndpoint+"/.well-known/openid-configuration", &authority)
	if authority.Token != host+"/adfs/oauth2/token" || authority.Authorize != host+"/adfs/oauth2/authorize" {
		t.Fatalf("authority %+v", authority)
	}
	for name, test := range map[string]struct {
		secret string
		want   int
	}{
		"right": {string(account.ClientSecret), 200}, "wrong": {"wrong", 401},
	} {
		form := url.Values{"grant_type": {"client_credentials"}, "client_id": {account.ClientID}, "client_secret": {test.secret}, "scope": {metadata.Authentication.Audiences[0] + "/.default"}}
		resp, err := client.PostForm(authority.Token, form)
		if err != nil {
			t.Fatal(err)
		}
		var token struct {
			Value string `json:"access_token"`
		}
		err = json.NewDecoder(resp.Body).Decode(&token)
		_ = resp.Body.Close()
		if err != nil || resp.StatusCode != test.want || (token.Value != "") != (test.want == 200) {
			t.Fatalf("%s secret: %d, %v, want %d", name, resp.StatusCode, err, test.want)
		}
		if token.Value == "" {
			continue
		}
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, host+"/subscriptions/"+account.SubscriptionID+"?api-version=2022-12-01", strings.NewReader(""))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token.Value)
		if resp, err := client.Do(r); err != nil || resp.StatusCode != 200 {
			t.Errorf("with the token: %v, %v", resp, err)
		}
	}
}

// digester signs requests itself, without a client library.
type digester struct {
	t   *testing.T
	sim *simulator.Simulator
	key simulator.APIKey
}

// get sends a GET for the target and returns the status and the challenge, or nil if
// there is none.
func (d *digester) get(target, authorization string) (int, *digest.Challenge) {
	d.t.Helper()
	r, err := http.NewRequest("GET", "https://dedicated.tidbapi.com"+target, nil)
	if err != nil {
		d.t.Fatal(err)
	}
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	resp, err := d.sim.Do(r)
	if err != nil {
		d.t.Fatal(err)
	}
	_ = resp.Body.Close()
	challenge, err := digest.FindChallenge(resp.Header)
	if (err == nil) != (resp.StatusCode == http.StatusUnauthorized) {
		d.t.Fatalf("status %d with the challenge %v, %v", resp.StatusCode, challenge, err)
	}
	return resp.StatusCode, challenge
}

// challenge returns the challenge to an unsigned request.
func (d *digester) challenge() *digest.Challenge {
	_, challenge := d.get("/v1beta1/clusters", "")
	return challenge
}

// sign returns the header for a GET of the target.
func (d *digester) sign(challenge *digest.Challenge, target string, count int) string {
	d.t.Helper()
	credentials, err := digest.Digest(challenge, digest.Options{
		Method: "GET", URI: target, Count: count, Cnonce: "0a4f113b", Username: d.key.Public, Password: string(d.key.Private),
	})
	if err != nil {
		d.t.Fatal(err)
	}
	return credentials.String()
}

func TestDigest(t *testing.T) {
	t.Parallel()
	const path = "/v1beta1/clusters"
	with := func(change func(*digest.Challenge)) func(*digester) string {
		return func(d *digester) string {
			challenge := d.challenge()
			change(challenge)
			return d.sign(challenge, path, 1)
		}
	}
	edit := func(old, new string) func(*digester) string {
		return func(d *digester) string { return strings.Replace(d.sign(d.challenge(), path, 1), old, new, 1) }
	}
	for name, test := range map[string]struct {
		authorization func(*digester) string
		status        int
		stale         bool
	}{
		"MD5":                {with(func(*digest.Challenge) {}), 200, false},
		"SHA-256":            {with(func(c *digest.Challenge) { c.Algorithm = "SHA-256" }), 200, false},
		"no header":          {func(*digester) string { return "" }, 401, false},
		"basic":              {func(*digester) string { return "Basic YTpi" }, 401, false},
		"garbage":            {func(*digester) string { return "Digest =,=" }, 401, false},
		"unknown key":        {func(d *digester) string { d.key.Public = "nobody"; return d.sign(d.challenge(), path, 1) }, 401, false},
		"wrong private key":  {func(d *digester) string { d.key.Private = "wrong"; return d.sign(d.challenge(), path, 1) }, 401, false},
		"other URI":          {func(d *digester) string { return d.sign(d.challenge(), path+"?pageSize=1", 1) }, 401, false},
		"other realm":        {with(func(c *digest.Challenge) { c.Realm = "elsewhere" }), 401, false},
		"nonce of one's own": {with(func(c *digest.Challenge) { c.Nonce = strings.Repeat("0", 32) }), 401, true},
		"no quality":         {edit("qop=auth", "qop=auth-int"), 401, false},
		"other algorithm":    {edit("algorithm=MD5", "algorithm=MD5-sess"), 401, false},
		"count of nothing":   {edit("nc=00000001", "nc=00000000"), 401, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.ForTest(t, nil)
			d := &digester{t, sim, sim.Account().APIKey}
			status, challenge := d.get(path, test.authorization(d))
			if status != test.status || challenge != nil && challenge.Stale != test.stale {
				t.Errorf("status %d, challenge %v, want %d and stale=%v", status, challenge, test.status, test.stale)
			}
		})
	}
}

// Programs send in parallel, so the counts of a nonce arrive in any order. Each count
// is valid for one request, and a nonce for a limited time.
func TestDigestNonces(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const path = "/v1beta1/clusters"
		sim := simulator.ForTest(t, nil)
		d := &digester{t, sim, sim.Account().APIKey}
		challenge := d.challenge()
		for _, step := range []struct{ count, status int }{{3, 200}, {1, 200}, {2, 200}, {3, 401}, {1, 401}, {900, 200}, {1 << 30, 401}} {
			status, fresh := d.get(path, d.sign(challenge, path, step.count))
			if status != step.status {
				t.Errorf("count %d: status %d, want %d", step.count, status, step.status)
			}
			if fresh != nil && (fresh.Nonce == challenge.Nonce || !fresh.Stale) {
				t.Errorf("count %d: challenge %v, want a fresh nonce that is marked stale", step.count, fresh)
			}
		}
		if one, other := d.challenge(), d.challenge(); one.Nonce == other.Nonce {
			t.Errorf("the nonce %s was handed out twice", one.Nonce)
		}
		time.Sleep(11 * time.Minute)
		status, fresh := d.get(path, d.sign(challenge, path, 4))
		if status != 401 || !fresh.Stale {
			t.Errorf("old nonce: status %d, challenge %v, want a stale one", status, fresh)
		}
		if status, _ := d.get(path, d.sign(fresh, path, 1)); status != 200 {
			t.Errorf("its successor: status %d", status)
		}
	})
}

const (
	podToken         = "e30.eyJpc3MiOiJodHRwczovL29pZGMuZXhhbXBsZS5jb20iLCJzdWIiOiJzeXN0ZW06c2VydmljZWFjY291bnQ6YTpiIn0.c2lnbmVk"
	managementScope  = "https://management.azure.com/.default"
	machineTokenPath = "/metadata/identity/oauth2/token"
)

// opens fails the test unless a token lists the account's subscription.
func opens(t *testing.T, sim *simulator.Simulator, token string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://management.azure.com/subscriptions/"+sim.Account().SubscriptionID+"?api-version=2022-12-01", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	if resp, err := sim.Do(r); err != nil || resp.StatusCode != http.StatusOK {
		t.Errorf("with the token: %v, %v", resp, err)
	}
}

// TestWorkloadIdentity signs in as a program in a pod does, with the token of its service account.
func TestWorkloadIdentity(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ token, refusal string }{
		"a pod's token":   {podToken + "\n", ""},
		"an empty file":   {"", "AADSTS7000218"},
		"no token":        {"secret", "AADSTS50027"},
		"without subject": {"e30.e30.c2ln", "AADSTS50027"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := simulator.ForTest(t, nil)
			file := filepath.Join(t.TempDir(), "token")
			if err := os.WriteFile(file, []byte(test.token), 0o600); err != nil {
				t.Fatal(err)
			}
			credential, err := azidentity.NewWorkloadIdentityCredential(&azidentity.WorkloadIdentityCredentialOptions{
				Transport: sim, TenantID: sim.Account().TenantID, ClientID: sim.Account().ClientID, TokenFilePath: file,
			})
			if err != nil {
				t.Fatal(err)
			}
			token, err := credential.GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{managementScope}})
			switch {
			case test.refusal != "" && (err == nil || !strings.Contains(err.Error(), test.refusal)):
				t.Errorf("%v, want %s", err, test.refusal)
			case test.refusal == "" && err != nil:
				t.Error(err)
			case test.refusal == "":
				opens(t, sim, token.Token)
			}
		})
	}
}

// TestSignedAssertion: a certificate is refused for what it is, and not as a wrong secret.
func TestSignedAssertion(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	account := sim.Account()
	claims, err := json.Marshal(map[string]string{"iss": account.ClientID, "sub": account.ClientID})
	if err != nil {
		t.Fatal(err)
	}
	resp, err := (&http.Client{Transport: sim}).PostForm("https://login.microsoftonline.com/"+account.TenantID+"/oauth2/v2.0/token", url.Values{
		"grant_type": {"client_credentials"}, "client_id": {account.ClientID}, "scope": {managementScope},
		"client_assertion_type": {"urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}, "client_assertion": {"e30." + base64.RawURLEncoding.EncodeToString(claims) + ".c2ln"},
	})
	if err != nil {
		t.Fatal(err)
	}
	var failure struct {
		Text string `json:"error_description"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&failure); err != nil || resp.StatusCode != http.StatusUnauthorized || !strings.Contains(failure.Text, "certificate") {
		t.Errorf("%d %q, %v, want a refusal that names the certificate", resp.StatusCode, failure.Text, err)
	}
}

// TestManagedIdentity signs in as a program on a virtual machine does.
func TestManagedIdentity(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	for name, test := range map[string]struct {
		id azidentity.ManagedIDKind
		ok bool
	}{
		"system-assigned": {nil, true},
		"user-assigned":   {azidentity.ClientID(sim.Account().ClientID), true},
		"of somebody":     {azidentity.ClientID("00000000-0000-0000-0000-000000000001"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			credential, err := azidentity.NewManagedIdentityCredential(&azidentity.ManagedIdentityCredentialOptions{Transport: sim, ID: test.id})
			if err != nil {
				t.Fatal(err)
			}
			token, err := credential.GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{managementScope}})
			if (err == nil) != test.ok {
				t.Fatalf("%v, want ok: %t", err, test.ok)
			}
			if test.ok {
				opens(t, sim, token.Token)
			}
		})
	}
}

// TestAppService: from another process a managed identity is one of an App Service, whose header
// is a secret.
func TestAppService(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	for name, test := range map[string]struct {
		header, value, query string
		status               int
	}{
		"its secret":        {"X-IDENTITY-HEADER", string(sim.Account().ClientSecret), "?resource=https://management.azure.com", http.StatusOK},
		"another":           {"X-IDENTITY-HEADER", "secret", "?resource=https://management.azure.com", http.StatusBadRequest},
		"a virtual machine": {"Metadata", "true", "?resource=https://management.azure.com", http.StatusBadRequest},
		"no header":         {"Accept", "*/*", "?resource=https://management.azure.com", http.StatusBadRequest},
		"no resource":       {"X-IDENTITY-HEADER", string(sim.Account().ClientSecret), "", http.StatusBadRequest},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://127.0.0.1:8443"+machineTokenPath+test.query, nil)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set(test.header, test.value)
			resp, err := sim.Do(r)
			if err != nil || resp.StatusCode != test.status {
				t.Fatalf("%v, %v, want %d", resp, err, test.status)
			}
			var token struct {
				Value   string `json:"access_token"`
				Seconds string `json:"expires_in"`
			}
			if err := json.NewDecoder(resp.Body).Decode(&token); err != nil || (token.Seconds == "3600") != (test.status == http.StatusOK) {
				t.Fatalf("%+v, %v", token, err)
			}
			if test.status == http.StatusOK {
				opens(t, sim, token.Value)
			}
		})
	}
}

func TestCustomRoleReplacesDNSZoneContributor(t *testing.T) {
	t.Parallel()
	const role = "Private DNS Zone Contributor"
	w := simtest.With(t, &simulator.Options{})
	createZone := func(name string) int {
		status, _, _ := w.ARM("PUT", w.Net+"/privateDnsZones/"+name+"?api-version=2024-06-01", `{"location":"global"}`)
		return status
	}
	succeed(t, w.Sim.AssignRole(w.Sim.Account().SubscriptionID, role))
	if status := createZone("a.example"); status != 202 {
		t.Errorf("with the built-in role, creating a zone returned %d, want 202", status)
	}
	succeed(t, w.Sim.DefineAzureRole(role, []string{"*/read"}, nil))
	if status := createZone("b.example"); status != 403 {
		t.Errorf("with the custom role, creating a zone returned %d, want 403", status)
	}
}
