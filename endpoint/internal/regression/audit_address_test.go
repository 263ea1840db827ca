package regression

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A private endpoint is deleted in Azure and connected again under another name. Azure assigns it the same IP
// address, so applications keep working with the old host name. Deleting the old registration would remove that
// host name, so Audit must not mark the registration as safe to delete.
func TestAuditSparesARegistrationWhoseHostNameStillReachesTheCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old := w.connect(w.Spec).Connection
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		renamed := w.Spec
		renamed.EndpointID.Name = "renamed"
		w.connect(renamed)
		time.Sleep(time.Hour)
		if !w.reaches(old) {
			t.Fatal("the old host name does not reach the cluster")
		}
		for _, finding := range w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings {
			if finding.Connection.ID == old.ID && len(finding.SafeToDelete) > 0 {
				check(t, w.handle(w.Client).Unregister(t.Context(), nil))
			}
		}
		if time.Sleep(time.Hour); !w.reaches(old) {
			t.Error("Audit marks the registration as safe to delete, and its deletion cuts off the applications that use", old.Host)
		}
	})
}

// leaveRegistration connects the testbed's endpoint and deletes it in Azure. It returns the remaining
// registration, and the spec of another endpoint that will get the same IP address.
func (w testbed) leaveRegistration() (endpoint.Connection, endpoint.Spec) {
	w.t.Helper()
	old := w.connect(w.Spec).Connection
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(time.Hour)
	renamed := w.Spec
	renamed.EndpointID.Name = "renamed"
	return old, renamed
}

// wantHostNameKept follows an audit's advice about a registration whose host name reaches the cluster.
func (w testbed) wantHostNameKept(audit *endpoint.Audit, old endpoint.Connection) {
	w.t.Helper()
	if !w.reaches(old) {
		w.t.Fatal("the old host name does not reach the cluster")
	}
	if slices.ContainsFunc(audit.Findings, func(f endpoint.Finding) bool {
		return f.Connection.ID == old.ID && slices.Contains(f.SafeToDelete, endpoint.OriginTiDBCloud)
	}) {
		check(w.t, w.handle(w.Client).Unregister(w.t.Context(), nil))
	}
	if time.Sleep(time.Hour); !w.reaches(old) {
		w.t.Error("Audit marks the registration as safe to delete, and its deletion cuts off the applications that use", old.Host)
	}
}

func (w testbed) auditScope() endpoint.AuditScope {
	return endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}
}

// The host name of a leftover registration works through another endpoint, which has its IP address. The
// credential may not read that endpoint, so Azure's list omits it. TiDB Cloud shows it as Active with the same
// address. The partial audit must not mark the leftover as safe to delete.
func TestAuditSparesAHostNameThatWorksThroughAnUnreadableEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.Simulator.AddResourceGroup("theirs", "eastus2")
		renamed.EndpointID.ResourceGroupName = "theirs"
		w.connect(renamed)
		time.Sleep(time.Hour)
		narrow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case strings.HasSuffix(r.URL.Path, "/privateEndpoints"):
				return answer(r, http.StatusOK, `{"value":[]}`)
			case readsEndpoint(r, renamed):
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role allows this here."}}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := narrow.Audit(t.Context(), w.auditScope(), nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("Audit does not report the unreadable endpoint:", err)
		}
		w.wantHostNameKept(audit, old)
	})
}

// The host name of a leftover registration works through another endpoint, which has its IP address. The first list
// of TiDB Cloud omits that endpoint's registration. One wrong read must not make the leftover safe to delete.
func TestAuditSparesAHostNameAfterOneListOmitsTheEndpointWithItsAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		replica := w.remember(func(client *endpoint.Client) {
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			_, err = service.NewListEndpointsPager(nil).NextPage(t.Context())
			check(t, err)
		})
		w.connect(renamed)
		time.Sleep(time.Hour)
		replica.lagFor(30 * time.Second)
		audit, err := replica.process().Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantHostNameKept(audit, old)
	})
}

// A new endpoint gets the IP address of a leftover registration, and becomes Active between the two reads of an
// audit with a raised interval. The old host name then works again, so the leftover must not be safe to delete.
func TestAuditSparesAHostNameThatWorksAgainAtTheSecondRead(t *testing.T) {
	t.Parallel()
	for name, exists := range map[string]bool{"created before the audit": true, "created during the audit": false} {
		bubble(t, name, func(t *testing.T) {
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
}

// The host name of a leftover registration works through another endpoint, which has its IP address. The old name
// is then used for a private endpoint with another address, whose connection is rejected. That endpoint is dead,
// but the registration is still in use and must not be safe to delete.
func TestAuditSparesAHostNameWhoseEndpointNameNowBelongsToADeadEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.connect(renamed)
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantHostNameKept(audit, old)
	})
}

