package cleanup_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// freedAddress is the IP address of the registration that orphaned leaves.
const freedAddress = "10.0.0.5"

// takeAddress gives the freed address to the endpoint "next" of a cluster in another project.
func takeAddress(state simulator.EndpointState) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		cluster := w.Sim.AddCluster(simulator.Cluster{ProjectID: w.Sim.AddProject("restored")}).ClusterID
		add(t, w, simulator.Endpoint{Name: "next", ClusterID: cluster, State: state, PrivateIPAddress: freedAddress})
	}
}

func ofAnotherVendor(name string) setup {
	return func(t *testing.T, w *fixture.Clouds) {
		id := w.Spec.EndpointID
		id.Name = name
		parameters := privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: w.Spec.SubnetID, Service: fixture.AddVendorService(t, w.Sim), PrivateIPAddress: freedAddress,
		}
		_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), id, parameters, nil)
		fixture.Check(t, err)
	}
}

// unreadable hides the private endpoint "next" from the client, as a role for only some resource groups does.
func unreadable(t *testing.T, w *fixture.Clouds) {
	w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if strings.HasSuffix(r.URL.Path, "/privateEndpoints") {
			return fixture.Rewrite(fixture.AzureHost, `"value":`, `"value":[],"hidden":`)(w.Sim).Do(r)
		}
		resp, err := w.Sim.Do(r)
		if err == nil && strings.HasSuffix(r.URL.Path, "/privateEndpoints/next") {
			resp.StatusCode = http.StatusForbidden
		}
		return resp, err
	}), w.Sim.Account().APIKey, policy.RetryOptions{})
}

// orphanOf returns the finding about the registration that orphaned leaves.
func orphanOf(t *testing.T, w *fixture.Clouds) []endpoint.Finding {
	t.Helper()
	findings := slices.DeleteFunc(audit(t, w), func(f endpoint.Finding) bool {
		return f.Kind != endpoint.FindingKindNoPrivateEndpoint || f.EndpointID != w.Spec.EndpointID.String()
	})
	if len(findings) != 1 {
		t.Fatalf("got the findings %+v, want one", findings)
	}
	return findings
}

func TestAuditAndLastCheckAgreeOnHostNames(t *testing.T) {
	const works = "the IP address of the private endpoint next"
	for name, test := range map[string]struct {
		change setup
		reason string // "" if the registration is deleted
	}{
		"restored cluster":             {takeAddress(simulator.EndpointStateActive), works},
		"wrong address":                {takeAddress(simulator.EndpointStateWrongAddress), works},
		"being accepted":               {takeAddress(simulator.EndpointStatePending), works},
		"not accepted":                 {takeAddress(simulator.EndpointStateDiscovered), works},
		"unreadable":                   {steps(takeAddress(simulator.EndpointStateActive), unreadable), works},
		"unreadable, wrong address":    {steps(takeAddress(simulator.EndpointStateWrongAddress), unreadable), "could not be read without the Azure permissions Microsoft.Network/privateEndpoints/read"},
		"dead endpoint":                {takeAddress(simulator.EndpointStateDisconnected), ""},
		"another leftover":             {takeAddress(simulator.EndpointStateGone), ""},
		"another vendor":               {ofAnotherVendor("theirs"), ""},
		"another vendor with the name": {ofAnotherVendor("tidb"), ""},
	} {
		run(t, name, orphaned, func(t *testing.T, w *fixture.Clouds) {
			saved := orphanOf(t, w)
			test.change(t, w)
			time.Sleep(time.Minute)
			fresh := orphanOf(t, w)
			if marked := len(fresh[0].SafeToDelete) > 0; marked != (test.reason == "") || !strings.Contains(fresh[0].Remedy, test.reason) {
				t.Errorf("a new audit marks %v with the remedy %q, want the reason %q", fresh[0].SafeToDelete, fresh[0].Remedy, test.reason)
			}
			if fresh[0].State == endpoint.StateOtherService {
				saved = fresh // the saved finding is skipped, because its name is in use again
			}
			if test.reason != "" {
				mustSkip(t, w, saved, test.reason)
			} else if got := mustDelete(t, w, saved)[0].Deleted; got != (endpoint.Deleted{Registration: true}) {
				t.Errorf("deleted %+v, want only the registration", got)
			}
		})
	}
}

// overlap gives the IP address of the endpoint under test to a working endpoint in another virtual network.
func overlap(t *testing.T, w *fixture.Clouds) {
	subnet := w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "standby"})
	_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: "next", SubnetID: subnet, PrivateIPAddress: freedAddress})
	fixture.Check(t, err)
}

