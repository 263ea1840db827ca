package regression

import (
	"slices"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func (w testbed) auditScope() endpoint.AuditScope {
	return endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}
}

func (w testbed) audit(client *endpoint.Client, clusters ...string) *endpoint.Audit {
	audit, err := client.Audit(w.t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: clusters}, nil)
	check(w.t, err)
	return audit
}

// wantHostNameKept requires that a registration's host name reaches the cluster, and that the audit
// reports the registration without marking it safe to delete.
func (w testbed) wantHostNameKept(audit *endpoint.Audit, old endpoint.Connection) {
	w.t.Helper()
	if !w.reaches(old) {
		w.t.Error("the old host name does not reach the cluster")
	}
	i := slices.IndexFunc(audit.Findings, func(f endpoint.Finding) bool { return f.Connection.ID == old.ID })
	if i < 0 || slices.Contains(audit.Findings[i].SafeToDelete, endpoint.OriginTiDBCloud) {
		w.t.Errorf("want registration %s reported and not safe to delete, got %+v", old.ID, audit.Findings)
	}
}

// addOrphan leaves a registration without a private endpoint at the spec's cluster. A test that expects
// no other finding uses it to show that the audit reports findings at all.
func (w testbed) addOrphan(spec endpoint.Spec) {
	w.t.Helper()
	spec.EndpointID.Name = "orphan"
	w.deleteInAzure(w.connect(spec).ID)
}

func (w testbed) wantActive(registration string) {
	w.t.Helper()
	if state := w.stateOf(registration); state != "ACTIVE" {
		w.t.Errorf("registration %s has state %q, want ACTIVE", registration, state)
	}
}

// hostNameTest is an audit of a leftover registration whose IP address has passed to the endpoint "renamed".
// The old host name works through that endpoint, so the registration must not be safe to delete.
type hostNameTest struct {
	otherNodeGroup, otherResourceGroup bool
	before, after                      func(testbed, endpoint.Spec)
	faults                             func(testbed, endpoint.Spec) []*fault
	code                               endpoint.Code
	findings                           string
}

func (test hostNameTest) run(t *testing.T) {
	w := newTestbed(t, simulator.Options{Backend: pipeBackend})
	old, renamed := w.leaveRegistration()
	if test.otherNodeGroup {
		renamed = w.inSecondNodeGroup(renamed)
	}
	if test.otherResourceGroup {
		w.Simulator.AddResourceGroup("theirs", "eastus2")
		renamed.EndpointID.ResourceGroupName = "theirs"
	}
	test.before(w, renamed)
	var faults []*fault
	if test.faults != nil {
		faults = test.faults(w, renamed)
	}
	audit, err := w.process(faults...).Audit(t.Context(), w.auditScope(), nil)
	wantCode(t, err, test.code)
	wantFindings(t, audit, test.findings)
	if test.after != nil {
		test.after(w, renamed)
	}
	w.wantHostNameKept(audit, old)
}

func connectAndWait(w testbed, spec endpoint.Spec) {
	w.connect(spec)
	time.Sleep(time.Hour)
}

func createAndWait(w testbed, spec endpoint.Spec) {
	w.createInAzure(spec, w.ServiceID)
	time.Sleep(time.Hour)
}

func registerWrongAddress(w testbed, spec endpoint.Spec) {
	w.createInAzure(spec, w.ServiceID)
	w.register(spec, "10.0.0.99")
}

func registerWrongAddressAndWait(w testbed, spec endpoint.Spec) {
	registerWrongAddress(w, spec)
	time.Sleep(time.Hour)
}

func createByAlias(w testbed, spec endpoint.Spec) {
	w.createInAzure(spec, w.alias(w.ServiceID.String()))
}
