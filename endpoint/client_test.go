package endpoint_test

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

func TestNewClientRefuses(t *testing.T) {
	t.Parallel()
	w := fixture.New(t, fixture.Options{})
	if _, err := endpoint.NewClient(nil, w.TiDB, nil); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("no Azure: %v", err)
	}
	if _, err := endpoint.NewClient(w.Azure, nil, nil); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("no TiDB Cloud: %v", err)
	}
	if _, err := endpoint.NewClient(w.Azure, w.TiDB, &endpoint.ClientOptions{PollFrequency: -1}); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("negative frequency: %v", err)
	}
}

func TestPollFrequency(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		client, err := endpoint.NewClient(w.Azure, w.TiDB, &endpoint.ClientOptions{PollFrequency: 4 * time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		w.Client = client
		ep := w.Create(t)
		if err := ep.Accept(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		if err := ep.WaitUntilActive(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(start); took != 8*time.Minute {
			t.Errorf("took %v, want the second look at 8m", took)
		}
	})
}

// Several programs with the same spec, and several goroutines with one Endpoint, get one
// connection.
func TestConcurrentUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		var wg sync.WaitGroup
		for range 4 {
			wg.Go(func() {
				ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
				if err != nil {
					t.Error(err)
					return
				}
				for range 2 {
					wg.Go(func() {
						if err := ep.Refresh(t.Context(), nil); err != nil || ep.Snapshot().Connection.Status != endpoint.StatusActive {
							t.Errorf("refresh: %v, %+v", err, ep.Snapshot())
						}
					})
				}
			})
		}
		wg.Wait()
		w.WantConnected(t)
	})
}

// TestHTTPClient: the file that SSL_CERT_FILE names counts where Go itself does not read it, as on
// a Mac. Here Go has read the variable before it is set.
func TestHTTPClient(t *testing.T) {
	if _, err := x509.SystemCertPool(); err != nil {
		t.Skip(err)
	}
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	file := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, trusted := range map[string]bool{"": false, filepath.Join(t.TempDir(), "none"): false, file: true} {
		t.Setenv("SSL_CERT_FILE", name)
		client := endpoint.HTTPClient()
		resp, err := client.Get(server.URL)
		if err == nil {
			_ = resp.Body.Close()
		}
		if (err == nil) != trusted {
			t.Errorf("SSL_CERT_FILE=%q: %v, want that it is trusted: %t", name, err, trusted)
		}
		client.CloseIdleConnections()
	}
}