const reachesStandby = "points to the IP address of the private endpoint next in the virtual network standby and may still work"

var deadEndpoints = map[string]setup{"resource ID": steps(connect, reject), "alias": rejectedAlias}

// The dead endpoint's host name reaches the cluster from another virtual network, so only its registration stays.
func TestDeadEndpointInOverlappingNetworkIsDeletedInAzure(t *testing.T) {
	for name, prepare := range deadEndpoints {
		run(t, name, steps(prepare, overlap), func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			if f := findings[0]; !slices.Equal(f.SafeToDelete, []endpoint.Origin{endpoint.OriginAzure}) || f.HostNameUse != reachesStandby {
				t.Errorf("got the marks %v and the use %q", f.SafeToDelete, f.HostNameUse)
			}
			if r := mustDelete(t, w, findings)[0]; r.Deleted != (endpoint.Deleted{PrivateEndpoint: true}) || r.HostNameUse != reachesStandby {
				t.Errorf("deleted %+v with the use %q, want only the private endpoint", r.Deleted, r.HostNameUse)
			}
			mustSkip(t, w, orphanOf(t, w), "did not mark it")
		})
		run(t, name+", overlap after the audit", prepare, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			overlap(t, w)
			r := deleteAll(t.Context(), t, w, findings)[0]
			fixture.Check(t, r.Err)
			if r.Deleted != (endpoint.Deleted{PrivateEndpoint: true}) || r.Skipped != "its host name "+reachesStandby || r.HostNameUse != reachesStandby {
				t.Errorf("deleted %+v with Skipped %q and the use %q, want only the private endpoint", r.Deleted, r.Skipped, r.HostNameUse)
			}
			mustSkip(t, w, orphanOf(t, w), "did not mark it")
		})
	}
}

// Disconnect, the usual remedy for a dead duplicate, would also delete the registration.
func TestRemedyOfADuplicateSparesItsHostName(t *testing.T) {
	run(t, "rejected", steps(connect, reject, overlap), func(t *testing.T, w *fixture.Clouds) {
		findings := audit(t, w)
		if len(findings) != 2 || findings[1].Kind != endpoint.FindingKindDuplicate {
			t.Fatalf("got the findings %+v, want Dead and Duplicate", findings)
		}
		if got := findings[1].Remedy; !strings.Contains(got, reachesStandby) || strings.Contains(got, "Disconnect") {
			t.Errorf("got the remedy %q, want a warning about the host name instead of Disconnect", got)
		}
	})
}

// The name "moved" has two findings, so its private endpoint is deleted last. Before that, the last check spares
// the registration of the rejected endpoint.
func TestDeletionsAfterASparedHostName(t *testing.T) {
	moved := func(t *testing.T, w *fixture.Clouds) {
		w.Spec.EndpointID.Name = "moved"
		steps(orphaned, ofDeletedCluster)(t, w)
	}
	for name, test := range map[string]struct {
		leave     bool
		endpoints int // including the two that work
	}{
		"the caller continues":       {false, 2},
		"the caller leaves the loop": {true, 3},
	} {
		run(t, name, steps(connect, reject, moved), func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			overlap(t, w)
			for r := range w.Client.DeleteFindings(t.Context(), findings, nil) {
				fixture.Check(t, r.Err)
				if test.leave && r.HostNameUse != "" {
					break
				}
			}
			time.Sleep(time.Hour)
			if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != test.endpoints || len(now.Connections) != 3 {
				t.Errorf("got %d private endpoints and %d registrations, want %d and 3", len(now.PrivateEndpoints), len(now.Connections), test.endpoints)
			}
		})
	}
}

func deleteWithUnusedHosts(t *testing.T, w *fixture.Clouds, findings []endpoint.Finding) endpoint.DeleteFindingsResult {
	t.Helper()
	r := slices.Collect(w.Client.DeleteFindings(t.Context(), findings[:1], &endpoint.DeleteFindingsOptions{HostNamesUnused: true}))[0]
	fixture.Check(t, r.Err)
	return r
}

