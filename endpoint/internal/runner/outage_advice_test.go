package runner_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Connect checks whether a creation has succeeded, so it must not ask its caller to check.
func TestConnectAdvisesAnotherCallAfterAnOutage(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]simulator.Fault{
		"registration":      {Operation: simulator.OperationRegistration, Status: http.StatusServiceUnavailable},
		"registration lost": {Operation: simulator.OperationRegistration, Kind: simulator.FaultKindResetBefore},
		"creation":          {Cloud: "azure", Method: http.MethodPut, Status: http.StatusServiceUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				fault.Times = -1
				fixture.Check(t, w.Sim.InjectFault(fault))
				_, err := w.Client.Connect(t.Context(), w.Spec, nil)
				failed, ok := errors.AsType[*endpoint.Error](err)
				if !ok || !errors.Is(err, endpoint.ErrTemporary) || !strings.HasPrefix(failed.Remedy, "try again later") {
					t.Fatalf("got %v, want the advice to try again later", err)
				}
				w.Sim.ClearFaults()
				w.Connect(t)
				w.WantConnected(t)
			})
		})
	}
}
