package regression

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure's reads lag by 110 seconds, so the caller has raised the audit's interval. A new endpoint that TiDB Cloud
// has not discovered yet is accepted between the two reads, the second list is wrongly empty, and the second read
// of another candidate is throttled. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditSparesAnAcceptedEndpointThatNeitherListShows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		specs, _ := several(w.Spec, 2)
		w.startCreating(specs[0])
		w.startCreating(specs[1])
		time.Sleep(21 * time.Second)
		address := w.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress
		start, omitted, refusals := time.Now(), false, 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case time.Since(start) < time.Minute:
			case !omitted && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections"):
				omitted = true
				return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
			case readsEndpoint(r, specs[1]) && refusals < 3:
				refusals++
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		})
		var audit *endpoint.Audit
		done := make(chan error, 1)
		go func() {
			var err error
			scope := w.auditScope()
			audit, err = client.Audit(t.Context(), scope, &endpoint.AuditOptions{Interval: 4 * time.Minute})
			done <- err
		}()
		time.Sleep(80 * time.Second)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		registration := w.register(specs[0], address)
		check(t, <-done)
		w.wantActiveAndNotSafeToDelete(audit, specs[0], registration)
	})
}

// The API key may not list projects, and one of two audited clusters in different projects cannot be read. Audit must
// leave out the conclusions that need that cluster. It must not call its working endpoint unregistered, or advise
// deleting a rejected one in Azure alone, which would leave its registration.
func TestAuditLeavesOutAnUnreadableClusterOfAnUnlistedProject(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"working", "rejected"} {
		bubble(t, state, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, _ := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("other")})
			w.connect(spec)
			if state == "rejected" {
				check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			}
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				switch {
				case strings.HasSuffix(r.URL.Path, "/projects"):
					return answer(r, http.StatusForbidden, `{"code":403,"message":"permission denied"}`)
				case strings.HasSuffix(r.URL.Path, "/clusters/"+spec.NodeGroup.Cluster):
					return answer(r, http.StatusServiceUnavailable, `{"code":503,"message":"unavailable"}`)
				}
				return w.Simulator.Do(r)
			})
			audit, err := client.Audit(t.Context(), endpoint.AuditScope{
				SubscriptionIDs: []string{spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster, spec.NodeGroup.Cluster},
			}, nil)
			if audit == nil || !errors.Is(err, endpoint.ErrTemporary) {
				t.Fatal("Audit does not return a partial result with the outage:", err)
			}
			for _, f := range audit.Findings {
				if f.Kind == endpoint.FindingKindNotRegistered || len(f.SafeToDelete) > 0 && f.Connection.ID == "" {
					t.Errorf("a registered endpoint is reported as %s, safe to delete in %v: %s", f.Kind, f.SafeToDelete, f.Remedy)
				}
			}
		})
	}
}

// One response gives the service of a rejected endpoint a wrong resource ID. Audit has listed the registration, so it
// must not advise deleting the endpoint in Azure alone, which would leave that registration.
func TestAuditKeepsTheRegistrationOfADeadEndpointAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		registration := w.connect(w.Spec).Connection.ID
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		wrong := false
		for _, f := range w.audit(w.clientWithOneWrongServiceID(w.ServiceID.String()+"-other", &wrong), w.Spec.NodeGroup.Cluster).Findings {
			if len(f.SafeToDelete) > 0 && f.Connection.ID != registration {
				t.Errorf("%s, safe to delete in %v, without its registration: %s", f.Kind, f.SafeToDelete, f.Remedy)
			}
		}
	})
}

// An endpoint was moved to a second cluster and has left a registration with the first. The second cluster is then
// deleted. An audit of a third cluster must report the endpoint as safe to delete, and not as the first cluster's.
func TestAuditOfADeletedClustersEndpointIgnoresALeftoverElsewhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
