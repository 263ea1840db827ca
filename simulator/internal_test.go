package simulator

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// TestCallerOf checks who a User-Agent stands for.
func TestCallerOf(t *testing.T) {
	t.Parallel()
	for agent, want := range map[string]string{
		"": "client",
		"AZURECLI/2.67.0 azsdk-python-azure-mgmt-core Python/3.11.2 (Linux-6.1.0-amd64)":                  "Azure CLI",
		"python/3.9.2 (Linux) msrest/0.6.21 azure-mgmt-network/13.0.0 Azure-SDK-For-Python AZURECLI/2.18": "Azure CLI",
		"HashiCorp Terraform/1.11.0 (+https://www.terraform.io) terraform-provider-azurerm/4.38.1":        "Terraform",
		"terraform-provider-tidbcloud/0.4.10":                                                             "Terraform",
		"azsdk-go-armnetwork/v7.0.0 (go1.24.2; linux)":                                                    "Go SDK",
		"orders-deployer azsdk-go-armnetwork/v7.0.0 (go1.24.2; linux)":                                    "orders-deployer",
		"azsdk-js-arm-network/33.5.0 Node/20":                                                             "JavaScript SDK",
		"privatelinksim-page":                                                                             "page",
		"Go-http-client/1.1":                                                                              "Go program",
		"curl/8.5.0":                                                                                      "curl",
		"/1.0":                                                                                            "client",
		"\x1b[31mred/1 \n":                                                                                "[31mred",
		strings.Repeat("é", 100):                                                                          strings.Repeat("é", 20),
	} {
		if got := callerOf(agent); got != want {
			t.Errorf("%q is %q, want %q", agent, got, want)
		}
	}
}

// TestCoreTypesHaveTheSameJSON: a conversion ignores tags, so the compiler does not see
// that a type of this package and the core's have other names in JSON.
func TestCoreTypesHaveTheSameJSON(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]reflect.Type{
		{reflect.TypeFor[Cluster](), reflect.TypeFor[tidbcloud.Cluster]()},
		{reflect.TypeFor[ClusterIDs](), reflect.TypeFor[tidbcloud.ClusterIDs]()},
		{reflect.TypeFor[VirtualNetwork](), reflect.TypeFor[world.VirtualNetwork]()},
		{reflect.TypeFor[ReadLag](), reflect.TypeFor[world.ReadLag]()},
	} {
		for i := range pair[0].NumField() {
			if ours, cores := pair[0].Field(i), pair[1].Field(i); ours.Tag == "" || ours.Tag != cores.Tag {
				t.Errorf("%s.%s has the tag %q, the core's %s has %q", pair[0], ours.Name, ours.Tag, cores.Name, cores.Tag)
			}
		}
	}
}

// TestCutWhileClosing: a connection that its program closes while the network forgets it
// ends all its reads and writes.
func TestCutWhileClosing(t *testing.T) {
	for _, kind := range []CutKind{CutKindSilence, CutKindResetLater} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			defer func() { _ = far.Close() }()
			l := &line{Conn: near, s: New(nil)}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			l.lose(kind)
			if n, err := l.Read(make([]byte, 1)); err == nil {
				t.Errorf("%s: read %d bytes of a closed connection", kind, n)
			}
			if n, err := l.Write(make([]byte, 1)); err == nil {
				t.Errorf("%s: wrote %d bytes to a closed connection", kind, n)
			}
		})
	}
}

// A client that sets a deadline before it uses a reset connection must get the reset from that use.
func TestDeadlineOfAResetConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer func() { _ = far.Close() }()
		l := &line{Conn: near, s: New(nil)}
		l.breakOff(syscall.ECONNRESET)
		synctest.Wait()
		if err := l.SetDeadline(time.Now().Add(time.Second)); err != nil {
			t.Error("SetDeadline:", err)
		}
		if _, err := l.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("Read returns %v, want a reset", err)
		}
	})
}

// Lags are drawn evenly, and a draw does not depend on the one for another seed, URL or
// time.
func TestDraw(t *testing.T) {
	t.Parallel()
	const n = 4000
	path := func(i int) string { return fmt.Sprintf("/subscriptions/x/privateEndpoints/pe-%d", i) }
	for name, next := range map[string]func(i int) uint64{
		"seed": func(i int) uint64 { return draw(uint64(i), path(0), 0) },
		"URL":  func(i int) uint64 { return draw(1, path(i), 0) },
		"time": func(i int) uint64 { return draw(1, path(0), time.Duration(i)) },
	} {
		var pairs [4][4]int
		last := next(0)
		for i := range n {
			x := next(i + 1)
			pairs[last][x]++
			last = x
		}
		for i, row := range pairs {
			for j, count := range row {
				if count < n/16*7/10 || count > n/16*13/10 {
					t.Errorf("by %s %d follows %d %d times of %d, want about %d", name, j, i, count, n, n/16)
				}
			}
		}
	}
	if draw(1, "/A", 5) != draw(1, "/a", 5) {
		t.Error("the letter case of a URL counts")
	}
}

// When the record is full, reads do not lag any more.
func TestReadLagWithoutRoom(t *testing.T) {
	t.Parallel()
	s := New(&Options{Clock: Manual(), ReadLag: ReadLag{Azure: time.Minute, Steady: true}})
	call := func(method string) int {
		token, err := s.Credential().GetToken(t.Context(), policy.TokenRequestOptions{})
		if err != nil {
			t.Fatal(err)
		}
		url := "https://management.azure.com/subscriptions/" + s.Account().SubscriptionID + "/resourceGroups/g?api-version=2021-04-01"
		r, err := http.NewRequest(method, url, strings.NewReader(`{"location":"eastus2"}`))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token.Token)
		resp, err := s.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		return resp.StatusCode
	}
	if put, got := call("PUT"), call("GET"); put != 201 || got != 404 {
		t.Fatalf("PUT %d, GET %d, want 201 and 404", put, got)
	}
	s.recorder.full = true
	if got := call("GET"); got != 200 {
		t.Errorf("GET without room to record: %d, want 200", got)
	}
}
