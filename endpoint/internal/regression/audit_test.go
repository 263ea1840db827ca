package regression

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Azure's lists leave out what the caller may not read, with status 200. An
// endpoint that is not listed, and whose own read is denied, is not known to be missing.
func TestAuditOfWhatAListHides(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		narrow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch path := strings.ToLower(r.URL.Path); {
			case strings.HasSuffix(path, "/privateendpoints"):
				return answer(r, http.StatusOK, `{"value":[]}`)
			case strings.Contains(path, "/privateendpoints/"):
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role allows this here."}}`)
			}
			return w.Simulator.Do(r)
		})
		w.connect(w.Spec)

		audit, err := narrow.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}, nil)
		if audit == nil {
			t.Fatal(err)
		}
		for _, finding := range audit.Findings {
			if finding.Kind == endpoint.FindingKindNoPrivateEndpoint {
				t.Errorf("of an endpoint that works the audit says: %s", finding.Found)
			}
		}
	})
}

// answer replies in a cloud's place.
func answer(r *http.Request, status int, body string) (*http.Response, error) {
	header := http.Header{"Content-Type": {"application/json"}}
	return &http.Response{StatusCode: status, Request: r, Header: header, Body: io.NopCloser(strings.NewReader(body)), ContentLength: int64(len(body))}, nil
}

// A private endpoint was deleted in Azure alone and
// re-created for a second cluster. The first still has its registration, whose host name now points to
// the second cluster. An audit of both must find that.
func TestAuditFindsARegistrationWhoseNameIsUsedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
		for _, finding := range audit.Findings {
			if slices.Contains(finding.SafeToDelete, endpoint.OriginAzure) {
				t.Errorf("a working endpoint is called safe to delete in Azure: %s, %s; %s", finding.Kind, finding.Found, finding.Remedy)
			}
		}
	})
}

// A private endpoint was deleted in Azure alone, and has left
// a registration. Its name now serves a cluster of another project, through that cluster's alias. Audit
// must not call the working endpoint or its registration safe to delete.
func TestAuditSparesAWorkingEndpointWithAnAlias(t *testing.T) {
	t.Parallel()
	for _, left := range []string{"FAILED", "ACTIVE"} {
		bubble(t, left, func(t *testing.T) {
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
}

// A private endpoint was deleted in Azure alone, and its name was
// used for a second cluster. An audit must find each registration of its clusters that has no endpoint.
func TestAuditFindsEachRegistrationThatIsLeft(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"the second cluster is not audited", "the second endpoint is deleted too"} {
		bubble(t, name, func(t *testing.T) {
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
}

func (w testbed) audit(client *endpoint.Client, clusters ...string) *endpoint.Audit {
	audit, err := client.Audit(w.t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: clusters}, nil)
	if audit == nil {
		w.t.Fatal(err)
	}
	return audit
}

// TestLeftoverRegistrationDoesNotClaimAnAlias for Audit: two services have the same name.
func TestAuditSparesAnAliasOfAServiceWithTheSameName(t *testing.T) {
	for _, both := range []bool{false, true} {
		bubble(t, fmt.Sprint("both clusters audited ", both), func(t *testing.T) {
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
			for _, f := range w.audit(client, clusters...).Findings {
				if w.works(working) && slices.Contains(f.SafeToDelete, endpoint.OriginAzure) {
					t.Errorf("a working endpoint (%s) is called safe to delete in %v: %s", f.ConnectionStatus, f.SafeToDelete, f.Found)
				}
			}
		})
	}
}

// The second read of one candidate is throttled for minutes. An earlier candidate is connected meanwhile.
func TestAuditDropsAVerdictThatThrottlingHasOutdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		specs, _ := several(w.Spec, 12)
		for _, spec := range specs {
			w.createInAzure(spec, w.ServiceID)
		}
		time.Sleep(time.Hour)
		refused, connected := map[string]bool{}, make(chan endpoint.EndpointSnapshot, 1)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if strings.Contains(r.URL.Path, "/privateEndpoints/") && !readsEndpoint(r, specs[0]) && !refused[r.URL.Path] {
				if refused[r.URL.Path] = true; len(refused) == 1 {
					go func() { connected <- w.connect(specs[0]) }()
				}
				return tooMany(r, "50")
			}
			return w.Simulator.Do(r)
		})
		start := time.Now()
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		end := time.Now()
		first := <-connected
		for _, f := range audit.Findings {
			if time.Now().Equal(end) && w.works(first) && strings.EqualFold(f.EndpointID, first.ID.String()) && len(f.SafeToDelete) > 0 {
				t.Errorf("after %v, Audit returns %s, safe to delete in %v, for an endpoint that works", end.Sub(start), f.Kind, f.SafeToDelete)
			}
		}
	})
}

