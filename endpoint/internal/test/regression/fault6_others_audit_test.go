package regression

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A node group is added to the cluster, and its endpoint gets the IP address of a leftover registration. The
// audit starts before the new endpoint service exists, and the endpoint is accepted before the second look.
// Every response is correct, so the old registration must not be safe to delete.
func TestAuditSparesAHostNameThatWorksThroughANewNodeGroup(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, tc := range map[string]struct {
		lead                time.Duration // from the addition to the audit; if zero, the audit starts first
		throttled, interval time.Duration
	}{
		"the service is being created":             {lead: 8*time.Minute + 55*time.Second},
		"the node group is added during the audit": {interval: 15 * time.Minute},
		"Azure throttles the first list":           {lead: 7 * time.Minute, throttled: 8 * time.Minute},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			connected := make(chan error, 1)
			go func() {
				time.Sleep(10 * time.Second)
				renamed.NodeGroup.ID = w.addNodeGroup()
				_, err := w.process().Connect(t.Context(), renamed, nil)
				connected <- err
			}()
			time.Sleep(tc.lead)
			client := w.process(w.on(listsEndpoints).enableFor(tc.throttled).respond(retryAfter(55)))
			audit, err := client.Audit(t.Context(), w.auditScope(), &endpoint.AuditOptions{Interval: tc.interval})
			accepted := w.registrations() == 2
			check(t, <-connected)
			if check(t, err); !accepted {
				t.Fatal("the audit has ended before the endpoint was accepted")
			}
			w.wantHostNameKept(audit, old)
		})
	}
	cases.Run()
}

// During a long audit, another team connects an endpoint that gets the IP address of a leftover registration, so
// the old host name works again. The audit's credential may not read that team's resource group. TiDB Cloud shows
// the new endpoint as Active with that address, so the leftover must not be safe to delete, whichever node group
// of the cluster has the new endpoint.
func TestAuditSparesAHostNameThatAnUnreadableEndpointRevivesDuringTheAudit(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, otherGroup := range []bool{false, true} {
		for _, throttled := range []bool{false, true} {
			addBubble(cases, fmt.Sprint("other node group ", otherGroup, ", throttled ", throttled), func(t *testing.T) {
				w := newTestbed(t, simulator.Options{Backend: pipeBackend})
				old, theirs := w.leaveRegistration()
				w.Simulator.AddResourceGroup("theirs", "eastus2")
				if theirs.EndpointID.ResourceGroupName = "theirs"; otherGroup {
					theirs.NodeGroup.ID = w.addNodeGroup()
					time.Sleep(time.Hour)
				}
				options := &endpoint.AuditOptions{Interval: 7 * time.Minute}
				if throttled {
					options = nil
				}
				narrow := w.process(
					w.on(listsEndpoints).enableFor(6*time.Minute).enable(throttled).respond(retryAfter(55)),
					w.on(pathHas("/privateEndpoints"), not(readsEndpoint(w.Spec))).respond(func(r *http.Request) (*http.Response, error) {
						if listsEndpoints(r) {
							return noEndpoints(r)
						}
						return azureDenied(r)
					}),
				)
				connected, owner := make(chan error, 1), w.process()
				go func() {
					time.Sleep(10 * time.Second)
					_, err := owner.Connect(t.Context(), theirs, nil)
					connected <- err
				}()
				audit, err := narrow.Audit(t.Context(), w.auditScope(), options)
				check(t, err)
				worked := w.reaches(old)
				if check(t, <-connected); !worked {
					t.Fatal("the old host name does not work when the audit ends")
				}
				w.wantHostNameKept(audit, old)
			})
		}
	}
	cases.Run()
}

