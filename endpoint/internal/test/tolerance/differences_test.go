package tolerance

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A difference is one way in which the real clouds may differ from the simulator.
type difference struct {
	name    string
	change  change
	options simulator.Options
	// fails lists the jobs that fail safely. All other jobs must finish.
	fails outcomes
	// earlyWait means that WaitUntilActive returns too early with only an API key, as its comment warns.
	earlyWait bool
}

// outcomes lists the jobs that fail with each error code.
type outcomes map[endpoint.Code][]string

// of returns the error code of a job, or "" if the job finishes.
func (o outcomes) of(job string) endpoint.Code {
	for code, failing := range o {
		if slices.Contains(failing, job) {
			return code
		}
	}
	return ""
}

func TestDifferences(t *testing.T) {
	cases := testsize.Matrix(t, 4)
	for i, d := range differences() {
		for _, job := range jobs {
			cases.Add(d.name+"/"+job.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					err := job.run(newWorld(t, differences()[i], ""))
					if got, want := endpoint.CodeOf(err), d.fails.of(job.name); got != want {
						t.Errorf("code = %q, want %q; error: %v", got, want, err)
					}
				})
			})
		}
	}
	cases.Run()
}

func taking(d simulator.Durations) simulator.Options { return simulator.Options{Durations: d} }