// TiDB Cloud throttles the list that follows the second read of a candidate in Azure. Meanwhile the name
// is used for another cluster. Audit must not call the working endpoint safe to delete.
func TestAuditCountsTheAgeOfAVerdictFromItsFirstRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		second, _ := w.another(simulator.Cluster{})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		var until time.Time
		connected := make(chan endpoint.EndpointSnapshot, 1)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case readsEndpoint(r, w.Spec) && until.IsZero():
				until = time.Now().Add(8 * time.Minute)
				go func() {
					time.Sleep(time.Second)
					w.deleteInAzure(w.Spec.EndpointID)
					connected <- w.connect(second)
				}()
			case strings.Contains(r.URL.Host, "tidbapi") && time.Now().Before(until):
				return tooMany(r, "60")
			}
			return w.Simulator.Do(r)
		})
		audit := w.audit(client, w.Spec.NodeGroup.Cluster, second.NodeGroup.Cluster)
		end := time.Now()
		if working := <-connected; !time.Now().Equal(end) || !w.works(working) {
			t.Fatal("the endpoint did not work when the audit ended")
		}
		for _, f := range audit.Findings {
			if slices.Contains(f.SafeToDelete, endpoint.OriginAzure) {
				t.Errorf("a working endpoint is called safe to delete in Azure: %s, %s", f.Kind, f.Found)
			}
		}
	})
}

// An endpoint was moved to a second cluster and has left a registration with the first. Another endpoint in its
// subnet connects to the first cluster. An audit of a third cluster must not call the two duplicates, because each
// is the only way to its cluster.
func TestAuditDoesNotCallEndpointsOfTwoClustersDuplicates(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		moved, _ := w.another(simulator.Cluster{})
		w.connect(moved)
		other := w.Spec
		other.EndpointID.Name = "other"
		w.connect(other)
		third, _ := w.another(simulator.Cluster{})
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{third.NodeGroup.Cluster}}, nil)
		check(t, err)
		for _, f := range audit.Findings {
			if f.Kind == endpoint.FindingKindDuplicate {
				t.Errorf("%s: %s", f.Found, f.Remedy)
			}
		}
	})
}

// Azure's reads lag for longer than the audit's interval, so both reads miss an endpoint that has just been accepted.
func TestAuditDoesNotMarkANewRegistrationSafeToDelete(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.register(w.Spec, w.createInAzure(w.Spec, w.activeService(w.Spec)).PrivateIPAddress)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case readsEndpoint(r, w.Spec):
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
			case strings.HasSuffix(r.URL.Path, "/privateEndpoints"):
				return answer(r, http.StatusOK, `{"value":[]}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		if f := audit.Findings; len(f) != 1 || f[0].Kind != endpoint.FindingKindNoPrivateEndpoint || len(f[0].SafeToDelete) > 0 {
			t.Errorf("got %+v, want one missing private endpoint and nothing that is safe to delete", f)
		}
	})
}

// pipeBackend stands for a cluster that accepts every connection.
func pipeBackend(context.Context, simulator.Destination) (net.Conn, error) {
	client, server := net.Pipe()
	return client, server.Close()
}

// reaches reports whether an application in the testbed's subnet can connect to a registration's host name.
func (w testbed) reaches(c endpoint.Connection) bool {
	w.t.Helper()
	conn, err := w.Simulator.Network(w.Spec.SubnetID.String()).DialContext(w.t.Context(), "tcp", net.JoinHostPort(c.Host, strconv.Itoa(c.Port)))
	if err != nil {
		return false
	}
	check(w.t, conn.Close())
	return true
}

// An adopted endpoint connects by alias. Somebody deletes its registration in the TiDB Cloud console, which
// leaves it Disconnected in Azure. Its cluster still exists, and Audit must report the endpoint.
func TestAuditReportsADisconnectedEndpointWithAnAlias(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