// A new endpoint gets the IP address of a leftover registration, and becomes Active between the two reads of an
// audit with a raised interval. The old host name then works again, so the leftover must not be safe to delete.
func TestAuditSparesAHostNameThatWorksAgainAtTheSecondRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, exists := range map[string]bool{"created before the audit": true, "created during the audit": false} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			if exists {
				w.createInAzure(renamed, w.ServiceID)
				time.Sleep(time.Hour)
			}
			connected := make(chan error, 1)
			go func() {
				time.Sleep(10 * time.Second)
				_, err := w.process().Connect(t.Context(), renamed, nil)
				connected <- err
			}()
			audit, err := w.Client.Audit(t.Context(), w.auditScope(), &endpoint.AuditOptions{Interval: 7 * time.Minute})
			check(t, err)
			w.wantHostNameKept(audit, old)
			check(t, <-connected)
		})
	}
	cases.Run()
}

// Another endpoint has the IP address of a leftover registration, and TiDB Cloud does not show that address
// when Audit reads it. Only Azure can show that the old host name works, or is about to work again.
func TestAuditSparesAHostNameWhoseNewUserOnlyAzureShows(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, tc := range map[string]struct{ before, during, after func(testbed, endpoint.Spec) }{
		"not accepted yet": {
			before: func(w testbed, spec endpoint.Spec) { w.createInAzure(spec, w.ServiceID) },
			after:  func(w testbed, spec endpoint.Spec) { w.connect(spec) },
		},
		"created during the audit": {
			during: func(w testbed, spec endpoint.Spec) { w.createInAzure(spec, w.ServiceID) },
			after:  func(w testbed, spec endpoint.Spec) { w.connect(spec) },
		},
		"being registered with a wrong address": {
			before: func(w testbed, spec endpoint.Spec) { w.createInAzure(spec, w.ServiceID); w.register(spec, "10.0.0.99") },
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			do := func(step func(testbed, endpoint.Spec)) {
				if step != nil {
					step(w, renamed)
				}
			}
			do(tc.before)
			audits := make(chan *endpoint.Audit)
			go func() { audits <- w.audit(w.process(), w.Spec.NodeGroup.Cluster) }()
			time.Sleep(10 * time.Second)
			do(tc.during)
			audit := <-audits
			do(tc.after)
			time.Sleep(time.Hour)
			w.wantHostNameKept(audit, old)
		})
	}
	cases.Run()
}

// An endpoint was re-created at another IP address and then rejected, and its old registration remains. The old
// host name works through another endpoint of the cluster, which has the old address but was registered with a
// wrong one. Whether or not the audit includes that cluster, the old host name must not be safe to delete.
func TestAuditSparesAHostNameOfAClusterOutsideItsScope(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, inScope := range []bool{true, false} {
		addBubble(cases, fmt.Sprint("in scope ", inScope), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			w.createInAzure(renamed, w.ServiceID)
			w.register(renamed, "10.0.0.99")
			w.createInAzure(w.Spec, w.ServiceID)
			w.reject(w.Spec)
			time.Sleep(time.Hour)
			scope := w.auditScope()
			if !inScope {
				other, _ := w.another(simulator.Cluster{})
				scope.ClusterIDs = []string{other.NodeGroup.Cluster}
			}
			audit, err := w.Client.Audit(t.Context(), scope, nil)
			check(t, err)
			w.wantHostNameKept(audit, old)
		})
	}
	cases.Run()
}

// An endpoint was moved to a second cluster and has left a registration with the first. The second cluster is then
// deleted. An audit of a third cluster must report the endpoint as safe to delete, and not as the first cluster's.
func TestAuditOfADeletedClustersEndpointIgnoresALeftoverElsewhere(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		second, _ := w.another(simulator.Cluster{})
		w.connect(second)
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), second.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		third, _ := w.another(simulator.Cluster{})
		findings := w.audit(w.Client, third.NodeGroup.Cluster).Findings
		if len(findings) != 1 {
			t.Fatal("want one finding, got", findings)
		}
		if f := findings[0]; f.NodeGroup.Cluster != "" || len(f.SafeToDelete) == 0 {
			t.Errorf("%s, cluster %q, safe to delete in %v: %s", f.Kind, f.NodeGroup.Cluster, f.SafeToDelete, f.Remedy)
		}
	})
}

