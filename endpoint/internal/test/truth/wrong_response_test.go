package truth

import (
	"errors"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestOneWrong404HidesNoEndpoint(t *testing.T) {
	t.Parallel()
	inAzure := simulator.Fault{Cloud: "azure", Path: "privateEndpoints/*", Status: http.StatusNotFound, Code: "ResourceNotFound"}
	inTiDBCloud := simulator.Fault{Cloud: "tidbcloud", Status: http.StatusNotFound, Code: "49900004"}
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		connected := w.Connect(t)
		for _, fault := range []simulator.Fault{inAzure, inTiDBCloud} {
			fixture.Check(t, w.Sim.InjectFault(fault))
			if got, err := w.Client.Get(t.Context(), w.Spec, nil); got.State != endpoint.StateActive || err != nil {
				t.Errorf("after %v, Get returned %q, %v", fault, got.State, err)
			}
		}
		fixture.Check(t, w.Sim.InjectFault(inAzure))
		if all, err := w.Client.List(t.Context(), nil); len(all) != 1 || all[0].State != endpoint.StateActive || err != nil {
			t.Errorf("List returned %v, %v", all, err)
		}
		fixture.Check(t, w.Sim.InjectFault(inAzure))
		fixture.Check(t, connected.Refresh(t.Context(), nil))
		_, err := connected.ConnectionString(endpoint.FormatGoDriver, nil)
		fixture.Check(t, err)

		inTiDBCloud.Times = -1 // the API key cannot see the cluster
		fixture.Check(t, errors.Join(w.Sim.InjectFault(inAzure), w.Sim.InjectFault(inTiDBCloud)))
		if got, err := w.Client.Get(t.Context(), w.Spec, nil); got.Endpoint != nil || !errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("without the cluster, Get returned %q, %v", got.State, err)
		}
	})
}

func TestOneEmptyListHidesNoRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, blanks := behindProxy(t, func(r *http.Request) bool { return path.Base(r.URL.Path) == "privateEndpointConnections" }, "{}")
		blanks.Store(1)
		got, err := w.Client.Get(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		_, err = got.Endpoint.ConnectionString(endpoint.FormatGoDriver, nil)
		fixture.Check(t, err)
	})
}

func TestFailedAcceptanceNeedsNoManualCheck(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodPost, Status: http.StatusServiceUnavailable, Times: -1}))
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); err == nil || !strings.Contains(err.Error(), "; try again later") {
			t.Errorf("got %v", err)
		}
	})
}
