package simulator_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// get sends one GET and returns the status and the body.
func get(t testing.TB, sim *simulator.Simulator, target string) (int, string) {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, target, nil)
	if err != nil {
		t.Fatal(err)
	}
	return send(t, sim, r)
}

func send(t testing.TB, sim *simulator.Simulator, r *http.Request) (int, string) {
	t.Helper()
	resp, err := sim.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(body)
}

// TestServerDoor sends the unmodified client over a real TLS socket.
func TestServerDoor(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Speed(10_000)})
	cluster := sim.AddCluster(simulator.Cluster{})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	server := httptest.NewTLSServer(sim)
	defer server.Close()

	options := armOptions(sim)
	options.Transport = server.Client()
	options.Cloud = cloud.Configuration{
		ActiveDirectoryAuthorityHost: server.URL,
		Services:                     map[cloud.ServiceName]cloud.ServiceConfiguration{cloud.ResourceManager: {Endpoint: server.URL, Audience: "https://management.azure.com"}},
	}
	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
	if err != nil {
		t.Fatal(err)
	}
	poller, err := client.BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(subnet, cluster.ServiceID), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	pager := client.NewListPager("network", nil)
	page, err := pager.NextPage(t.Context())
	if err != nil || len(page.Value) != 1 {
		t.Errorf("list: %d endpoints, %v", len(page.Value), err)
	}
}

func TestTokens(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	account := sim.Account()
	good := url.Values{
		"grant_type": {"client_credentials"}, "client_id": {account.ClientID},
		"client_secret": {string(account.ClientSecret)}, "scope": {"https://management.azure.com/.default openid"},
	}
	ask := func(tenant string, change func(url.Values)) (int, string) {
		form := url.Values{}
		for k, v := range good {
			form[k] = v
		}
		change(form)
		r, err := http.NewRequest(http.MethodPost, "https://login.microsoftonline.com/"+tenant+"/oauth2/v2.0/token", strings.NewReader(form.Encode()))
		if err != nil {
			t.Fatal(err)
		}
		return send(t, sim, r)
	}
	for name, test := range map[string]struct {
		tenant string
		change func(url.Values)
		status int
		text   string
	}{
		"granted":        {account.TenantID, func(url.Values) {}, 200, `"token_type":"Bearer"`},
		"unknown tenant": {"other", func(url.Values) {}, 400, "AADSTS90002"},
		"unknown client": {account.TenantID, func(v url.Values) { v.Set("client_id", "x") }, 400, "AADSTS700016"},
		"wrong secret":   {account.TenantID, func(v url.Values) { v.Set("client_secret", "x") }, 401, "AADSTS7000215: The client secret is invalid"},
		"other grant":    {account.TenantID, func(v url.Values) { v.Set("grant_type", "password") }, 400, "AADSTS70003"},
		"no scope":       {account.TenantID, func(v url.Values) { v.Del("scope") }, 400, "AADSTS70011"},
	} {
		status, body := ask(test.tenant, test.change)
		if status != test.status || !strings.Contains(body, test.text) {
			t.Errorf("%s: %d %s, want %d with %s", name, status, body, test.status, test.text)
		}
		if strings.Contains(body, string(account.ClientSecret)) {
			t.Errorf("%s: the reply holds the secret", name)
		}
	}

	_, body := ask(account.TenantID, func(url.Values) {})
	var granted struct {
		Token string `json:"access_token"`
	}
	if err := json.Unmarshal([]byte(body), &granted); err != nil {
		t.Fatal(err)
	}
	read := func(token string) (int, string) {
		r, err := http.NewRequest(http.MethodGet, "https://management.azure.com/subscriptions/"+account.SubscriptionID+"?api-version=2022-12-01", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		return send(t, sim, r)
	}
	if status, body := read(granted.Token); status != 200 {
		t.Errorf("with the token: %d %s", status, body)
	}
	if status, body := read(granted.Token[1:]); status != 401 || !strings.Contains(body, "InvalidAuthenticationToken") {
		t.Errorf("with a forged token: %d %s", status, body)
	}
	sim.Advance(time.Hour)
	if status, body := read(granted.Token); status != 401 || !strings.Contains(body, "ExpiredAuthenticationToken") {
		t.Errorf("with an expired token: %d %s", status, body)
	}
}

func TestAzureRoles(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	token, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for role, want := range map[simulator.AzureRole][2]int{
		simulator.AzureRoleOwner: {404, 201}, simulator.AzureRoleContributor: {404, 201}, simulator.AzureRoleReader: {404, 403}, "": {403, 403},
	} {
		target := "https://management.azure.com/subscriptions/" + sim.AddSubscription(role) + "/resourceGroups/rg?api-version=2022-09-01"
		for i, method := range []string{http.MethodGet, http.MethodPut} {
			r, err := http.NewRequest(method, target, strings.NewReader(`{"location":"eastus2"}`))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+token.Token)
			if status, body := send(t, sim, r); status != want[i] {
				t.Errorf("%s as %q: %d %s, want %d", method, role, status, body, want[i])
			}
		}
	}
}