// A private endpoint was deleted in Azure alone and
// re-created for a second cluster. The first still has its registration, whose host name now points to
// the second cluster. An audit of both must find that.
func TestAuditFindsARegistrationWhoseNameIsUsedAgain(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		left := w.connect(w.Spec).Connection
		w.deleteInAzure(w.Spec.EndpointID)
		second, _ := w.another(simulator.Cluster{})
		w.connect(second)
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{
			SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster, second.NodeGroup.Cluster},
		}, nil)
		check(t, err)
		if !slices.ContainsFunc(audit.Findings, func(f endpoint.Finding) bool { return f.Connection.ID == left.ID }) {
			t.Errorf("%d findings, and none of the registration of %s, which has no private endpoint", len(audit.Findings), left.Host)
		}
	})
}

// An acceptance failed, somebody deleted the private
// endpoint in the portal, and used its name for a cluster of another project. An audit of the first
// cluster finds the Failed registration. The private endpoint works, and is not safe to delete.
func TestAuditSparesTheEndpointOfAnotherProject(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		check(t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no quota"))
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatal(err)
		}
		w.deleteInAzure(w.Spec.EndpointID)
		production, _ := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("production")})
		w.connect(production)
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{
			SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster},
		}, nil)
		check(t, err)
		wantFindings(t, audit, "tidb: NoPrivateEndpoint, safe in tidbcloud")
	})
}

// A private endpoint was deleted in Azure alone, and has left
// a registration. Its name now serves a cluster of another project, through that cluster's alias. Audit
// must not call the working endpoint or its registration safe to delete.
func TestAuditSparesAWorkingEndpointWithAnAlias(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for left, findings := range map[string]string{
		"FAILED": "tidb: NoPrivateEndpoint, safe in tidbcloud",
		"ACTIVE": "tidb: NoPrivateEndpoint",
	} {
		addBubble(cases, left, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			if left == "FAILED" {
				check(t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no"))
			}
			if _, err := w.Client.Connect(t.Context(), w.Spec, nil); (err != nil) != (left == "FAILED") {
				t.Fatal("Connect gives", err)
			}
			w.deleteInAzure(w.Spec.EndpointID)
			second, ids := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("other")})
			created := w.createInAzure(second, w.alias(ids.ServiceID))
			working, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), ids.ClusterID, ids.NodeGroupID, tidbcloud.CreatePrivateEndpointConnectionParameters{
				EndpointID: second.EndpointID.String(), PrivateIPAddress: created.PrivateIPAddress,
			}, nil)
			check(t, err)
			time.Sleep(time.Hour)
			for _, clusters := range [][]string{{w.Spec.NodeGroup.Cluster}, {w.Spec.NodeGroup.Cluster, ids.ClusterID}} {
				audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: clusters}, nil)
				check(t, err)
				wantFindings(t, audit, findings)
				for _, f := range audit.Findings {
					for _, cloud := range f.SafeToDelete {
						if cloud == endpoint.OriginAzure || f.Connection.ID == working.PrivateEndpointConnectionID {
							t.Errorf("an audit of %d clusters calls a working endpoint safe to delete in %s: %s", len(clusters), cloud, f.Found)
						}
					}
				}
			}
		})
	}
	cases.Run()
}

// A private endpoint was deleted in Azure alone, and its name was
// used for a second cluster. An audit must find each registration of its clusters that has no endpoint.
func TestAuditFindsEachRegistrationThatIsLeft(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"the second cluster is not audited", "the second endpoint is deleted too"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			left := []endpoint.Connection{w.connect(w.Spec).Connection}
			w.deleteInAzure(w.Spec.EndpointID)
			second, _ := w.another(simulator.Cluster{})
			scope := w.auditScope()
			if other := w.connect(second).Connection; name == "the second endpoint is deleted too" {
				w.deleteInAzure(w.Spec.EndpointID)
				left, scope.ClusterIDs = append(left, other), append(scope.ClusterIDs, second.NodeGroup.Cluster)
			}
			audit, err := w.Client.Audit(t.Context(), scope, nil)
			check(t, err)
			for _, c := range left {
				if !slices.ContainsFunc(audit.Findings, func(f endpoint.Finding) bool { return f.Connection.ID == c.ID }) {
					t.Errorf("if %s, no finding names the registration that is left with cluster %s", name, c.NodeGroup.Cluster)
				}
			}
		})
	}
	cases.Run()
}

