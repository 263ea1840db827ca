package command

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"time"
)

// healthTimeout is how long -health waits for a response.
const healthTimeout = 2 * time.Second

// askHealth checks the health of a server that runs in another process on this machine. The
// container image uses it because it has no curl.
func askHealth(ctx context.Context, c config) error {
	_, port, _ := net.SplitHostPort(c.listen)
	if port == "0" {
		return fmt.Errorf("-health requires the server's port, but -listen is %s; set -listen to the address that the server listens on", c.listen)
	}
	scheme := "https"
	if c.plain {
		scheme = "http"
	}
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+net.JoinHostPort("127.0.0.1", port)+"/_sim/health", nil)
	if err != nil {
		return err
	}
	// The request contains no secrets, so the certificate does not need to be verified.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	defer transport.CloseIdleConnections()
	resp, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return fmt.Errorf("health check failed: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("health check failed: the server returned %s", resp.Status)
	}
	return nil
}
