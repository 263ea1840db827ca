package regression

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint is accepted just before an audit, while reads lag by 110 seconds. The second read of another
// candidate is throttled for less than four minutes. By then the endpoint works, so it is not safe to delete.
func TestAuditCountsReadLagInTheAgeOfAVerdict(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 110 * time.Second, TiDBCloud: 110 * time.Second, Steady: true}})
		specs, _ := several(w.Spec, 2)
		for _, spec := range specs {
			w.startCreating(spec)
			time.Sleep(time.Hour)
		}
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), specs[0].EndpointID, nil)
		check(t, err)
		registration := w.register(specs[0], created.PrivateIPAddress)
		time.Sleep(40 * time.Second)
		refusals := 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, specs[1]) && refusals < 4 {
				refusals++
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		})
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		w.wantActiveAndNotSafeToDelete(audit, specs[0], registration)
	})
}

// clientWithOneWrongServiceID returns a client to which one response shows id as the resource ID of the
// testbed's endpoint service. It sets wrong when it has sent that response.
func (w testbed) clientWithOneWrongServiceID(id string, wrong *bool) *endpoint.Client {
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || *wrong || response.StatusCode != http.StatusOK || !strings.HasSuffix(r.URL.Path, "/privateLinkService") {
			return response, err
		}
		body, err := io.ReadAll(response.Body)
		changed := bytes.ReplaceAll(body, []byte(w.ServiceID.String()), []byte(id))
		*wrong = !bytes.Equal(body, changed)
		response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(changed)), int64(len(changed))
		return response, err
	})
}

// One response about the endpoint service has a wrong resource ID. The audit must not call the
// registration of a working endpoint safe to delete because of that single read.
func TestAuditSparesAWorkingEndpointAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		seen := w.connect(w.Spec)
		_, other := w.another(simulator.Cluster{})
		wrong := false
		client := w.clientWithOneWrongServiceID(other.ServiceID, &wrong)
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if !wrong || !w.works(seen) {
			t.Fatal("no response was wrong, or the endpoint does not work")
		}
		for _, f := range audit.Findings {
			if len(f.SafeToDelete) > 0 {
				t.Errorf("a working endpoint is called safe to delete in %v: %s", f.SafeToDelete, f.Found)
			}
		}
	})
}

// An endpoint is accepted just before an audit, while reads lag by 110 seconds. The list for the second
// reads arrives 55 seconds late, and the second read of another candidate is throttled. When the audit
// ends, the endpoint works, so it is not safe to delete.
func TestAuditCountsTheAgeOfAListFromItsRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, laggingBy(110*time.Second))
		specs, _ := several(w.Spec, 3)
		for _, spec := range specs {
			w.startCreating(spec)
			time.Sleep(time.Hour)
		}
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), specs[1].EndpointID, nil)
		check(t, err)
		registration := w.register(specs[1], created.PrivateIPAddress)
		time.Sleep(45 * time.Second)
		slow, refusals := false, 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, specs[2]) && refusals < 3 {
				refusals++
				return tooMany(r, "48")
			}
			slow = slow || readsEndpoint(r, specs[0])
			response, err := w.Simulator.Do(r)
			if slow && err == nil && response.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
				slow = false
				time.Sleep(55 * time.Second)
			}
			return response, err
		})
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if state := w.stateOf(registration); state != "ACTIVE" {
			t.Fatal("when the audit ends, the registration is", state)
		}
		for _, f := range audit.Findings {
			if strings.EqualFold(f.EndpointID, specs[1].EndpointID.String()) && len(f.SafeToDelete) > 0 {
				t.Errorf("a working endpoint is called safe to delete in %v: %s", f.SafeToDelete, f.Kind)
			}
		}
	})
}

