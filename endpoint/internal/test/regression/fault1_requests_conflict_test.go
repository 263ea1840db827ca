package regression

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The client assumes that status 409 means a registered endpoint, so it must also report TiDB Cloud's own reason.
func TestValidationConflictKeepsItsMessage(t *testing.T) {
	t.Parallel()
	for method, want := range map[string]struct {
		code   endpoint.Code
		remedy string
		took   time.Duration
	}{
		"Verify": {endpoint.CodeAlreadyExists, "verify again in a few minutes", 2 * time.Minute},
		"Reject": {endpoint.CodeNotReady, "try again in a few minutes", 4 * time.Minute},
	} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			_, err := w.AddEndpoint(w.Spec.EndpointID.Name, simulator.EndpointStateDiscovered)
			check(t, err)
			ep := w.handle(w.Client)
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Operation: simulator.OperationValidation, Status: http.StatusConflict, Times: -1,
				Body: `{"code":409,"message":"the cluster is\nunder maintenance"}`,
			}))
			start := time.Now()
			if method == "Verify" {
				report, verifyErr := ep.Verify(t.Context(), nil)
				check(t, verifyErr)
				err = report.Err()
			} else {
				err = ep.Reject(t.Context(), nil)
			}
			if took := time.Since(start); !errors.Is(err, want.code) || took != want.took {
				t.Errorf("got %v after %v, want %s after %v", err, took, want.code, want.took)
			}
			for _, text := range []string{"may already be registered", "the cluster is under maintenance", want.remedy} {
				wantText(t, err, text)
			}
			w.wantClouds("tidb: Pending DISCOVERED")
		})
	}
}
