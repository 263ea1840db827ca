package temporal

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// drivenFleet is a workflow's state whose steps run the real activity against the simulator.
type drivenFleet struct {
	*entity
	t      *testing.T
	clouds *endpointtest.Clouds
	worker *endpoint.Client
	ids    []EndpointID // of the clouds' spec
}

func drive(t *testing.T) *drivenFleet {
	t.Helper()
	clouds, err := endpointtest.New(nil)
	d := &drivenFleet{entity: newEntity(Input{}), t: t, clouds: clouds}
	d.must(err)
	d.worker, d.ids = clouds.Client, []EndpointID{clouds.Spec.ID()}
	return d
}

// connected returns a fleet whose endpoint is ready.
func connected(t *testing.T) *drivenFleet {
	t.Helper()
	d := drive(t)
	d.setSpec(d.clouds.Spec)
	d.settle()
	return d
}

// bothWays runs a test on a fake clock, once without a condition and once with it.
func bothWays(t *testing.T, condition string, test func(*testing.T, bool)) {
	t.Helper()
	for _, value := range []bool{false, true} {
		t.Run(fmt.Sprint(condition, "=", value), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, value) })
		})
	}
}

// staticSpec returns the clouds' spec with a static IP address.
func (d *drivenFleet) staticSpec() endpoint.Spec {
	spec := d.clouds.Spec
	spec.PrivateIPAddress = "10.0.0.77"
	return spec
}

func (d *drivenFleet) privateEndpoints() int {
	return len(d.clouds.Simulator.Snapshot().PrivateEndpoints)
}

// tagsOf returns the tags of the private endpoint with a resource ID.
func (d *drivenFleet) tagsOf(resourceID string) map[string]string {
	d.t.Helper()
	id, err := privatelink.ParsePrivateEndpointID(resourceID)
	d.must(err)
	e, err := d.clouds.Azure.GetPrivateEndpoint(d.t.Context(), id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	d.must(err)
	return e.Tags
}

func (d *drivenFleet) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// attempt starts a step and runs its activity, but does not record the result.
func (d *drivenFleet) attempt() stepOutput {
	d.t.Helper()
	d.begin()
	resolve := func(context.Context, string) (*endpoint.Client, error) { return d.worker, nil }
	out, err := run(d.t, resolve, stepInput{Fleet: d.Fleet, Changes: d.taken, Resumed: d.Lost})
	d.must(err)
	return out
}

// lose ends the running step without a result, as a pause does after its worker has crashed.
func (d *drivenFleet) lose() {
	d.abandon()
	d.running = false
}

// end ends the running step, and records its result unless that is lost.
func (d *drivenFleet) end(out stepOutput, lost bool) {
	if lost {
		d.lose()
		return
	}
	d.finish(out, time.Now())
	d.running = false
}

func (d *drivenFleet) stepOnce() endpoint.FleetStep {
	d.t.Helper()
	out := d.attempt()
	d.end(out, false)
	return out.Step
}

func (d *drivenFleet) settle() {
	d.t.Helper()
	for range 1000 {
		step := d.stepOnce()
		if step.Working == 0 {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
	d.t.Fatal("the fleet does not settle")
}

func (d *drivenFleet) setSpec(spec endpoint.Spec) {
	d.t.Helper()
	d.must(d.checkSpecs(nil, []endpoint.Spec{spec}))
	d.set([]endpoint.Spec{spec}, Config{})
}

func (d *drivenFleet) remove() { d.accept(change{Remove: d.ids}) }

func (d *drivenFleet) release() error {
	err := d.checkRelease(d.ids)
	if err == nil {
		d.accept(change{Release: d.ids})
	}
	return err
}

// deletions counts the requests that deleted something in either cloud.
func (d *drivenFleet) deletions() (n int) {
	for _, entry := range d.clouds.Simulator.Journal().Requests() {
		if entry.Method == http.MethodDelete && entry.Status < 300 {
			n++
		}
	}
	return n
}

// loseDeletion removes the connected endpoint in a step whose result is lost.
func (d *drivenFleet) loseDeletion() {
	d.t.Helper()
	d.remove()
	d.attempt()
	d.lose()
	if d.deletions() != 1 {
		d.t.Fatal("the lost step did not delete the private endpoint")
	}
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) Do(r *http.Request) (*http.Response, error) { return f(r) }

// newWorker replaces the worker by one that has seen nothing yet.
func (d *drivenFleet) newWorker(transport transportFunc) {
	d.t.Helper()
	key := d.clouds.Simulator.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	d.must(err)
	d.worker, err = endpoint.NewClientWithCredentials(d.clouds.AzureCredential, credential, &endpoint.ClientOptions{Transport: transport})
	d.must(err)
}

// rejectedWithReplacement returns a fleet whose endpoint has been rejected and may be replaced.
func rejectedWithReplacement(t *testing.T) *drivenFleet {
	t.Helper()
	d := drive(t)
	wanted := d.clouds.Spec
	wanted.MaxReplacements = 1
	d.setSpec(wanted)
	d.settle()
	d.must(d.clouds.Simulator.RejectConnection(d.ids[0].String(), "rejected"))
	d.accept(change{LookAll: true})
	return d
}

// attemptUntilDeletion runs steps until one deletes something. That step is still running, and its
// result is returned.
func (d *drivenFleet) attemptUntilDeletion() stepOutput {
	d.t.Helper()
	for range 100 {
		out := d.attempt()
		if d.deletions() > 0 {
			return out
		}
		d.end(out, false)
		time.Sleep(time.Until(out.Step.Next))
	}
	d.t.Fatal("no step deleted anything")
	return stepOutput{}
}

// listed returns the entry of the clouds' endpoint in Members, and reports whether there is one.
func (d *drivenFleet) listed() (Member, bool) {
	d.t.Helper()
	members, err := d.members(MembersFilter{})
	d.must(err)
	members = without(members, func(m Member) bool { return !m.EndpointID.Equal(d.ids[0]) })
	if len(members) == 0 {
		return Member{}, false
	}
	if len(members) > 1 {
		d.t.Errorf("Members lists the endpoint %d times", len(members))
	}
	return members[0], true
}