// Reads lag by 200 seconds, so the caller has raised ConfirmAfter and the audit's interval to four minutes. An
// endpoint is accepted between the two reads, and the second read of another candidate is throttled for under
// three minutes. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditCountsARaisedConfirmAfterInTheAgeOfAVerdict(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const lag, raised = 200 * time.Second, 4 * time.Minute
		clouds, err := endpointtest.New(&endpointtest.Options{
			Simulator:       simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, TiDBCloud: lag, Steady: true}},
			EndpointOptions: endpoint.ClientOptions{ConfirmAfter: raised},
		})
		check(t, err)
		w := testbed{clouds, t}
		specs, _ := several(w.Spec, 2)
		for _, spec := range specs {
			w.startCreating(spec)
			time.Sleep(time.Hour)
		}
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), specs[0].EndpointID, nil)
		check(t, err)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: specs[1].EndpointID.String(), Kind: simulator.FaultKindRefuse,
			Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 55 * time.Second, Times: 3,
		}))
		var audit *endpoint.Audit
		audited := make(chan error, 1)
		go func() {
			scope := w.auditScope()
			result, err := w.Client.Audit(t.Context(), scope, &endpoint.AuditOptions{Interval: raised})
			audit = result
			audited <- err
		}()
		time.Sleep(time.Minute)
		registration := w.register(specs[0], created.PrivateIPAddress)
		check(t, <-audited)
		w.wantActiveAndNotSafeToDelete(audit, specs[0], registration)
	})
}

// An acceptance failed, the private endpoint was deleted, and its name now serves a second cluster. One response
// gives the first cluster's service the resource ID of the second. The audit must not call the working
// private endpoint safe to delete because of that single read.
func TestAuditSparesASuccessorAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		second, other := w.another(simulator.Cluster{})
		seen, wrong := w.connect(second), false
		client := w.clientWithOneWrongServiceID(other.ServiceID, &wrong)
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if !wrong || !w.works(seen) {
			t.Fatal("no response was wrong, or the endpoint does not work")
		}
		for _, f := range audit.Findings {
			if slices.Contains(f.SafeToDelete, endpoint.OriginAzure) {
				t.Errorf("a working endpoint is called safe to delete in %v: %s", f.SafeToDelete, f.Found)
			}
		}
	})
}

// Two endpoint services have the same name. The first has a leftover registration, and the second is accepting
// an endpoint that connects by alias. Azure's reads lag by 110 seconds, and the second read of another candidate
// is throttled. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditSparesAnAliasThatAnotherClusterIsAccepting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 110 * time.Second, Steady: true}})
		first := w.alias(w.ServiceID.String())
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{}))
		created, other := w.createInAzure(second, alias), w.Spec
		other.EndpointID.Name = "zz-forgotten"
		w.createInAzure(other, w.ServiceID)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		registration := w.register(second, created.PrivateIPAddress)
		time.Sleep(100 * time.Second)

		refusals := 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, other) && refusals < 3 {
				refusals++
				return tooMany(r, "50")
			}
			response, err := w.Simulator.Do(r)
			if err != nil {
				return nil, err
			}
			body, err := io.ReadAll(response.Body)
			body = bytes.ReplaceAll(body, []byte(alias.Name), []byte(first.Name))
			response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
			return response, err
		})
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if state := w.stateOf(registration); state != "ACTIVE" {
			t.Fatal("when the audit ends, the registration is", state)
		}
		for _, f := range audit.Findings {
			if strings.EqualFold(f.EndpointID, second.EndpointID.String()) && slices.Contains(f.SafeToDelete, endpoint.OriginAzure) {
				t.Errorf("a working endpoint is called safe to delete in %v: %s", f.SafeToDelete, f.Found)
			}
		}
	})
}

// TiDB Cloud lists the connections of one audited cluster, and an outage then fails all further lists. Audit must
// leave out the conclusions that need those lists. It must not call a working endpoint of the second cluster
// unregistered, or advise deleting a rejected one in Azure alone, which would leave its registration.
func TestAuditLeavesOutAClusterThatItCannotRead(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"working", "rejected"} {
		bubble(t, state, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			if state == "rejected" {
				check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			}
			readable, _ := w.another(simulator.Cluster{})
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") && !strings.Contains(r.URL.Path, readable.NodeGroup.Cluster) {
					return answer(r, http.StatusServiceUnavailable, `{"code":503,"message":"unavailable"}`)
				}
				return w.Simulator.Do(r)
			})
			audit, err := client.Audit(t.Context(), endpoint.AuditScope{
				SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{readable.NodeGroup.Cluster, w.Spec.NodeGroup.Cluster},
			}, nil)
			if audit == nil || !errors.Is(err, endpoint.ErrTemporary) {
				t.Fatal("Audit does not return a partial result with the outage:", err)
			}
			for _, f := range audit.Findings {
				if f.Kind == endpoint.FindingKindNotRegistered || len(f.SafeToDelete) > 0 && f.Connection.ID == "" {
					t.Errorf("a registered endpoint is reported as %s, safe to delete in %v: %s; %s", f.Kind, f.SafeToDelete, f.Found, f.Remedy)
				}
			}
		})
	}
}

