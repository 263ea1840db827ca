package fleet_test

import (
	"cmp"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// firstAddress is the IP address that Azure chooses first in the fixture's subnet.
const firstAddress = "10.0.0.4"

// addAppAndDB returns the specs of app, whose IP address Azure chooses, and of db, which needs firstAddress.
// It adds each endpoint whose state is not empty.
func addAppAndDB(t *testing.T, w *fixture.Clouds, appState, dbState simulator.EndpointState) (app, db endpoint.Spec) {
	t.Helper()
	w.Spec.MaxReplacements = 1
	app, db = w.Spec, w.Spec
	app.EndpointID.Name, db.EndpointID.Name, db.PrivateIPAddress = "app", "db", firstAddress
	// While app is added, db exists, so that app gets another IP address.
	beforeDeletion := map[simulator.EndpointState]simulator.EndpointState{"": simulator.EndpointStateDiscovered, simulator.EndpointStateGone: simulator.EndpointStateActive}[dbState]
	for _, e := range []simulator.Endpoint{{Name: "db", State: cmp.Or(beforeDeletion, dbState), PrivateIPAddress: firstAddress}, {Name: "app", State: appState}} {
		if e.SubnetID = w.Spec.SubnetID.String(); e.State != "" {
			_, err := w.Sim.AddEndpoint(e)
			fixture.Check(t, err)
		}
	}
	if w.Spec = db; beforeDeletion != "" {
		w.DeleteInAzure(t, true)
	}
	return app, db
}

// bulkConnectors connect several specs, and return the IP addresses of the ready endpoints by name.
var bulkConnectors = map[string]func(*testing.T, *fixture.Clouds, ...endpoint.Spec) map[string]string{
	"ConnectAll": func(t *testing.T, w *fixture.Clouds, specs ...endpoint.Spec) map[string]string {
		t.Helper()
		got := map[string]string{}
		for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
			fixture.Check(t, result.Err)
			got[result.Spec.EndpointID.Name] = result.Endpoint.Snapshot().PrivateIPAddress
		}
		return got
	},
	"StepFleet": func(t *testing.T, w *fixture.Clouds, specs ...endpoint.Spec) map[string]string {
		t.Helper()
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(specs...))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		return addresses(fleet)
	},
}

func TestNoMemberTakesTheStaticAddressOfAnother(t *testing.T) {
	t.Parallel()
	want := map[string]string{"db": firstAddress, "app": "10.0.0.5"}
	states := []simulator.EndpointState{"", simulator.EndpointStateRejected, simulator.EndpointStateGone, simulator.EndpointStateFailed}
	for name, connect := range bulkConnectors {
		for _, appState := range states {
			for _, dbState := range states {
				t.Run(name+"/app="+string(appState)+",db="+string(dbState), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						w := fixture.New(t, fixture.Options{})
						app, db := addAppAndDB(t, w, appState, dbState)
						if got := connect(t, w, app, db); !maps.Equal(got, want) {
							t.Errorf("got the IP addresses %v, want %v", got, want)
						}
					})
				})
			}
		}
	}
}

// The member db is removed and set again, and app joins while only the registration of db is left.
func TestStaticAddressSurvivesARemovalAndANewSpec(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		app, db := addAppAndDB(t, w, "", "")
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(db))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		fleet.Remove(db.EndpointID)
		db.CustomNetworkInterfaceName = "nic-db"
		fixture.Check(t, fleet.Set(db))
		for len(w.State().PrivateEndpoints) > 0 {
			step, err := w.Client.StepFleet(t.Context(), fleet, nil)
			fixture.Check(t, err)
			if step.Working == 0 {
				t.Fatalf("db was not deleted: %v", problems(fleet))
			}
			time.Sleep(time.Until(step.Next))
		}
		fixture.Check(t, fleet.Set(app))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		if got, want := addresses(fleet), map[string]string{"db": firstAddress, "app": "10.0.0.5"}; !maps.Equal(got, want) {
			t.Errorf("got the IP addresses %v, want %v; problems: %v", got, want, problems(fleet))
		}
	})
}

func TestUnreadStaticMemberDelaysOthersOnlyBriefly(t *testing.T) {
	t.Parallel()
	outages := map[string]fixture.TransportFunc{
		"silent": func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		},
		"unavailable": func(r *http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusServiceUnavailable, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
		},
	}
	// Each connector runs at least until its last spec has been created.
	connectors := map[string]func(*testing.T, *fixture.Clouds, ...endpoint.Spec){
		"ConnectAll": func(t *testing.T, w *fixture.Clouds, specs ...endpoint.Spec) {
			t.Helper()
			for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
				if result.Index == len(specs)-1 {
					fixture.Check(t, result.Err)
					break
				}
			}
		},
		"StepFleet": func(t *testing.T, w *fixture.Clouds, specs ...endpoint.Spec) {
			t.Helper()
			fleet := new(endpoint.Fleet)
			fixture.Check(t, fleet.Set(specs...))
			for len(w.State().PrivateEndpoints) == 0 {
				step, err := w.Client.StepFleet(t.Context(), fleet, nil)
				fixture.Check(t, err)
				if fleet = fixture.Reloaded(t, fleet); step.Working == 0 {
					t.Fatalf("nothing was created: %v", problems(fleet))
				}
				time.Sleep(time.Until(step.Next))
			}
		},
	}
	for name, connect := range connectors {
		for outage, respond := range outages {
			t.Run(name+"/"+outage, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					app, db := addAppAndDB(t, w, "", "")
					db.PrivateIPAddress, db.NodeGroup = "10.0.0.50", endpoint.NodeGroupID{Cluster: "1", ID: "1"}
					start, created := time.Now(), make(chan time.Duration, 1)
					w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						switch {
						case strings.HasSuffix(r.URL.Path, "/privateEndpoints/app") && r.Method == http.MethodPut:
							created <- time.Since(start)
						case strings.Contains(r.URL.Path, "/clusters/1/"), strings.HasSuffix(r.URL.Path, "/clusters/1"):
							return respond(r)
						}
						return w.Sim.Do(r)
					}), w.Sim.Account().APIKey, policy.RetryOptions{})
					connect(t, w, db, app)
					if waited := <-created; waited > 15*time.Second {
						t.Errorf("app was created after %v, want at most 15s", waited)
					}
				})
			})
		}
	}
}

// Each step costs a saved fleet, and a Temporal activity.
func TestWaitingCreationsShareTheirSteps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		app, db := addAppAndDB(t, w, "", simulator.EndpointStateGone)
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(db))
		for i := range 20 {
			app.EndpointID.Name = "app" + strconv.Itoa(i)
			fixture.Check(t, fleet.Set(app))
		}
		var requests atomic.Int64
		w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			time.Sleep(time.Duration(requests.Add(1)) * time.Millisecond) // so that each member begins to wait at another time
			return w.Sim.Do(r)
		}), w.Sim.Account().APIKey, policy.RetryOptions{})
		steps := 0
		for ; len(w.State().PrivateEndpoints) == 0; steps++ {
			step, err := w.Client.StepFleet(t.Context(), fleet, nil)
			fixture.Check(t, err)
			if step.Working == 0 {
				t.Fatalf("nothing was created: %v", problems(fleet))
			}
			time.Sleep(time.Until(step.Next))
		}
		if steps > 45 {
			t.Errorf("db was created after %d steps, want at most 45", steps)
		}
	})
}