// differences returns the table. A change can have state, so each job needs a new table.
func differences() []difference {
	orphan := func(x *exchange) bool { return x.registration(x.id()).Message != "" }
	lower := func(field string) func(object) { return func(o object) { o[field] = strings.ToLower(text(o, field)) } }
	service := func(do func(object)) change { return serviceRead.then(edit(func(_ *exchange, o object) { do(o) })) }
	return []difference{
		{name: "none"},

		// Fields.
		{name: "IDs are in lower case", change: all(each("", lower("endpointId")), service(lower("serviceName")))},
		{name: "a Discovered entry is in upper case", change: each("DISCOVERED", func(c object) { c["endpointId"] = strings.ToUpper(text(c, "endpointId")) })},
		{name: "optional fields are missing", change: all(service(without("name", "tidbNodeGroupId")), each("", without(
			"name", "labels", "privateIpAddress", "clusterDisplayName", "regionId", "cloudProvider", "privateLinkServiceName", "privateLinkServiceState")))},
		{name: "empty fields are null", change: all(each("", set("accountId", nil)), each("DISCOVERED", set("privateIpAddress", nil)))},
		{name: "the host name is 90 seconds late", change: during("ACTIVE", 0, 90*time.Second, set("host", ""))},
		{name: "the host name ends in a dot", change: registrations.then(replace(`("host":"[^"]+)"`, `$1."`))},

		// States.
		{name: "Discovered for 45 seconds after the acceptance", change: during("PENDING", 0, 45*time.Second, set(stateField, "DISCOVERED"))},
		{name: "an unknown state precedes Active", change: during("PENDING", time.Minute, time.Hour, set(stateField, "SYSTEM_CHECKING"))},
		{name: "Failed once the private endpoint is gone", change: each("ACTIVE", func(c object) {
			if text(c, "message") != "" {
				c[stateField] = "FAILED"
			}
		})},
		{name: "the registration goes with the private endpoint", change: registrations.then(deleteOrphans), options: taking(simulator.Durations{ConnectionDeletion: 1})},
		{name: "a deletion leaves the connection Rejected", change: azureRead.then(replace(`"status": ?"Disconnected"`, `"status":"Rejected"`))},
		{name: "the cluster is MODIFYING during a change", change: request("GET", `^/v1beta1/clusters/\d+$`).then(edit(showModifying))},

		// Times.
		{name: "a deletion takes 12 minutes", options: taking(simulator.Durations{ConnectionDeletion: 12 * time.Minute})},
		{name: "everything is slower", options: taking(simulator.Durations{
			ConnectionDeletion: 5 * time.Minute, Acceptance: 8 * time.Minute, Delete: 90 * time.Second, PrivateEndpoint: 90 * time.Second, Discovery: 3 * time.Minute,
		})},
		{name: "Azure holds a name for 20 minutes", change: func(x *exchange) { x.sim.HoldEndpointNames(20 * time.Minute) }},

		// Errors.
		{name: "an unknown ID gives 400 with the code for not found", change: byID.getting(404).then(failWith(400, "49900004", "not found"))},
		{name: "an unknown ID gives 400", change: byID.getting(404).then(invalid)},
		{name: "an unknown ID gives 400, and reads lag", change: byID.getting(404).then(invalid), options: simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute}}},
		{name: "an unknown ID gives 500 without a code", change: byID.getting(404).then(internal)},
		{name: "a duplicate gives 400", change: post.getting(409).then(invalid)},
		{name: "every rejection gives 500", change: all(post.getting(400).then(internal), post.getting(409).then(internal))},
		{name: "the validation of a missing endpoint gives 404", change: validation.getting(400).then(notFound)},
		{name: "the key may list neither projects nor all clusters", change: all(request("GET", `^/v1beta1/projects`).then(denied), wildcardList.then(denied))},
		{name: "a policy forbids other regions", change: request("PUT", `/Microsoft.Network/`).and(func(x *exchange) bool {
			return !bytes.Contains(x.payload, []byte("eastus2"))
		}).then(respond(403, `{"error":{"code":"RequestDisallowedByPolicy","message":"region"}}`))},

		// Discovered entries.
		{name: "nothing is ever Discovered", change: all(unlisted("DISCOVERED"), readByID.inState("DISCOVERED").then(notFound))},
		{name: "a Discovered entry has the ID 0, which gives 404", change: discoveredAs("0", notFound)},
		{name: "a Discovered entry has the ID 0, which gives 400", change: discoveredAs("0", invalid)},
		{name: "a Discovered entry cannot be read", change: readByID.inState("DISCOVERED").then(notFound)},
		{name: "a Discovered entry cannot be deleted", change: deletion.inState("DISCOVERED").then(notFound)},
		{name: "the acceptance gives a new ID", change: renumbering()},
		{name: "a Discovered entry lingers for 10 minutes", change: lingering(10*time.Minute, false)},
		{name: "a Discovered entry lingers for a minute, and its deletion gives 400", change: all(deletion.getting(404).then(invalid), lingering(time.Minute, false))},
		{name: "a Discovered entry stays until it is deleted", change: lingering(100*time.Hour, true)},
		{name: "a Discovered twin stays listed", change: editList(addTwins)},

		// Differences that the client does not tolerate.
		{
			name:   "the host name is 4 minutes late",
			fails:  outcomes{endpoint.CodeNotReady: {"connect", "repair", "steps", "key"}},
			change: during("ACTIVE", 0, 4*time.Minute, set("host", "")),
		},
		{
			name:   "Discovered until Active",
			fails:  outcomes{endpoint.CodeChangeNotApplied: {"steps", "key"}},
			change: each("PENDING", set(stateField, "DISCOVERED")),
		},
		{
			name: "Active before Azure approves",
			change: each("PENDING", func(c object) {
				c[stateField], c["host"] = "ACTIVE", "tidb-1.privatelink-1.abc.clusters.tidb-cloud.com"
			}),
			options:   taking(simulator.Durations{Approval: 4 * time.Minute}),
			earlyWait: true,
		},
		{
			name:   "Failed for a minute, then Active",
			fails:  outcomes{endpoint.CodeUnusable: {"key"}},
			change: during("PENDING", time.Second, time.Minute, set(stateField, "FAILED")),
		},
		{
			name:    "the acceptance needs a discovery of 4 minutes",
			fails:   outcomes{endpoint.CodeNotVerified: {"steps"}},
			change:  undiscovered.then(invalid),
			options: taking(simulator.Durations{Discovery: 4 * time.Minute}),
		},
		{
			name:   "a deleted registration stays readable as Deleting",
			fails:  outcomes{endpoint.CodeTimeout: {"connect", "repair", "steps", "key", "reconcile"}},
			change: softDeletion(),
		},
		{
			name:   "a deletion needs the private endpoint",
			fails:  outcomes{endpoint.CodeUnavailable: {"connect", "repair", "steps", "fleet"}, endpoint.CodeTimeout: {"reconcile"}},
			change: deletion.and(orphan).then(internal),
		},
		{
			name:   "a validation gives 501",
			fails:  outcomes{endpoint.CodeRequestRejected: {"connect", "cancel", "reconcile", "fleet"}, endpoint.CodeNotVerified: {"steps", "key"}},
			change: validation.then(respond(501, `{"code":12,"message":"not implemented","details":[]}`)),
		},
		{
			name:   "the list of all clusters gives 400",
			fails:  outcomes{endpoint.CodeNotVerified: {"key"}},
			change: wildcardList.then(invalid),
		},
		{
			name:   "no node group is the default",
			fails:  outcomes{endpoint.CodeNotFound: {"connect", "repair", "steps", "cancel", "key", "reconcile", "fleet"}},
			change: toTiDBCloud.then(replace(`"isDefaultGroup":true`, `"isDefaultGroup":false`)),
		},
	}
}
