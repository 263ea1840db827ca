package pipeline

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"
)

// maxHeaderSize limits the size of response headers. The largest recorded headers are 4 kB.
const maxHeaderSize = 1 << 20

// DefaultRoundTripper returns a new copy of http.DefaultTransport with azcore's settings. Without the
// HTTP/2 health check, a TCP connection that died between two polls would block the next poll until
// the operating system times out. The transport trusts the CA certificates in SSL_CERT_FILE on
// every operating system.
func DefaultRoundTripper() http.RoundTripper {
	base, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return http.DefaultTransport
	}
	roots, _ := extraRoots() // an unusable file matters only if a certificate is rejected; see RemedyCertificate
	return configure(base, roots)
}

// shared is the transport that [SharedRoundTripper] returned last, and the inputs it was built from.
var shared struct {
	sync.Mutex
	base, transport *http.Transport
	roots           string
}

// SharedRoundTripper is like [DefaultRoundTripper], but all callers get the same transport and must
// not modify it. Clients have no Close method, so separate transports would leak idle connections.
// The transport is rebuilt if http.DefaultTransport is replaced or the CA certificates change.
func SharedRoundTripper() http.RoundTripper {
	base, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return borrowed{http.DefaultTransport}
	}
	roots, _ := extraRoots()
	shared.Lock()
	defer shared.Unlock()
	if shared.base != base || shared.roots != roots {
		shared.base, shared.roots, shared.transport = base, roots, configure(base, roots)
	}
	return shared.transport
}

// lastShared returns the transport that [SharedRoundTripper] built last, and the one that it copied.
func lastShared() (base, transport *http.Transport) {
	shared.Lock()
	defer shared.Unlock()
	return shared.base, shared.transport
}

// borrowed is an http.DefaultTransport that cannot be copied, such as a mock or a tracing wrapper. The type
// distinguishes it from a transport that the caller has chosen.
type borrowed struct{ http.RoundTripper }

// CloseIdleConnections is called by the method of [http.Client].
func (b borrowed) CloseIdleConnections() {
	(&http.Client{Transport: b.RoundTripper}).CloseIdleConnections()
}

// configure returns a copy of base that also trusts the PEM certificates in roots.
func configure(base *http.Transport, roots string) *http.Transport {
	transport := base.Clone()
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second, PingTimeout: 5 * time.Second}
	transport.MaxResponseHeaderBytes = maxHeaderSize
	transport.MaxIdleConnsPerHost = max(transport.MaxIdleConnsPerHost, 10)
	transport.OnProxyConnectResponse = checkTunnel(base.OnProxyConnectResponse)
	if transport.TLSClientConfig == nil {
		transport.TLSClientConfig = &tls.Config{}
	}
	config := transport.TLSClientConfig
	// If Go has enabled HTTP/2 on base implicitly, the clone offers it to servers but cannot speak it
	// (https://go.dev/issue/39302).
	transport.ForceAttemptHTTP2 = transport.ForceAttemptHTTP2 || slices.Contains(config.NextProtos, "h2")
	config.MinVersion = max(config.MinVersion, tls.VersionTLS12)
	config.Renegotiation = tls.RenegotiateFreelyAsClient // some Azure servers renegotiate
	if config.RootCAs == nil && roots != "" {
		pool, err := x509.SystemCertPool()
		if err != nil {
			pool = x509.NewCertPool()
		}
		pool.AppendCertsFromPEM([]byte(roots))
		config.RootCAs = pool
	}
	return transport
}

// tunnelHook is the type of [http.Transport].OnProxyConnectResponse.
type tunnelHook = func(ctx context.Context, proxy *url.URL, req *http.Request, resp *http.Response) error

// checkTunnel returns a hook that first calls the application's hook, if any. It reports a rejected tunnel
// in the way that Go reports an unreachable proxy, so the request counts as unsent. Go's own error is only
// the status text, such as "Forbidden", which reads like the cloud's response.
func checkTunnel(own tunnelHook) tunnelHook {
	return func(ctx context.Context, proxy *url.URL, req *http.Request, resp *http.Response) error {
		if own != nil {
			if err := own(ctx, proxy, req, resp); err != nil {
				return err
			}
		}
		if resp.StatusCode == http.StatusOK {
			return nil
		}
		// The rest of the URL can contain a password.
		return &net.OpError{Op: "proxyconnect", Net: "tcp", Err: fmt.Errorf("proxy %s returned %s", proxy.Host, resp.Status)}
	}
}
