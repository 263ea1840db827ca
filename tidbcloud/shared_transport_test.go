package tidbcloud_test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestClientsShareConnections(t *testing.T) {
	var opened atomic.Int64
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "{}") }))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			opened.Add(1)
		}
	}
	server.Start()
	defer server.Close()
	options := &tidbcloud.ClientOptions{Endpoint: server.URL}
	options.InsecureAllowCredentialWithHTTP = true
	for range 40 {
		client, err := tidbcloud.NewClient(newCredential(t), options)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.NewListClustersPager(nil).NextPage(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	// A request can start just before the previous connection returns to the pool.
	if n := opened.Load(); n > 5 {
		t.Errorf("40 clients opened %d connections", n)
	}
}

// mockTransport replaces http.DefaultTransport, as httpmock.Activate does.
type mockTransport struct{ *script }

func (m mockTransport) RoundTrip(req *http.Request) (*http.Response, error) { return m.Do(req) }

func TestClientUsesAReplacedDefaultTransport(t *testing.T) {
	original := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = original })
	http.DefaultTransport = mockTransport{replies(clusterInState("PAUSED"))}
	if _, err := tidbcloud.NewClient(newCredential(t), nil); err != nil {
		t.Fatal(err)
	}
	// A client that missed the mock must not reach the real service.
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	got, err := mustClient(t, &tidbcloud.ClientOptions{Endpoint: server.URL}).GetCluster(t.Context(), clusterID, nil)
	if err != nil || got.State != tidbcloud.ClusterStatePaused {
		t.Errorf("got %q and %v, want the mock's cluster", got.State, err)
	}
}