func TestBodies(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	const target = "https://dedicated.tidbapi.com/v1beta1/clusters"
	for name, test := range map[string]struct {
		body   io.Reader
		length int64
		status int
	}{
		"too large by its header": {bytes.NewReader(nil), 5 << 20, 413},
		"too large without one":   {io.LimitReader(zeros{}, 5<<20), -1, 413},
		"broken":                  {io.MultiReader(strings.NewReader("x"), broken{}), -1, 400},
		"shorter than it says":    {strings.NewReader("x"), 10, 400},
	} {
		r, err := http.NewRequest(http.MethodPost, target, io.NopCloser(test.body))
		if err != nil {
			t.Fatal(err)
		}
		r.ContentLength = test.length
		status, body := send(t, sim, r)
		if status != test.status || !json.Valid([]byte(body)) {
			t.Errorf("%s: %d %s, want %d and JSON", name, status, body, test.status)
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { return len(p), nil }

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, errors.New("connection reset") }

func TestContextIsRespected(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://dedicated.tidbapi.com/v1beta1/clusters", nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sim.Do(r); !errors.Is(err, context.Canceled) {
		t.Errorf("%v, want context.Canceled", err)
	}
	if n := len(sim.Journal()); n != 0 {
		t.Errorf("a call that was given up reached the clouds: %d entries", n)
	}
}

func TestSecretsDoNotPrint(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	account := sim.Account()
	for _, value := range []any{account, &account, account.APIKey, sim, sim.Credential(), struct{ Any any }{sim.Credential()}} {
		text := ""
		for _, format := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
			text += sprint(format, value)
		}
		encoded, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		slog.New(slog.NewTextHandler(&log, nil)).Info("logged", "value", value)
		text += string(encoded) + log.String()
		for _, secret := range []simulator.Secret{account.ClientSecret, account.APIKey.Private} {
			if strings.Contains(text, string(secret)) || strings.Contains(text, sprint("%x", string(secret))) {
				t.Errorf("%T shows a secret: %s", value, text)
			}
		}
	}
}

// slow is a body of which only the first part arrives.
type slow struct {
	io.Reader
	waits   chan<- struct{}
	release <-chan struct{}
}

func (s *slow) Read(p []byte) (int, error) {
	if n, err := s.Reader.Read(p); err == nil {
		return n, nil
	}
	s.waits <- struct{}{}
	<-s.release
	return 0, io.ErrUnexpectedEOF
}

