package differential

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// approval is a random scenario in which a cluster's owner works with only an API key. Meanwhile reads lag,
// requests fail, and the network's owner connects and deletes the endpoint.
type approval struct {
	*endpointtest.Clouds
	t      *testing.T
	random *rand.Rand
	handle *endpoint.Endpoint
	seen   endpoint.Connection // when the handle was obtained or last accepted
	// deletions counts the accepted DELETE requests of all scenarios, by operation.
	deletions  map[string]int
	operations []string // that the approver chooses from
}

func TestRandomScenariosWithoutAzure(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	runApprovals(t, 96, "Reject", "Unregister")
}

func TestRandomScenariosWithNoWait(t *testing.T) {
	t.Parallel()
	runApprovals(t, 48, "NoWait", "NoWait with Azure")
}

// runApprovals runs scenarios in which the approver chooses between Accept and two ways to delete a registration.
func runApprovals(t *testing.T, seeds int, first, second string) {
	deletions, scenarios := map[string]int{}, 0
	for _, seed := range fixture.Seeds(t, seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			scenarios++
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				lag := time.Duration(random.IntN(3)) * 30 * time.Second
				options := simulator.Options{Seed: uint64(seed + 1), ReadLag: simulator.ReadLag{TiDBCloud: lag, Steady: seed%2 == 0}}
				a := &approval{Clouds: fixture.ForTest(t, &endpointtest.Options{Simulator: options}), t: t, random: random, deletions: deletions}
				a.operations = []string{"Accept", first, second}
				time.Sleep(10 * time.Minute)
				for range 12 {
					a.round()
				}
			})
		})
	}
	if scenarios > 1 && min(deletions[first], deletions[second]) == 0 { // one replayed seed may delete nothing
		t.Errorf("got the deletions %v, want some by both %s and %s", deletions, first, second)
	}
}

// registration returns what TiDB Cloud has for the endpoint, without lag.
func (a *approval) registration() (id string, status endpoint.Status) {
	for _, c := range a.Simulator.Snapshot().Connections {
		return c.ID, endpoint.Status(c.State)
	}
	return "", ""
}

func (a *approval) round() {
	ctx, cancel := context.WithTimeout(a.t.Context(), 30*time.Minute)
	defer cancel()
	a.actAsNetworkOwner(ctx)
	time.Sleep(time.Duration(a.random.IntN(90)) * time.Second)
	if a.handle == nil || a.random.IntN(3) > 0 {
		listed, err := a.ClientWithoutAzure.Get(ctx, a.Spec, nil)
		if err != nil || listed.State == endpoint.StateActive {
			a.t.Fatalf("Get: got %s and %v", listed.State, err)
		}
		a.handle, a.seen = listed.Endpoint, listed.Endpoint.Snapshot().Connection
	}
	if a.random.IntN(3) == 0 {
		a.actAsNetworkOwner(ctx)
	}
	if status := []int{0, 0, 400, 429, 503}[a.random.IntN(5)]; status != 0 {
		method := []string{http.MethodGet, http.MethodPost, http.MethodDelete}[a.random.IntN(3)]
		fixture.Check(a.t, a.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: method, Status: status, Skip: a.random.IntN(3), MayMiss: true}))
	}
	a.actAsApprover(ctx)
	a.Simulator.ClearFaults()
}

// actAsNetworkOwner takes one step toward a connection, or deletes the endpoint. A step that fails changes nothing.
func (a *approval) actAsNetworkOwner(ctx context.Context) {
	service, err := a.Client.Service(ctx, a.Spec.NodeGroup, nil)
	fixture.Check(a.t, err)
	if a.random.IntN(3) == 0 {
		fixture.Check(a.t, a.Client.Disconnect(ctx, a.Spec, nil))
		time.Sleep(5 * time.Minute) // the fault model excludes an earlier reuse of the name
	}
	if ep, err := service.CreateEndpoint(ctx, a.Spec, nil); err == nil && a.random.IntN(3) == 0 {
		_ = ep.Accept(ctx, nil)
	}
}

func (a *approval) actAsApprover(ctx context.Context) {
	seen := a.seen
	id, status := a.registration()
	earlier := len(a.Simulator.Journal().Requests())
	var err error
	operation := a.operations[a.random.IntN(len(a.operations))]
	switch operation {
	case "Accept":
		err = a.handle.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"})
	case "Reject":
		err = a.handle.Reject(ctx, nil)
	case "NoWait":
		err = a.handle.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true})
	case "NoWait with Azure":
		a.withdrawWithAzure(ctx, operation)
		return
	default:
		err = a.handle.Unregister(ctx, nil)
	}
	accepted := status == endpoint.StatusPending || status == endpoint.StatusActive
	unregisters := operation == "Unregister" || operation == "NoWait"
	mayDelete := id == seen.ID && (unregisters || operation == "Reject" && !accepted)
	for _, request := range a.Simulator.Journal().Requests()[earlier:] {
		deleted := request.Method == http.MethodDelete && request.Status == http.StatusOK
		if deleted {
			a.deletions[operation]++
		}
		if deleted && !mayDelete || !strings.HasPrefix(request.Path, "/v1beta1/") {
			a.t.Fatalf("%s of %s %s sent %s %s for %s %s", operation, seen.Status, seen.ID, request.Method, request.Path, status, id)
		}
	}
	after, afterStatus := a.registration()
	survived := after != "" && after == seen.ID && afterStatus != endpoint.StatusDeleting
	switch {
	case endpoint.CodeOf(err) == endpoint.CodeTimeout:
		a.t.Fatalf("%s: %v", operation, err)
	case err == nil && operation != "Accept" && survived:
		a.t.Fatalf("%s succeeded, but registration %s is %s", operation, after, afterStatus)
	case err == nil && operation == "NoWait":
		a.wantWithdrawn()
	}
	if err == nil && operation == "Accept" {
		a.seen = a.handle.Snapshot().Connection
	}
}

// withdrawWithAzure acts as a request handler with both credentials, which keeps no handle.
func (a *approval) withdrawWithAzure(ctx context.Context, operation string) {
	listed, err := a.Client.Get(ctx, a.Spec, nil)
	if err == nil {
		err = listed.Endpoint.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true})
	}
	switch endpoint.CodeOf(err) {
	case "":
		a.deletions[operation]++
		a.wantWithdrawn()
	case endpoint.CodeTimeout:
		a.t.Fatalf("%s: %v", operation, err)
	}
}

// wantWithdrawn checks that no registration gives access, including any that the caller has not seen.
func (a *approval) wantWithdrawn() {
	if id, status := a.registration(); status != "" && status != endpoint.StatusDeleting {
		a.t.Fatalf("NoWait succeeded, but registration %s is %s", id, status)
	}
}
