package chaos

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// banKinds returns what forbids a deletion for good, until somebody lifts it, and a cloud whose
// reads are as old as that.
func banKinds() []chaosKind {
	ban := func(name string, impose func(w *chaosWorld, f chaosFault) (lift func() error, err error)) chaosKind {
		return chaosKind{name: name, meets: anyRequest, act: func(w *chaosWorld, f chaosFault) bool {
			lift, err := impose(w, f)
			if err != nil {
				return false
			}
			w.later(f.length, func() { _ = lift() }) // which may have gone with its scope
			return true
		}}
	}
	lock := func(scope func(w *chaosWorld, f chaosFault) string) func(*chaosWorld, chaosFault) (func() error, error) {
		return func(w *chaosWorld, f chaosFault) (func() error, error) {
			id, err := w.sim.AddLock(scope(w, f), simulator.LockLevelCanNotDelete)
			return func() error { return w.sim.RemoveLock(id) }, err
		}
	}
	group := func(w *chaosWorld, f chaosFault) string {
		id := w.specs[f.spec].EndpointID
		return "/subscriptions/" + id.SubscriptionID + "/resourceGroups/" + id.ResourceGroupName
	}
	return []chaosKind{
		ban("endpoint locked", lock(func(w *chaosWorld, f chaosFault) string { return w.specs[f.spec].EndpointID.String() })),
		ban("group locked", lock(group)),
		ban("service locked", lock(func(w *chaosWorld, f chaosFault) string {
			for _, cluster := range w.sim.Snapshot().Clusters {
				if cluster.ID == w.clusters[f.cluster].ClusterID {
					return cluster.NodeGroups[0].ServiceID
				}
			}
			return ""
		})),
		ban("no right to delete", func(w *chaosWorld, f chaosFault) (func() error, error) {
			subscription := w.specs[f.spec].EndpointID.SubscriptionID
			if err := w.sim.DefineAzureRole("creator", []string{"*/read", "*/write", "*/join/action"}, nil); err != nil {
				return nil, err
			}
			return func() error { return w.sim.AssignRole(subscription, simulator.AzureRoleOwner) }, w.sim.AssignRole(subscription, "creator")
		}),
		{name: "Azure shows what was long ago", meets: anyRequest, lags: func(k wire.Request) bool { return k == wire.GetEndpoint }, act: func(w *chaosWorld, f chaosFault) bool {
			w.old.Store(true)
			w.later(max(f.length, 5*time.Minute), func() { w.old.Store(false) })
			return true
		}},
	}
}
