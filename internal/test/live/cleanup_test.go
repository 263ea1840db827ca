package live

import (
	"context"
	"errors"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A deletion that never finishes prevents no other deletion. A group with the same name in another subscription stays.
func TestCleanupWithStuckDeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const group = prefix + "abcdef"
		c := newLocalClouds(t, nil)
		own := c.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: group})
		other := c.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: group, SubscriptionID: c.sim.AddSubscription(simulator.AzureRoleContributor)})
		for _, e := range []simulator.Endpoint{{Name: "stuck", SubnetID: own}, {Name: "second", SubnetID: own}, {Name: "foreign", SubnetID: other}} {
			_, err := c.sim.AddEndpoint(e)
			must(t, err)
		}
		c.differ = sends("DELETE", c.sim.Snapshot().Connections[0].ID).then(respond(200, `{}`))
		a, err := c.settings.open(c.sim.Credential(), c)
		must(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), removal)
		defer cancel()
		if err := a.remove(ctx, &c.settings, group); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "in the TiDB Cloud console") {
			t.Errorf("got %v, want a timeout with a remedy", err)
		}
		var left []string
		for _, e := range c.sim.Snapshot().PrivateEndpoints {
			left = append(left, "endpoint "+path.Base(e.ID))
		}
		for _, r := range c.sim.Snapshot().Connections {
			left = append(left, "registration "+path.Base(r.EndpointID))
		}
		if diff := cmp.Diff([]string{"endpoint foreign", "registration stuck", "registration foreign"}, left); diff != "" {
			t.Errorf("remaining (-want +got):\n%s", diff)
		}
	})
}

func TestCleanupContinuesAfterFailedNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const group = prefix + "abcdef"
		c := newLocalClouds(t, all(
			tidbRead.then(replace(`"tidbNodeGroups":\[`, `$0{"tidbNodeGroupId":"7"},`)),
			sends("GET", "/tidbNodeGroups/7/").then(tidbError(400, 3)),
		))
		_, err := c.sim.AddEndpoint(simulator.Endpoint{Name: "own", SubnetID: c.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: group})})
		must(t, err)
		a, err := c.settings.open(c.sim.Credential(), c)
		must(t, err)
		must(t, wantStatus(a.remove(t.Context(), &c.settings, group), 400))
		c.empty(t)
	})
}

// Reads lag, so at first the cleanup sees the effect of neither the interrupted request nor an earlier one.
func TestCleanupAfterInterruptWithLag(t *testing.T) {
	t.Parallel()
	var (
		undiscovered = tidbRead.then(replace(`\[\{[^\[]*"DISCOVERED"[^\]]*\]`, "[]"))
		deletesOnce  = unregistration.after(unregistration).then(tidbError(400, 3))
	)
	for name, test := range map[string]struct {
		interrupted condition
		differ      difference
	}{
		"acceptance":           {acceptance, undiscovered},
		"response is lost":     {acceptance, all(undiscovered, acceptance.getting(200).then(dropConnection))},
		"second deletion, 400": {unregistration, deletesOnce},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx, interrupt := context.WithCancel(t.Context())
				defer interrupt()
				c := newLocalClouds(t, func(x *exchange) {
					if ctx.Err() == nil && test.interrupted.getting(200)(x) {
						interrupt()
					}
					test.differ(x)
				})
				must(t, c.sim.SetReadLag(simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}))
				_, err := c.run(ctx, time.Time{})
				if !errors.Is(err, context.Canceled) || strings.Contains(err.Error(), "remove what the run has made") {
					t.Errorf("got %v, want only the interruption", err)
				}
				if !strings.Contains(c.log.String(), "cleaning up: deleting "+prefix) {
					t.Error("the log does not announce the cleanup")
				}
				time.Sleep(patience) // a stale read can end the wait for a deletion early
				c.empty(t)
			})
		})
	}
}

func TestCleanupNamesRegistrationThatRemains(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const group = prefix + "abcdef"
		c := newLocalClouds(t, unregistration.then(tidbError(400, 3)))
		_, err := c.sim.AddEndpoint(simulator.Endpoint{Name: "own", SubnetID: c.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: group})})
		must(t, err)
		a, err := c.settings.open(c.sim.Credential(), c)
		must(t, err)
		if err, id := a.remove(t.Context(), &c.settings, group), c.sim.Snapshot().Connections[0].ID; err == nil || !strings.Contains(err.Error(), id) {
			t.Errorf("got %v, want an error with the registration %s", err, id)
		}

		// The error advises clean.
		c.differ = nil
		must(t, a.clean(t.Context(), &c.settings, true, t.Logf))
		c.empty(t)
	})
}

func TestCleanSparesOtherRegistrations(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newLocalClouds(t, nil)
		for name, network := range map[string]simulator.VirtualNetwork{
			"untagged":     {ResourceGroup: prefix + "abcdef"},
			"deleted":      {ResourceGroup: prefix + "of-somebody"},
			"subscription": {ResourceGroup: prefix + "ghijkm", SubscriptionID: c.sim.AddSubscription(simulator.AzureRoleContributor)},
		} {
			_, err := c.sim.AddEndpoint(simulator.Endpoint{Name: name, SubnetID: c.sim.AddVirtualNetwork(network)})
			must(t, err)
		}
		_, err := c.direct.call(t.Context(), request{method: "DELETE", path: "/subscriptions/" + c.settings.subscription + "/resourceGroups/" + prefix + "of-somebody", version: groupVersion})
		must(t, err)
		must(t, c.direct.clean(t.Context(), &c.settings, true, t.Logf))
		if got := len(c.sim.Snapshot().Connections); got != 3 {
			t.Errorf("%d of 3 registrations remain", got)
		}
	})
}