// hold sends requests that announce one number of bytes and of which another arrives.
// It returns how many wait for the rest, how many were refused with 503, and how much
// the heap has grown. The requests end with the test.
func hold(t *testing.T, sim *simulator.Simulator, requests int, announced, arrive int64) (waiting, busy int, grown int64) {
	t.Helper()
	waits, done, release := make(chan struct{}), make(chan int), make(chan struct{})
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	var all sync.WaitGroup
	for range requests { // one by one: requests that grow at once may all refuse one another
		all.Go(func() {
			r := httptest.NewRequest(http.MethodPut, "/subscriptions/x", nil)
			r.Body, r.ContentLength = io.NopCloser(&slow{io.LimitReader(blanks{}, arrive), waits, release}), announced
			w := httptest.NewRecorder()
			sim.ServeHTTP(w, r)
			select {
			case done <- w.Code:
			case <-release:
			}
		})
		select {
		case <-waits:
			waiting++
		case code := <-done:
			if code == http.StatusServiceUnavailable {
				busy++
			}
		}
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	t.Cleanup(func() {
		close(release)
		all.Wait()
	})
	return waiting, busy, int64(after.HeapAlloc) - int64(before.HeapAlloc)
}

type blanks struct{}

func (blanks) Read(p []byte) (int, error) { clear(p); return len(p), nil }

// TestBodiesAreBounded checks that memory is used only for what has arrived, within the
// bound, and that small requests are answered beside large ones that never end.
func TestBodiesAreBounded(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Run("announced", func(t *testing.T) {
		sim := simulator.New(nil)
		if waiting, busy, grown := hold(t, sim, 500, 4<<20, 100); waiting != 500 || busy != 0 || grown > 16<<20 {
			t.Errorf("%d wait, %d are refused, the heap has grown by %d MiB, want all to wait in little", waiting, busy, grown>>20)
		}
	})
	t.Run("arrived", func(t *testing.T) {
		sim := simulator.New(&simulator.Options{BodyBytes: 6 << 20}) // a body of 3 MiB leaves no room for one of 4
		if waiting, busy, grown := hold(t, sim, 100, 4<<20, 3<<20); waiting == 0 || busy == 0 || waiting+busy != 100 || grown > 32<<20 {
			t.Errorf("%d wait, %d are refused, the heap has grown by %d MiB", waiting, busy, grown>>20)
		}
		for size, want := range map[int]int{100: 404, 4000: 404, 4 << 20: 503} {
			w := httptest.NewRecorder()
			sim.ServeHTTP(w, httptest.NewRequest(http.MethodPut, "/nowhere", bytes.NewReader(make([]byte, size))))
			if w.Code != want && !(want == 404 && w.Code == 501) || (w.Code == 503) != (w.Header().Get("Retry-After") != "") {
				t.Errorf("%d bytes more: %d %v, want %d", size, w.Code, w.Header(), want)
			}
		}
	})
	t.Run("given back", func(t *testing.T) {
		sim := simulator.New(&simulator.Options{BodyBytes: 5 << 20})
		for range 3 {
			for _, size := range []int{0, 4096, 4097, 4 << 20, 4<<20 + 1} {
				for _, announced := range []bool{true, false} {
					r := httptest.NewRequest(http.MethodPut, "/nowhere", strings.NewReader(strings.Repeat("x", size)))
					if !announced {
						r.ContentLength = -1
					}
					w := httptest.NewRecorder()
					sim.ServeHTTP(w, r)
					if (w.Code == http.StatusRequestEntityTooLarge) != (size > 4<<20) || w.Code == http.StatusServiceUnavailable {
						t.Errorf("%d bytes, announced %v: %d %s", size, announced, w.Code, w.Body)
					}
				}
			}
		}
	})
	t.Run("no limit", func(t *testing.T) {
		sim := simulator.New(&simulator.Options{BodyBytes: -1})
		if waiting, busy, _ := hold(t, sim, 40, 4<<20, 2<<20); waiting != 40 || busy != 0 {
			t.Errorf("%d wait, %d are refused", waiting, busy)
		}
	})
}

// Each of Azure's buckets is emptied by requests and refilled by the second,
// independently of the others.
func TestThrottleAzure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, &simulator.Options{ThrottleAzure: true})
		token, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{})
		if err != nil {
			t.Fatal(err)
		}
		group := "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/g"
		send := func(method string) *http.Response {
			r, err := http.NewRequest(method, "https://management.azure.com"+group+"?api-version=2021-04-01", strings.NewReader(`{"location":"eastus2"}`))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+token.Token)
			resp, err := sim.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			return resp
		}
		for method, limit := range map[string]struct {
			size, refill int
			header       string
		}{
			"GET": {250, 25, "Reads"}, "PUT": {200, 10, "Writes"}, "DELETE": {200, 10, "Deletes"},
		} {
			for n := range limit.size {
				resp := send(method)
				if got := resp.Header.Get("X-Ms-Ratelimit-Remaining-Subscription-" + limit.header); resp.StatusCode == 429 || got != strconv.Itoa(limit.size-n-1) {
					t.Fatalf("%s %d: status %d, %q left", method, n, resp.StatusCode, got)
				}
			}
			resp := send(method)
			body, _ := io.ReadAll(resp.Body)
			if resp.StatusCode != 429 || resp.Header.Get("Retry-After") != "1" || !strings.Contains(string(body), "SubscriptionRequestsThrottled") {
				t.Errorf("%s beyond the limit: %d %v %s", method, resp.StatusCode, resp.Header, body)
			}
			time.Sleep(time.Second)
			for n := range limit.refill {
				if resp := send(method); resp.StatusCode == 429 {
					t.Errorf("%s: request %d after a second is refused", method, n)
				}
			}
			if resp := send(method); resp.StatusCode != 429 {
				t.Errorf("%s: status %d after what a second gives, want 429", method, resp.StatusCode)
			}
		}
	})
}

// A throttled write is not carried out in a saved world either.
func TestThrottledIsNotPlayedBack(t *testing.T) {
	t.Parallel()
	w := simtest.With(t, &simulator.Options{ThrottleAzure: true, Record: true})
	made := 0
	for i := 0; ; i++ {
		status, body, _ := w.ARM("PUT", fmt.Sprintf("/subscriptions/%s/resourceGroups/g%d", w.Sim.Account().SubscriptionID, i), `{"location":"eastus2"}`)
		if status == 429 {
			break
		}
		if status != 201 || i > 1000 {
			t.Fatalf("group %d: %d %v", i, status, body)
		}
		made++
	}
	var file bytes.Buffer
	if err := w.Sim.Save(&file); err != nil {
		t.Fatal(err)
	}
	loaded, err := simulator.Load(&file, &simulator.Options{Clock: simulator.Manual()})
	if err != nil {
		t.Fatal(err)
	}
	loaded.Advance(time.Minute)
	last := fmt.Sprintf("/subscriptions/%s/resourceGroups/g%d", w.Sim.Account().SubscriptionID, made)
	r, err := http.NewRequest("GET", "https://management.azure.com"+last+"?api-version=2021-04-01", nil)
	if err != nil {
		t.Fatal(err)
	}
	token, err := loaded.Credential().GetToken(t.Context(), policy.TokenRequestOptions{})
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token.Token)
	resp, err := loaded.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != 404 {
		t.Errorf("the group whose PUT was throttled: %s, want 404", resp.Status)
	}
}