// TestLeftoverRegistrationDoesNotClaimAnAlias for Audit: two services have the same name.
func TestAuditSparesAnAliasOfAServiceWithTheSameName(t *testing.T) {
	cases := testsize.Table(t)
	for _, both := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("both clusters audited ", both), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			first := w.alias(w.ServiceID.String())
			second, ids := w.another(simulator.Cluster{})
			alias := w.alias(ids.ServiceID)
			check(t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no"))
			if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
				t.Fatal(err)
			}
			w.deleteInAzure(w.Spec.EndpointID)
			w.createInAzure(second, alias)
			working := w.connect(second)
			client := w.clientSeeing(first.Name, alias.Name)
			clusters := []string{w.Spec.NodeGroup.Cluster}
			if both {
				clusters = []string{ids.ClusterID, w.Spec.NodeGroup.Cluster}
			}
			wantFindings(t, w.audit(client, clusters...), "tidb: Dead")
			w.wantWorking(working)
		})
	}
	cases.Run()
}

// An endpoint was moved to a second cluster and has left a registration with the first. Another endpoint in its
// subnet connects to the first cluster. An audit of a third cluster must not call the two duplicates, because each
// is the only way to its cluster.
func TestAuditDoesNotCallEndpointsOfTwoClustersDuplicates(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		moved, _ := w.another(simulator.Cluster{})
		w.connect(moved)
		other := w.Spec
		other.EndpointID.Name = "other"
		w.connect(other)
		third, _ := w.another(simulator.Cluster{})
		w.addOrphan(third)
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{third.NodeGroup.Cluster}}, nil)
		check(t, err)
		wantFindings(t, audit, "orphan: NoPrivateEndpoint, safe in tidbcloud")
	})
}

// An adopted endpoint connects by alias. Somebody deletes its registration in the TiDB Cloud console, which
// leaves it Disconnected in Azure. Its cluster still exists, and Audit must report the endpoint.
func TestAuditReportsADisconnectedEndpointWithAnAlias(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.createInAzure(w.Spec, w.alias(w.Simulator.Snapshot().Clusters[0].NodeGroups[0].ServiceID))
		time.Sleep(time.Hour)
		w.connect(w.Spec)
		check(t, w.handle(w.Client).Unregister(t.Context(), nil))
		time.Sleep(time.Hour)
		if left := w.Simulator.Snapshot().PrivateEndpoints; len(left) != 1 || left[0].ConnectionStatus != "Disconnected" {
			t.Fatalf("got endpoints %+v, want one that is Disconnected", left)
		}
		if audit := w.audit(w.Client, w.Spec.NodeGroup.Cluster); len(audit.Findings) != 1 || audit.Findings[0].Kind != endpoint.FindingKindDead {
			t.Error("Audit does not report the endpoint as dead:", audit)
		}
	})
}

// Applications still use the host name of a leftover registration if another endpoint has its IP address.
func TestAuditSparesAWorkingHostName(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]hostNameTest{
		"same node group":                 {before: connectAndWait, findings: "tidb: NoPrivateEndpoint"},
		"another node group":              {otherNodeGroup: true, before: connectAndWait, findings: "tidb: NoPrivateEndpoint"},
		"registered with a wrong address": {before: registerWrongAddressAndWait, findings: "renamed: WrongAddress; tidb: NoPrivateEndpoint"},
		"alias that is not accepted yet":  {before: createByAlias, after: connectAndWait, findings: "tidb: NoPrivateEndpoint"},
		"a rejected endpoint has the old name": {
			before: func(w testbed, spec endpoint.Spec) {
				w.connect(spec)
				w.createInAzure(w.Spec, w.ServiceID)
				w.reject(w.Spec)
				time.Sleep(time.Hour)
			},
			findings: "tidb: Dead, safe in azure; tidb: Duplicate, safe in azure",
		},
	} {
		addBubble(cases, name, test.run)
	}
	cases.Run()
}
