package main

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// condition is how the clouds treat the application. Its changes run after those of the state.
type condition struct {
	options       endpointtest.Options
	before, after change
}

var conditions = map[string]condition{
	"":          {},
	"instant":   {options: endpointtest.Options{Simulator: simulator.Options{Durations: simulator.NoDurations()}}},
	"fail fast": {options: endpointtest.Options{EndpointOptions: endpoint.ClientOptions{FailFast: true}}},
	"read lag":  {options: endpointtest.Options{Simulator: simulator.Options{ReadLag: simulator.ReadLag{Azure: 45 * time.Second, Steady: true}}}},

	"read-only key": {before: useReadOnlyKey},
	"minimal role":  {after: assignMinimalRole},
	"reader role":   {after: assignRole(simulator.AzureRoleReader)},

	"cluster unavailable":      unavailable("GET", "clusters/*"),
	"all clusters unavailable": unavailable("GET", "clusters/-/**"),
	"projects unavailable":     unavailable("GET", "projects"),
	"writes unavailable":       unavailable("PUT,POST,DELETE", ""),
	"network throttled":        throttled("virtualNetworks/*"),
	"locks throttled":          throttled("locks"),
	"TiDB Cloud throttled":     throttled("/v1beta1/**"),
}

func unavailable(method, path string) condition {
	return inject(simulator.Fault{Method: method, Path: path, Status: 503, Times: -1})
}

// throttled makes one read request a pause of 5 minutes.
func throttled(path string) condition {
	return inject(simulator.Fault{Method: "GET", Path: path, Status: 429, RetryAfter: 5 * time.Minute})
}

func inject(fault simulator.Fault) condition {
	return condition{after: func(f *fixture) { check(f.t, f.Simulator.InjectFault(fault)) }}
}

func useReadOnlyKey(f *fixture) {
	key := f.Simulator.AddAPIKey(simulator.RoleProjectViewer, f.Simulator.Account().ProjectID)
	var err error
	f.TiDBCredential, err = tidbcloud.NewCredential(key.Public, string(key.Private))
	check(f.t, err)
}

func assignRole(role simulator.AzureRole) change {
	return func(f *fixture) { check(f.t, f.Simulator.AssignRole(f.Spec.EndpointID.SubscriptionID, role)) }
}

// assignMinimalRole allows creating and deleting endpoints, but no read of networks, locks or permissions.
func assignMinimalRole(f *fixture) {
	check(f.t, f.Simulator.DefineAzureRole("minimal", []string{
		"Microsoft.Network/privateEndpoints/*",
		"Microsoft.Network/virtualNetworks/subnets/join/action",
		"Microsoft.Network/networkInterfaces/read",
	}, nil))
	assignRole("minimal")(f)
}
