package fleet_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// problems are those of a fleet's members, by the name of the endpoint.
func problems(fleet *endpoint.Fleet) map[string]string {
	all := map[string]string{}
	for _, m := range fleet.Members() {
		if m.Err != nil {
			all[m.Spec.EndpointID.Name] = m.Err.Error()
		}
	}
	return all
}

// A step that is taken again from the same state, as after its process died, changes
// nothing twice.
func TestStepFleetAgain(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for _, resumed := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			fleet := new(endpoint.Fleet)
			if err := fleet.Set(w.SpecsOnClusters(t, 4, 40)...); err != nil {
				t.Fatal(err)
			}
			for n := 0; ; n++ {
				lost := fixture.Reloaded(t, fleet)
				w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{})
				if _, err := w.Client.StepFleet(t.Context(), lost, nil); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
				w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{})
				step, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: resumed})
				if err != nil {
					t.Fatal(err)
				}
				if step.Working == 0 {
					break
				}
				if n > 200 {
					t.Fatalf("no end: %+v", step)
				}
				time.Sleep(time.Until(step.Next))
			}
			if all := problems(fleet); len(all) > 0 || w.Active(t) != 40 {
				t.Errorf("problems %v", all)
			}
			created, refused := map[string]int{}, 0
			for _, entry := range w.Sim.Journal().Requests() {
				if entry.Method == http.MethodPut || entry.Method == http.MethodPost && entry.Cloud == "tidbcloud" && entry.Query == "" {
					if entry.Status < 300 {
						created[entry.Method+entry.Path]++
					} else {
						refused++
					}
				}
			}
			for what, n := range created {
				if n > 1 && strings.HasPrefix(what, http.MethodPut) {
					t.Errorf("%d times %s", n, what)
				}
			}
			if resumed && refused > 1 { // HTTP Digest
				t.Errorf("%d changes were refused", refused)
			}
		})
	}
}

// The error of malformed specs names all problems, and nothing is changed.
func TestFleetSetRefuses(t *testing.T) {
	t.Parallel()
	id := func(name string) privatelink.PrivateEndpointID {
		return privatelink.PrivateEndpointID{SubscriptionID: "11111111-1111-1111-1111-111111111111", ResourceGroupName: "network", Name: name}
	}
	subnet := privatelink.SubnetID{SubscriptionID: id("").SubscriptionID, ResourceGroupName: "network", VirtualNetworkName: "hub", Name: "endpoints"}
	good := endpoint.Spec{NodeGroup: endpoint.NodeGroupID{Cluster: "1"}, EndpointID: id("good"), SubnetID: subnet, PrivateIPAddress: "10.0.0.9"}
	fleet := new(endpoint.Fleet)
	if err := fleet.Set(good); err != nil {
		t.Fatal(err)
	}
	same, bad := good, good
	same.EndpointID = id("same")
	bad.EndpointID, bad.NodeGroup, bad.MaxReplacements, bad.PrivateIPAddress = id("bad"), endpoint.NodeGroupID{}, -1, ""
	err := fleet.Set(same, bad)
	if !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Fatalf("error %v", err)
	}
	for _, part := range []string{"has the same", "cluster ID", "number of replacements"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%v\ndoes not tell of %s", err, part)
		}
	}
	if fleet.Len() != 1 {
		t.Errorf("%d members", fleet.Len())
	}
	for _, data := range []string{`{`, `{"Version":2}`, `[]`} {
		if err := json.Unmarshal([]byte(data), fleet); err == nil {
			t.Errorf("%s is taken", data)
		}
	}
	if fleet.Len() != 1 {
		t.Errorf("%d members after what could not be decoded", fleet.Len())
	}
}

func TestStepFleetRefusesArguments(t *testing.T) {
	t.Parallel()
	w := fixture.New(t, fixture.Options{})
	_, err := w.Client.StepFleet(t.Context(), nil, nil)
	_, negative := w.Client.StepFleet(t.Context(), new(endpoint.Fleet), &endpoint.StepFleetOptions{Reserve: -1, MaxDuration: -1})
	for _, err := range []error{err, negative} {
		if !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("error %v", err)
		}
	}
	if step, err := w.Client.StepFleet(t.Context(), new(endpoint.Fleet), nil); err != nil || !step.Next.IsZero() {
		t.Errorf("without members: %+v, %v", step, err)
	}
}

// After its context ends or MaxDuration is over, a fleet goes on with the next step.
func TestStepFleetInterrupted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex // of cancel and n
		var cancel context.CancelFunc
		n := 0
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				mu.Lock()
				defer mu.Unlock()
				if n++; n%17 == 0 && cancel != nil {
					cancel() // the reply is lost
				}
				return resp, err
			})
		}})
		transport := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) { return w.Sim.Do(r) })
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(w.SpecsOnClusters(t, 4, 40)...); err != nil {
			t.Fatal(err)
		}
		interrupted := 0
		for range 400 {
			ctx, stop := context.WithCancel(t.Context())
			mu.Lock()
			cancel = stop
			mu.Unlock()
			step, err := w.Client.StepFleet(ctx, fleet, &endpoint.StepFleetOptions{Concurrency: 1})
			if errors.Is(err, context.Canceled) {
				interrupted++
			} else if err != nil {
				t.Fatal(err)
			}
			if step.Working == 0 {
				break
			}
			time.Sleep(time.Until(step.Next))
		}
		fleet, _ = w.Steps(t, fleet, transport, endpoint.StepFleetOptions{})
		if all := problems(fleet); len(all) > 0 || w.Active(t) != 40 || interrupted < 10 {
			t.Errorf("%d interruptions, problems %v", interrupted, all)
		}
	})
}

// Members are ordered by cluster, node group and endpoint.
func TestFleetMembersAreOrdered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(w.SpecsOnClusters(t, 3, 9)...); err != nil {
			t.Fatal(err)
		}
		members := fleet.Members()
		if !slices.IsSortedFunc(members, func(a, b endpoint.FleetMember) int {
			return strings.Compare(a.Spec.NodeGroup.Cluster, b.Spec.NodeGroup.Cluster)
		}) || len(members) != 9 {
			t.Errorf("%+v", members)
		}
	})
}