func TestHostNamesUnusedFinishesTheCleanup(t *testing.T) {
	both := endpoint.Deleted{PrivateEndpoint: true, Registration: true}
	for name, test := range map[string]struct {
		before, after setup // the audit
		want          endpoint.Deleted
	}{
		"orphaned":                {steps(orphaned, overlap), steps(), endpoint.Deleted{Registration: true}},
		"overlap after the audit": {orphaned, overlap, endpoint.Deleted{Registration: true}},
		"dead":                    {steps(connect, reject, overlap), steps(), both},
		"dead, by alias":          {steps(rejectedAlias, overlap), steps(), both},
	} {
		run(t, name, test.before, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			test.after(t, w)
			if r := deleteWithUnusedHosts(t, w, findings); r.Deleted != test.want || r.Skipped+r.HostNameUse != "" {
				t.Errorf("deleted %+v with Skipped %q and the use %q, want %+v", r.Deleted, r.Skipped, r.HostNameUse, test.want)
			}
			if left, working := audit(t, w), w.Active(t); len(left) != 0 || working != 2 {
				t.Errorf("got %d working endpoints and the findings %+v, want 2 and none", working, left)
			}
		})
	}
}

func TestHostNamesUnusedLiftsNoOtherCheck(t *testing.T) {
	unconfirmed := func(t *testing.T, w *fixture.Clouds) []endpoint.Finding {
		scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID}}
		result, err := w.Client.Audit(t.Context(), scope, &endpoint.AuditOptions{Interval: -1})
		fixture.Check(t, err)
		return result.Findings
	}
	replaced := func(t *testing.T, w *fixture.Clouds) []endpoint.Finding {
		findings := audit(t, w)
		steps(disconnect, connect)(t, w)
		return findings
	}
	forged := func(t *testing.T, w *fixture.Clouds) []endpoint.Finding {
		findings := audit(t, w) // the working endpoint is a duplicate
		findings[0].Kind, findings[0].HostNameUse = endpoint.FindingKindNoPrivateEndpoint, reachesStandby
		return findings
	}
	for name, test := range map[string]struct {
		prepare  setup
		findings func(*testing.T, *fixture.Clouds) []endpoint.Finding
		reason   string
	}{
		"working":             {connect, audit, "did not mark it"},
		"working, but edited": {connect, forged, "changed since the audit"},
		"unconfirmed":         {orphaned, unconfirmed, "did not mark it"},
		"orphan, replaced":    {orphaned, replaced, "changed since the audit"},
		"dead, replaced":      {steps(connect, reject), replaced, "changed since the audit"},
	} {
		run(t, name, steps(test.prepare, overlap), func(t *testing.T, w *fixture.Clouds) {
			findings := test.findings(t, w)
			from := len(w.Sim.Journal())
			if r := deleteWithUnusedHosts(t, w, findings); !strings.Contains(r.Skipped, test.reason) || w.ChangesSince(from) != nil {
				t.Errorf("got Skipped %q and the changes %v, want %q and none", r.Skipped, w.ChangesSince(from), test.reason)
			}
		})
	}
}

func TestFailedListStopsTheDeletion(t *testing.T) {
	for _, path := range []string{"/projects", "/clusters/-/tidbNodeGroups/-/privateEndpointConnections", "/privateEndpoints", "/privateEndpoints/working"} {
		run(t, path, orphaned, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)
			w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := w.Sim.Do(r)
				if err == nil && resp.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, path) {
					resp.StatusCode = http.StatusServiceUnavailable
				}
				return resp, err
			}), w.Sim.Account().APIKey, policy.RetryOptions{})
			if r := deleteAll(t.Context(), t, w, findings)[0]; !errors.Is(r.Err, endpoint.ErrTemporary) || r.Deleted.Registration {
				t.Errorf("got %+v and %v, want a temporary error and no deletion", r.Deleted, r.Err)
			}
		})
	}
}

// The first check finds the host name unused. TiDB Cloud then throttles the deletion, and the address is reused.
func TestDelayedDeletionChecksTheHostNameAgain(t *testing.T) {
	for name, prepare := range map[string]setup{"orphaned": orphaned, "alias": rejectedAlias} {
		run(t, name, prepare, func(t *testing.T, w *fixture.Clouds) {
			findings := audit(t, w)[:1]
			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{
				Cloud: "tidbcloud", Method: http.MethodDelete, Status: http.StatusTooManyRequests, RetryAfter: 5 * time.Minute,
			}))
			results := make(chan []endpoint.DeleteFindingsResult, 1)
			go func() { results <- slices.Collect(w.Client.DeleteFindings(t.Context(), findings, nil)) }()
			time.Sleep(3 * time.Minute)
			takeAddress(simulator.EndpointStateActive)(t, w)
			if r := (<-results)[0]; r.Err != nil || !strings.Contains(r.Skipped, "the private endpoint next") || r.Deleted.Registration {
				t.Errorf("got %+v, the error %v and Skipped %q, want the registration to be skipped", r.Deleted, r.Err, r.Skipped)
			}
		})
	}
}
