package truth

import (
	"errors"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// blankable selects the reads to which a proxy responds with a blank object.
var blankable = map[string]func(*http.Request) bool{
	"Azure":      func(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/subscriptions/") },
	"TiDB Cloud": func(r *http.Request) bool { return path.Base(path.Dir(r.URL.Path)) == "clusters" },
}

// behindProxy returns clouds with a working endpoint, and the number of blank responses that are still to come.
func behindProxy(t *testing.T, selects func(*http.Request) bool, body string) (*fixture.Clouds, *atomic.Int64) {
	t.Helper()
	blanks := new(atomic.Int64)
	w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
		isBlank := func(r *http.Request) bool { return selects(r) && blanks.Add(-1) >= 0 }
		return fixture.TransportFunc(sim.Do).Divert(isBlank, fixture.Respond(http.StatusOK, body))
	}})
	w.Connect(t)
	time.Sleep(time.Hour) // the client has no recent reads
	return w, blanks
}

func TestBlankResponsesShowNothing(t *testing.T) {
	t.Parallel()
	for cloud, selects := range blankable {
		for _, body := range []string{"{}", `{"status": "ok"}`} {
			t.Run(cloud+"/"+body, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w, blanks := behindProxy(t, selects, body)
					blanks.Store(1 << 20)
					want := map[string]endpoint.State{"Azure": endpoint.StateUnknown}[cloud] // Get has no result without TiDB Cloud
					if got, err := w.Client.Get(t.Context(), w.Spec, nil); got.State != want || !errors.Is(err, endpoint.ErrTemporary) {
						t.Errorf("Get: got %q and %v, want %q and ErrTemporary", got.State, err, want)
					}
					if _, err := fleetfile.Export(t.Context(), w.Client, nil); !errors.Is(err, endpoint.ErrTemporary) {
						t.Errorf("Export: got %v, want ErrTemporary", err)
					}
					scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID}}
					if _, err := w.Client.Audit(t.Context(), scope, nil); !errors.Is(err, endpoint.ErrTemporary) {
						t.Errorf("Audit: got %v, want ErrTemporary", err)
					}
				})
			})
		}
	}
}

func TestOneBlankResponseIsReadAgain(t *testing.T) {
	t.Parallel()
	for cloud, selects := range blankable {
		t.Run(cloud, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w, blanks := behindProxy(t, selects, "{}")
				blanks.Store(1)
				got, err := w.Client.Get(t.Context(), w.Spec, nil)
				if got.State != endpoint.StateActive || err != nil {
					t.Fatalf("Get: got %s and %v, want Active", got.State, err)
				}
				blanks.Store(1)
				report, err := got.Endpoint.Verify(t.Context(), nil)
				if err != nil || report.Err() != nil {
					t.Errorf("Verify: got %v and %+v, want a pass", err, report)
				}
			})
		})
	}
}

func TestUnreadEndpointIsUnknown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		wantUnknown := func(name string, service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) {
			t.Helper()
			if got := endpoint.StateOf(service, e); got != endpoint.StateUnknown {
				t.Errorf("%s: got %s, want Unknown", name, got)
			}
		}
		wantUnknown("a failed plan", endpoint.Plan{}.Service, endpoint.Plan{}.Endpoint)

		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.Spec))
		wantUnknown("a new member", endpoint.ServiceSnapshot{}, fleet.Members()[0].Endpoint)
		wantUnknown("a loaded member", endpoint.ServiceSnapshot{}, fixture.Reloaded(t, fleet).Members()[0].Endpoint)
	})
}

// The removal finishes, because a role is deleted together with its resource group.
func TestDeniedRemovalDoesNotShowAMissingEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		ep := w.Connect(t)
		result, err := w.Reconcile(t.Context())
		fixture.Check(t, err)
		fixture.Check(t, ep.Unregister(t.Context(), nil))
		fixture.Check(t, w.Sim.AssignRole(w.Spec.EndpointID.SubscriptionID, ""))
		for result.Action = ""; result.Action != endpoint.ActionNone; time.Sleep(result.After) {
			result, err = w.Client.ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
			fixture.Check(t, err)
		}
		if got := endpoint.StateOf(result.Service, result.Endpoint); got != endpoint.StateUnknown {
			t.Errorf("got %s, want Unknown", got)
		}
	})
}

func TestExportOmitsAnEndpointThatOnlyLooksPending(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		w.Recreate(t)
		if got, err := w.Client.Get(t.Context(), w.Spec, nil); got.State != endpoint.StatePending {
			t.Fatalf("got %s and %v, want the state Pending", got.State, err)
		}
		if file, err := fleetfile.Export(t.Context(), w.Client, nil); err != nil || len(file.Endpoints) != 0 {
			t.Errorf("got %+v and %v, want an empty file", file, err)
		}
	})
}
