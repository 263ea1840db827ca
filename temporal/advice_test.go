package temporal

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Another team's endpoint has the name of a member, in another subnet. Remove keeps that endpoint, and the
// member's error offers no way around the ownership check.
func TestRemoveWarnsThatANamesakeMayBeInUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		_, err := d.clouds.AddEndpoint(d.clouds.Spec.EndpointID.Name, simulator.EndpointStateActive)
		d.must(err)
		_, err = d.clouds.Simulator.AddSubnet(d.clouds.Spec.SubnetID.String(), "ours", "")
		d.must(err)
		ours := d.clouds.Spec
		ours.SubnetID.Name = "ours"
		d.setSpec(ours)
		d.settle()
		d.wantMessage("because the existing endpoint may be in use. To drop this member, call Release")
		d.remove()
		d.settle()

		const want = "; check the cluster, the node group, the subnet and the endpoint name. " +
			"Make sure that the endpoint is yours, because it may be in use and a deletion drops its connections"
		member, _ := d.listed()
		if !errors.Is(member.Err(), endpoint.ErrMismatch) || !strings.HasSuffix(member.Error, want) || d.deletions() != 0 {
			t.Errorf("got %d deletions and the error %q, want no deletion and the remedy %q", d.deletions(), member.Error, want)
		}

		d.wantMessage(want + ". To drop this member and keep the endpoint, call Release")
		d.must(d.release())
		d.settle()
		if _, listed := d.listed(); listed || d.deletions() != 0 {
			t.Errorf("after Release, listed = %t with %d deletions, want no member and no deletion", listed, d.deletions())
		}
	})
}

func (d *drivenFleet) wantMessage(suffix string) {
	d.t.Helper()
	if s := d.status(time.Time{}); s.Failed == 0 || !strings.HasSuffix(s.Message, suffix) {
		d.t.Errorf("got the status %v with the message %q, want a failure that ends with %q", s, s.Message, suffix)
	}
}

const retryHint = ". To retry now, call LookNow with the endpoint's ID"

// After the cause is fixed, repeating a call changes nothing, and the advised LookNow ends the failure.
func TestStatusAdvisesLookNow(t *testing.T) {
	t.Parallel()
	for name, incident := range map[string]func(*drivenFleet) (repeat, fix func()){
		"a lock blocks Remove": func(d *drivenFleet) (repeat, fix func()) {
			d.setSpec(d.clouds.Spec)
			d.settle()
			lock, err := d.clouds.Simulator.AddLock(d.ids[0].String(), simulator.LockLevelCanNotDelete)
			d.must(err)
			return d.remove, func() { d.must(d.clouds.Simulator.RemoveLock(lock)) }
		},
		"the cluster is paused": func(d *drivenFleet) (repeat, fix func()) {
			_, err := d.clouds.TiDB.BeginPauseCluster(d.t.Context(), d.clouds.Spec.NodeGroup.Cluster, nil)
			d.must(err)
			time.Sleep(10 * time.Minute)
			return func() { d.setSpec(d.clouds.Spec) }, func() {
				_, err := d.clouds.TiDB.BeginResumeCluster(d.t.Context(), d.clouds.Spec.NodeGroup.Cluster, nil)
				d.must(err)
				time.Sleep(10 * time.Minute)
			}
		},
		"the subnet does not exist": func(d *drivenFleet) (repeat, fix func()) {
			spec := d.clouds.Spec
			spec.SubnetID.Name = "later"
			return func() { d.setSpec(spec) }, func() {
				_, err := d.clouds.Simulator.AddSubnet(d.clouds.Spec.SubnetID.String(), "later", "")
				d.must(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := drive(t)
				repeat, fix := incident(d)
				repeat()
				d.settle()
				fix()
				repeat()
				d.settle()
				if s := d.status(time.Time{}); s.Failed != 1 || !strings.Contains(s.Message, retryHint) || !strings.Contains(s.Message, d.ids[0].String()) {
					t.Errorf("got the status %v with the message %q, want a failure with LookNow and the endpoint's ID", s, s.Message)
				}
				d.accept(change{Look: d.ids})
				d.settle()
				if s := d.status(time.Time{}); s.Failed != 0 || s.Message != "" {
					t.Errorf("after LookNow, got the status %v with the message %q", s, s.Message)
				}
			})
		})
	}
}

func TestStatusAdvisesNoRetryThatCannotHelp(t *testing.T) {
	t.Parallel()
	for name, incident := range map[string]func(*drivenFleet){
		"only a replacement helps": func(d *drivenFleet) { d.must(d.clouds.Simulator.RejectConnection(d.ids[0].String(), "")) },
		"only another spec helps": func(d *drivenFleet) {
			spec := d.clouds.Spec
			spec.CustomNetworkInterfaceName = "other"
			d.setSpec(spec)
		},
		"the fleet retries an outage": func(d *drivenFleet) {
			d.must(d.clouds.Simulator.InjectFault(simulator.Fault{Path: "privateEndpoints/zz", Status: http.StatusServiceUnavailable, Times: -1}))
			spec := d.clouds.Spec
			spec.EndpointID.Name = "zz"
			d.setSpec(spec)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := connected(t)
				incident(d)
				d.accept(change{LookAll: true})
				d.settle()
				if s := d.status(time.Time{}); s.Failed != 1 || s.Message == "" || strings.Contains(s.Message, "LookNow") || strings.Contains(s.Message, "Release") {
					t.Errorf("got the status %v with the message %q, want a failure without LookNow or Release", s, s.Message)
				}
			})
		})
	}
}
