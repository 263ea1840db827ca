package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"strings"
	"time"

	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

const payments, billing = "portal/payments", "portal/billing"

// ownerChange has an endpoint's former and new owner.
type ownerChange struct{ from, to string }

// The recorded fleet "owners" has begun the first changes, and has only accepted the others.
var (
	begun  = map[string]ownerChange{"owners-0": {"", payments}, "owners-1": {payments, ""}}
	queued = map[string]ownerChange{"owners-2": {"", payments}, "owners-3": {payments, ""}, "owners-4": {billing, payments}}
)

// ownersFleet is the fleet "owners". Its methods end the program if they fail.
type ownersFleet struct {
	ctx    context.Context
	fleets *temporal.Client
}

func must(err error) {
	if err != nil {
		log.Fatal("FAIL owners: ", err)
	}
}

func withOwnersFleet(address string, run func(ownersFleet)) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	c, err := client.Dial(client.Options{HostPort: address, Logger: quiet{}})
	must(err)
	defer c.Close()
	run(ownersFleet{ctx, temporal.NewClient(c, "owners", nil)})
}

// begin takes five ready members without owners to the state that is recorded.
func (f ownersFleet) begin() {
	former := map[string]ownerChange{}
	for name, change := range allChanges() {
		former[name] = ownerChange{"", change.from}
	}
	f.set(former)
	f.await(settled(5))
	f.set(begun)
	f.await(func(s temporal.Status) bool { return s.Pending == 0 && s.Working == len(begun) })
	must(f.fleets.Pause(f.ctx, "owners"))
	f.set(queued)
	f.await(func(s temporal.Status) bool { return s.Pending == len(queued) && s.Working == len(begun) })
}

// finish lets the recorded changes end, and then sets the stored specs again with a new one.
func (f ownersFleet) finish() {
	want := map[string]string{}
	for name, change := range allChanges() {
		want[name] = change.to
	}
	must(f.fleets.Resume(f.ctx, "owners"))
	f.await(settled(len(want)))
	f.wantOwners(want)

	specs := f.specs()
	added := specs[0]
	added.EndpointID.Name, added.Owner, added.Adopt, added.AdoptFrom = "owners-new", billing, false, ""
	want[added.EndpointID.Name] = added.Owner
	must(f.fleets.Set(f.ctx, "owners", append(specs, added)...))
	f.await(settled(len(want)))
	f.wantOwners(want)
	tell("owners", "finished its adoptions and releases, and added an endpoint", nil)
}

func allChanges() map[string]ownerChange {
	all := maps.Clone(begun)
	maps.Copy(all, queued)
	return all
}

func settled(ready int) func(temporal.Status) bool {
	return func(s temporal.Status) bool {
		return s.Ready == ready && s.Working == 0 && s.Failed == 0 && s.Pending == 0
	}
}

func (f ownersFleet) await(right func(temporal.Status) bool) {
	_, err := status(f.ctx, f.fleets, "owners", right)
	must(err)
}

func (f ownersFleet) specs() (specs []endpoint.Spec) {
	members, err := f.fleets.Members(f.ctx, "owners", nil)
	must(err)
	for _, m := range members {
		specs = append(specs, m.Spec)
	}
	return specs
}

func (f ownersFleet) set(changes map[string]ownerChange) {
	var changed []endpoint.Spec
	for _, s := range f.specs() {
		if c := changes[s.EndpointID.Name]; c.from != c.to {
			s.Owner, s.Adopt, s.AdoptFrom = c.to, c.from == "", c.from
			changed = append(changed, s)
		}
	}
	must(f.fleets.Set(f.ctx, "owners", changed...))
}

// wantOwners checks the ownership tags in the simulator.
func (f ownersFleet) wantOwners(want map[string]string) {
	got := map[string]string{}
	for _, s := range f.specs() {
		request := fmt.Sprintf(`{"method":"GET","path":"%s?api-version=2025-05-01"}`, s.ID())
		response, err := http.Post(os.Getenv("PRIVATELINKSIM_URL")+"/_sim/requests", "application/json", strings.NewReader(request))
		must(err)
		var result struct {
			Body struct {
				Name string
				Tags map[string]string
			}
		}
		must(json.NewDecoder(response.Body).Decode(&result))
		must(response.Body.Close())
		got[result.Body.Name] = result.Body.Tags["tidbprivatelink-fleet"]
	}
	if !maps.Equal(got, want) {
		must(fmt.Errorf("the owners are %v, want %v", got, want))
	}
}