// The API key is revoked after an audit has read the first of two clusters. Audit must leave out the conclusions
// that need the second. It must not call a working endpoint of that cluster unregistered, or advise deleting a
// rejected one in Azure alone, which would leave its registration.
func TestAuditLeavesOutAClusterAfterItsKeyIsRevoked(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"working", "rejected"} {
		bubble(t, state, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			if state == "rejected" {
				check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			}
			readable, _ := w.another(simulator.Cluster{})
			key := w.Simulator.Account().APIKey
			client := w.client(key, func(r *http.Request) (*http.Response, error) {
				if strings.HasSuffix(r.URL.Path, "/clusters/"+w.Spec.NodeGroup.Cluster) {
					check(t, w.Simulator.RevokeAPIKey(key.Public))
				}
				return w.Simulator.Do(r)
			})
			audit, err := client.Audit(t.Context(), endpoint.AuditScope{
				SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{readable.NodeGroup.Cluster, w.Spec.NodeGroup.Cluster},
			}, nil)
			if audit == nil || !errors.Is(err, endpoint.ErrAuthentication) {
				t.Fatal("Audit does not return a partial result with the rejection:", err)
			}
			for _, f := range audit.Findings {
				if f.Kind == endpoint.FindingKindNotRegistered || len(f.SafeToDelete) > 0 && f.Connection.ID == "" {
					t.Errorf("a registered endpoint is reported as %s, safe to delete in %v: %s; %s", f.Kind, f.SafeToDelete, f.Found, f.Remedy)
				}
			}
		})
	}
}

// wantActiveAndNotSafeToDelete fails unless a registration is ACTIVE and no finding marks its endpoint safe to delete.
func (w testbed) wantActiveAndNotSafeToDelete(audit *endpoint.Audit, spec endpoint.Spec, registration string) {
	w.t.Helper()
	if state := w.stateOf(registration); state != "ACTIVE" {
		w.t.Fatal("when the audit ends, the registration is", state)
	}
	for _, f := range audit.Findings {
		if strings.EqualFold(f.EndpointID, spec.EndpointID.String()) && len(f.SafeToDelete) > 0 {
			w.t.Errorf("a working endpoint is called safe to delete in %v: %s", f.SafeToDelete, f.Kind)
		}
	}
}

