package endpointenv_test

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The services, by the variables that contain their URLs.
const (
	signInService = "AZURE_AUTHORITY_HOST"
	azureService  = "ARM_ENDPOINT"
	tidbService   = "TIDBCLOUD_DEDICATED_ENDPOINT"
)

const proxyPassword = "made-up-password"

// network serves each simulated service on a separate loopback port, and has a CONNECT proxy for these ports.
type network struct {
	*endpointtest.Clouds
	proxyURL *url.URL
	services map[string]string // by host and port

	mu        sync.Mutex
	protocols map[string]bool  // of the requests to the services
	tunneled  map[string]bool  // the services that the proxy has connected to
	rejects   map[string][]int // the statuses with which the proxy rejects the next tunnels to a service
}

// newNetwork starts servers that offer the protocols, and points the environment variables to them.
func newNetwork(t *testing.T, offered ...string) *network {
	t.Helper()
	n := &network{
		Clouds:   endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Durations: simulator.NoDurations()}}),
		services: map[string]string{}, protocols: map[string]bool{}, tunneled: map[string]bool{}, rejects: map[string][]int{},
	}
	env := environment(n.Simulator, "")
	for _, service := range []string{signInService, azureService, tidbService} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(n.serve))
		server.TLS = &tls.Config{NextProtos: offered}
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		t.Cleanup(server.Close)
		n.services[server.Listener.Addr().String()], env[service] = service, server.URL
		// All httptest servers have the same certificate.
		env["SSL_CERT_FILE"] = writeFile(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	}
	for name, value := range env {
		t.Setenv(name, value)
	}
	proxy := httptest.NewServer(http.HandlerFunc(n.tunnel))
	t.Cleanup(proxy.Close)
	n.proxyURL = &url.URL{Scheme: "http", Host: proxy.Listener.Addr().String(), User: url.UserPassword("user", proxyPassword)}
	return n
}

func (n *network) serve(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	n.protocols[r.Proto] = true
	n.mu.Unlock()
	n.Simulator.ServeHTTP(w, r)
}

// tunnel is the proxy's handler.
func (n *network) tunnel(w http.ResponseWriter, r *http.Request) {
	if status := n.admit(r.Host); status != http.StatusOK {
		w.WriteHeader(status)
		return
	}
	server, err := net.Dial("tcp", r.Host)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer func() { _ = server.Close() }()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer func() { _ = client.Close() }()
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	go func() { _, _ = io.Copy(server, client) }()
	_, _ = io.Copy(client, server)
}

// admit returns the status of a request for a tunnel. The proxy connects only to the network's own servers.
func (n *network) admit(host string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	service, known := n.services[host]
	if !known {
		return http.StatusBadGateway
	}
	if statuses := n.rejects[service]; len(statuses) > 0 {
		n.rejects[service] = statuses[1:]
		return statuses[0]
	}
	n.tunneled[service] = true
	return http.StatusOK
}

// reject makes the proxy reject the next tunnels to a service.
func (n *network) reject(service string, status, times int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rejects[service] = slices.Repeat([]int{status}, times)
}

// traffic returns the protocols that the servers have seen, and the number of services that the proxy has connected to.
func (n *network) traffic() (protocols []string, tunneled int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Sorted(maps.Keys(n.protocols)), len(n.tunneled)
}

// client returns the client of an application that has set http.DefaultTransport to base.
func (n *network) client(t *testing.T, base *http.Transport) *endpoint.Client {
	t.Helper()
	original := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = original })
	http.DefaultTransport = base
	client, err := endpointenv.NewClient(&endpoint.ClientOptions{
		Retry:         policy.RetryOptions{RetryDelay: time.Microsecond},
		PollFrequency: time.Millisecond,
	})
	if err != nil {
		t.Fatal(err)
	}
	return client
}
