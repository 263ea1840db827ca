package temporal

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// A member with a mistyped cluster has never had an endpoint. The caller releases it and gives its IP
// address to a new member, whose endpoint the next step creates. The caller then repeats the Release and
// removes the new member. Its endpoint is deleted, even if the result of that step is lost.
func TestRemoveAfterALostCreationAndARepeatedReleaseOfAnotherMember(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := drive(t)
		mistyped := d.staticSpec()
		mistyped.EndpointID.Name, mistyped.NodeGroup = "mistyped", endpoint.NodeGroupID{Cluster: "404"}
		d.setSpec(mistyped)
		d.settle()
		release := func() {
			ids := []EndpointID{mistyped.ID()}
			d.must(d.checkRelease(ids))
			d.accept(change{Release: ids})
		}
		release()
		d.setSpec(d.staticSpec())
		out := d.attempt()
		if d.privateEndpoints() != 1 {
			t.Fatal("the step did not create the endpoint")
		}
		release()
		d.remove()
		d.end(out, lost)
		d.settle()
		members, err := d.members(MembersFilter{})
		d.must(err)
		if d.privateEndpoints() > 0 && len(members) == 0 {
			t.Errorf("the private endpoint remains, Members is empty, and the status is %q", d.status(time.Time{}))
		}
	})
}

// A member with a mistyped cluster has never had an endpoint. Set moves its IP address to a new member,
// whose endpoint the next step creates. The caller then releases the first member and removes the new
// one. Its endpoint is deleted, even if the result of that step is lost.
func TestRemoveAfterALostCreationAndAReleaseOfTheFormerAddressHolder(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := drive(t)
		mistyped := d.staticSpec()
		mistyped.EndpointID.Name, mistyped.NodeGroup = "mistyped", endpoint.NodeGroupID{Cluster: "404"}
		d.setSpec(mistyped)
		d.settle()
		mistyped.PrivateIPAddress = ""
		d.setSpec(mistyped)
		d.setSpec(d.staticSpec())
		out := d.attempt()
		if d.privateEndpoints() != 1 {
			t.Fatal("the step did not create the endpoint")
		}
		ids := []EndpointID{mistyped.ID()}
		d.must(d.checkRelease(ids))
		d.accept(change{Release: ids})
		d.remove()
		d.end(out, lost)
		d.settle()
		members, err := d.members(MembersFilter{})
		d.must(err)
		if d.privateEndpoints() > 0 && len(members) == 0 {
			t.Errorf("the private endpoint remains, Members is empty, and the status is %q", d.status(time.Time{}))
		}
	})
}
