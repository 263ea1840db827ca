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
