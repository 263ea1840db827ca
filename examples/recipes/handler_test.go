package recipes

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// putEndpoint responds within 10 seconds. Its caller repeats the request while the status is 202 or 503.
func putEndpoint(client *endpoint.Client, spec endpoint.Spec) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
		defer cancel()
		ep, err := client.Connect(ctx, spec, nil)
		switch code := endpoint.CodeOf(err); {
		case err == nil:
			_, _ = io.WriteString(w, ep.Snapshot().Connection.Host)
		case code == endpoint.CodeTimeout:
			w.Header().Set("Retry-After", "5")
			w.WriteHeader(http.StatusAccepted)
		case errors.Is(err, endpoint.ErrTemporary):
			http.Error(w, string(code), http.StatusServiceUnavailable)
		case errors.Is(err, endpoint.ErrAuthentication), errors.Is(err, endpoint.ErrPermission), code == endpoint.CodeUnexpected:
			http.Error(w, string(code), http.StatusInternalServerError) // the caller cannot fix these
		default:
			http.Error(w, string(code), http.StatusConflict)
		}
	}
}

func TestPutEndpoint(t *testing.T) {
	always := func(cloud string, status int) *simulator.Fault {
		return &simulator.Fault{Cloud: cloud, Status: status, Times: -1}
	}
	for name, test := range map[string]struct {
		state  simulator.EndpointState
		fault  *simulator.Fault
		status int
		body   endpoint.Code
	}{
		"new endpoint":     {status: http.StatusOK},
		"broken endpoint":  {state: simulator.EndpointStateRejected, status: http.StatusConflict, body: endpoint.CodeUnusable},
		"outage":           {fault: always("tidbcloud", 503), status: http.StatusServiceUnavailable, body: endpoint.CodeUnavailable},
		"rejected API key": {fault: always("tidbcloud", 401), status: http.StatusInternalServerError, body: endpoint.CodeAuthenticationFailed},
		"rejected token":   {fault: always("azure", 401), status: http.StatusInternalServerError, body: endpoint.CodeAuthenticationFailed},
		"missing role":     {fault: always("azure", 403), status: http.StatusInternalServerError, body: endpoint.CodePermissionDenied},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: test.state})
				if test.fault != nil {
					if err := clouds.Simulator.InjectFault(*test.fault); err != nil {
						t.Fatal(err)
					}
				}
				got := &httptest.ResponseRecorder{Code: http.StatusAccepted}
				for start := time.Now(); got.Code == http.StatusAccepted && time.Since(start) < 10*time.Minute; time.Sleep(5 * time.Second) {
					got = httptest.NewRecorder()
					putEndpoint(clouds.Client, clouds.Spec)(got, httptest.NewRequestWithContext(t.Context(), http.MethodPut, "/", nil))
				}
				want := string(test.body) + "\n"
				if test.status == http.StatusOK {
					want = clouds.Simulator.Snapshot().Connections[0].Host
				}
				if got.Code != test.status || got.Body.String() != want {
					t.Errorf("got %d %q, want %d %q", got.Code, got.Body, test.status, want)
				}
			})
		})
	}
}