// A rejected endpoint is registered with a cluster that the API key can read. One response of TiDB Cloud hides that
// from the audit, which must not advise deleting the endpoint in Azure alone, because its registration would remain.
func TestAuditRereadsTheRegistrationOfADeadEndpointWithoutACluster(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"one empty list", "one denied list", "one service without an ID"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other, _ := w.another(simulator.Cluster{})
			registration := w.connect(w.Spec).Connection.ID
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			time.Sleep(time.Hour)
			scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{other.NodeGroup.Cluster}}
			if name == "one service without an ID" {
				scope.ClusterIDs = append(scope.ClusterIDs, w.Spec.NodeGroup.Cluster)
			}
			wrong := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				listsAll := strings.Contains(r.URL.Path, "/clusters/-/")
				readsService := strings.Contains(r.URL.Path, w.Spec.NodeGroup.Cluster) && strings.HasSuffix(r.URL.Path, "/privateLinkService")
				switch {
				case wrong || r.Header.Get("Authorization") == "":
				case name == "one empty list" && listsAll:
					wrong = true
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[],"totalSize":0}`)
				case name == "one denied list" && listsAll:
					wrong = true
					return answer(r, http.StatusForbidden, `{"code":403,"message":"permission denied"}`)
				case name == "one service without an ID" && readsService:
					wrong = true
					return answer(r, http.StatusOK, `{"state":"CREATING","regionId":"azure-eastus2"}`)
				}
				return w.Simulator.Do(r)
			})
			audit, err := client.Audit(t.Context(), scope, nil)
			if check(t, err); !wrong || w.stateOf(registration) == "" {
				t.Fatal("no response was wrong, or the registration is gone")
			}
			for _, f := range audit.Findings {
				if len(f.SafeToDelete) > 0 && f.Connection.ID != registration {
					t.Errorf("%s, safe to delete in %v, without a cluster or its registration: %s", f.Kind, f.SafeToDelete, f.Remedy)
				}
			}
		})
	}
}

// Azure's reads lag by 110 seconds, so the caller has raised the audit's interval. A DISCOVERED endpoint is accepted
// between the two reads, the second list of registrations is wrongly empty, and the second read of another candidate
// is throttled. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditSparesAnAcceptedEndpointThatTheSecondListOmits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		specs, _ := several(w.Spec, 2)
		address := w.createInAzure(specs[0], w.ServiceID).PrivateIPAddress
		w.createInAzure(specs[1], w.ServiceID)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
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
		registration := w.register(specs[0], address)
		check(t, <-done)
		w.wantActiveAndNotSafeToDelete(audit, specs[0], registration)
	})
}

// An audit has four candidates, and the owner of the first deletes it between the two reads. Azure throttles the second
// reads of the second and the fourth. In that time the third is accepted, and one list is wrongly empty. When the audit
// ends, the third endpoint works, so it is not safe to delete, although Azure's reads lag and show it as Pending.
func TestAuditDoesNotCheckAnOmissionAgainstAnOldList(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		specs, _ := several(w.Spec, 4)
		w.createInAzure(specs[0], w.ServiceID)
		w.createInAzure(specs[1], w.ServiceID)
		address := w.createInAzure(specs[2], w.ServiceID).PrivateIPAddress
		w.createInAzure(specs[3], w.ServiceID)
		time.Sleep(time.Hour)
		refusals, omitted := 0, false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case readsEndpoint(r, specs[1]) && refusals < 5:
				refusals++
				return tooMany(r, "55")
			case refusals > 0 && !omitted && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections"):
				omitted = true
				return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
			case readsEndpoint(r, specs[3]) && refusals < 8:
				refusals++
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		})
		var audit *endpoint.Audit
		done, start := make(chan error, 1), time.Now()
		go func() {
			var err error
			audit, err = client.Audit(t.Context(), w.auditScope(), nil)
			done <- err
		}()
		time.Sleep(time.Second)
		w.deleteInAzure(specs[0].EndpointID)
		time.Sleep(175*time.Second - time.Since(start))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		registration := w.register(specs[2], address)
		if check(t, <-done); !omitted {
			t.Fatal("no list was empty")
		}
		w.wantActiveAndNotSafeToDelete(audit, specs[2], registration)
	})
}

// The first reads of an audit miss a working endpoint in Azure, and show a wrong resource ID for its service. Every
// later response is correct, so the audit must not call the registration safe to delete.
func TestAuditRereadsTheServiceWhenAMissingEndpointAppears(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		seen := w.connect(w.Spec)
		_, other := w.another(simulator.Cluster{})
		w.missOnce(w.Spec)
		start := time.Now()
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case time.Since(start) > 30*time.Second:
			case strings.HasSuffix(r.URL.Path, "/privateEndpoints"):
				return answer(r, http.StatusOK, `{"value":[]}`)
			case strings.HasSuffix(r.URL.Path, "/privateLinkService"):
				return answer(r, http.StatusOK, `{"state":"ACTIVE","regionId":"azure-eastus2","serviceName":"`+other.ServiceID+`"}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantActiveAndNotSafeToDelete(audit, w.Spec, seen.Connection.ID)
	})
}

// The deadline of an audit leaves time for the interval, but not for the second reads that follow it. The audit
// must return its finding with the advice to look again, as it does if the deadline is shorter.
func TestAuditKeepsItsFindingsIfTheDeadlineEndsTheSecondRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			select {
			case <-time.After(time.Second):
				return w.Simulator.Do(r)
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		})
		for _, timeout := range []time.Duration{time.Minute, 69 * time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			audit, err := client.Audit(ctx, w.auditScope(), nil)
			if cancel(); audit == nil || len(audit.Findings) != 1 {
				t.Errorf("with a timeout of %v, the audit is %v and the error is %v", timeout, audit, err)
			}
		}
	})
}