// The host name of a leftover registration reaches the cluster through an endpoint of another node group, which
// has its IP address. The leftover must not be safe to delete.
func TestAuditSparesAHostNameThatWorksThroughAnotherNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		renamed.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		w.connect(renamed)
		time.Sleep(time.Hour)
		audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantHostNameKept(audit, old)
	})
}

// A new endpoint gets the IP address of a leftover registration, and is accepted just before the audit. Azure's
// reads lag by less than the audit's interval, so the first read misses the new endpoint. The old host name is
// about to work again, so Audit must not mark its registration as safe to delete.
func TestAuditSparesAHostNameWhileAzureDoesNotShowTheAcceptedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend, Record: true})
		old, renamed := w.leaveRegistration()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		w.connectByHand(renamed)
		time.Sleep(5 * time.Second)
		audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		time.Sleep(5 * time.Minute)
		w.wantHostNameKept(audit, old)
	})
}

// An old host name works through another endpoint, and the first read of the endpoint service returns a wrong
// resource ID. One wrong read must not make the old registration safe to delete.
func TestAuditSparesAHostNameAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.connect(renamed)
		time.Sleep(time.Hour)
		var wrong bool
		audit, err := w.clientWithOneWrongServiceID(w.ServiceID.String()+"-other", &wrong).Audit(t.Context(), w.auditScope(), nil)
		if check(t, err); !wrong {
			t.Fatal("no response was changed")
		}
		w.wantHostNameKept(audit, old)
	})
}

// An old host name works through an endpoint of another node group. An outage starts after Audit has listed the
// first node group, and ends before the second look. Audit cannot know who uses the IP address, so it must not
// mark the old registration as safe to delete.
func TestAuditSparesAHostNameThatWorksThroughAnUnreadableNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		renamed.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(time.Hour)
		w.connect(renamed)
		time.Sleep(time.Hour)
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if until.IsZero() && strings.Contains(r.URL.Path, renamed.NodeGroup.ID) {
				until = time.Now().Add(45 * time.Second)
			}
			if strings.HasSuffix(r.URL.Host, "tidbapi.com") && time.Now().Before(until) {
				return answer(r, http.StatusServiceUnavailable, `{"code":503,"message":"unavailable"}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		if audit == nil || !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Audit does not return a partial result with the outage:", err)
		}
		w.wantHostNameKept(audit, old)
	})
}

// An old host name works through an endpoint that was registered with a wrong IP address, and Azure fails the
// read that would show the real address. Audit must not mark the old registration as safe to delete.
func TestAuditSparesAHostNameThatWorksThroughAnUnreadableEndpointWithAWrongAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.createInAzure(renamed, w.ServiceID)
		w.register(renamed, "10.0.0.99")
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: renamed.EndpointID.String(), Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Minute,
		}))
		audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
		if audit == nil || !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Audit does not return a partial result with the outage:", err)
		}
		w.wantHostNameKept(audit, old)
	})
}

// Another endpoint has the IP address of a leftover registration, and TiDB Cloud does not show that address
// when Audit reads it. Only Azure can show that the old host name works, or is about to work again.
func TestAuditSparesAHostNameWhoseNewUserOnlyAzureShows(t *testing.T) {
	t.Parallel()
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
		bubble(t, name, func(t *testing.T) {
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
}

// Audit marks a leftover registration as safe to delete only if a second list shows that no endpoint has its address.
func TestAuditNeedsASecondListToCallAHostNameUnused(t *testing.T) {
	t.Parallel()
	for name, listed := range map[string]bool{"the list succeeds": true, "the list fails": false} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.leaveRegistration()
			if !listed {
				time.AfterFunc(10*time.Second, func() {
					check(t, w.Simulator.InjectFault(simulator.Fault{
						Method: http.MethodGet, Path: "/subscriptions/" + w.Spec.EndpointID.SubscriptionID + "/providers/Microsoft.Network/privateEndpoints",
						Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 10 * time.Minute,
					}))
				})
			}
			findings := w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings
			if len(findings) != 1 || slices.Contains(findings[0].SafeToDelete, endpoint.OriginTiDBCloud) != listed {
				t.Errorf("findings = %+v, want one with safe to delete = %t", findings, listed)
			}
		})
	}
}

// An endpoint was re-created at another IP address and then rejected, and its old registration remains. The old
// host name works through another endpoint of the cluster, which has the old address but was registered with a
// wrong one. Whether or not the audit includes that cluster, the old host name must not be safe to delete.
func TestAuditSparesAHostNameOfAClusterOutsideItsScope(t *testing.T) {
	t.Parallel()
	for _, inScope := range []bool{true, false} {
		bubble(t, fmt.Sprint("in scope ", inScope), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			w.createInAzure(renamed, w.ServiceID)
			w.register(renamed, "10.0.0.99")
			w.createInAzure(w.Spec, w.ServiceID)
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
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
}
