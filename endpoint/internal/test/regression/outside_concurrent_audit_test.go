package regression

import (
	"errors"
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
		client := w.process(w.on(readsEndpoint(specs[1])).times(4).respond(retryAfter(55)))
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		w.wantActive(registration)
		wantFindings(t, audit, "pe-0: Duplicate; pe-0: NotRegistered; pe-1: Duplicate; pe-1: NotRegistered")
	})
}

// An endpoint is accepted just before an audit, while reads lag by 110 seconds. The list for the second
// reads arrives 55 seconds late, and the second read of another candidate is throttled. When the audit
// ends, the endpoint works, so it is not safe to delete.
func TestAuditCountsTheAgeOfAListFromItsRequest(t *testing.T) {
	t.Parallel()
	withTestbed(t, laggingBy(110*time.Second), func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 3)
		for _, spec := range specs {
			w.startCreating(spec)
			time.Sleep(time.Hour)
		}
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), specs[1].EndpointID, nil)
		check(t, err)
		registration := w.register(specs[1], created.PrivateIPAddress)
		time.Sleep(45 * time.Second)
		reread := w.on(readsEndpoint(specs[0]))
		client := w.process(
			reread,
			w.on(readsEndpoint(specs[2])).times(3).respond(retryAfter(48)),
			w.on(listsRegistrations, reread.hasFired).once().after(func() { time.Sleep(55 * time.Second) }),
		)
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if state := w.stateOf(registration); state != "ACTIVE" {
			t.Fatal("when the audit ends, the registration is", state)
		}
		wantFindings(t, audit, "pe-0: Duplicate; pe-0: NotRegistered; pe-1: Duplicate; "+
			"pe-1: NotRegistered; pe-2: Duplicate; "+
			"pe-2: NotRegistered, safe in azure")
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
		w.Simulator.ReportTo(t)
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
		w.wantActive(registration)
		wantFindings(t, audit, "pe-0: Duplicate; pe-0: NotRegistered; pe-1: Duplicate; pe-1: NotRegistered")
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

		client := w.process(
			w.on(readsEndpoint(other)).times(3).respond(retryAfter(50)),
			w.on().rewrite(alias.Name, first.Name),
		)
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if state := w.stateOf(registration); state != "ACTIVE" {
			t.Fatal("when the audit ends, the registration is", state)
		}
		wantFindings(t, audit, "tidb: Contradiction; tidb: Duplicate; zz-forgotten: Duplicate; "+
			"zz-forgotten: NotRegistered, safe in azure")
	})
}

// Azure's reads lag by 110 seconds, so the caller has raised the audit's interval. A DISCOVERED endpoint is accepted
// between the two reads, the second list of registrations is wrongly empty, and the second read of another candidate
// is throttled. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditSparesAnAcceptedEndpointThatTheSecondListOmits(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 2)
		address := w.createInAzure(specs[0], w.ServiceID).PrivateIPAddress
		w.createInAzure(specs[1], w.ServiceID)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		client := w.process(
			w.on(listsRegistrations, startingIn(time.Minute)).once().respond(noRegistrations),
			w.on(readsEndpoint(specs[1]), startingIn(time.Minute)).times(3).respond(retryAfter(55)),
		)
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
		w.wantActive(registration)
		wantFindings(t, audit, "pe-0: Duplicate; pe-1: Duplicate, safe in azure; pe-1: NotRegistered, safe in azure")
	})
}

// An audit has four candidates, and the owner of the first deletes it between the two reads. Azure throttles the second
// reads of the second and the fourth. In that time the third is accepted, and one list is wrongly empty. When the audit
// ends, the third endpoint works, so it is not safe to delete, although Azure's reads lag and show it as Pending.
func TestAuditDoesNotCheckAnOmissionAgainstAnOldList(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 4)
		w.createInAzure(specs[0], w.ServiceID)
		w.createInAzure(specs[1], w.ServiceID)
		address := w.createInAzure(specs[2], w.ServiceID).PrivateIPAddress
		w.createInAzure(specs[3], w.ServiceID)
		time.Sleep(time.Hour)
		throttled := w.on(readsEndpoint(specs[1])).times(5).respond(retryAfter(55))
		client := w.process(
			throttled,
			w.on(listsRegistrations, throttled.hasFired).once().respond(noRegistrations),
			w.on(readsEndpoint(specs[3])).times(3).respond(retryAfter(55)),
		)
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
		check(t, <-done)
		w.wantActive(registration)
		wantFindings(t, audit, "pe-1: Duplicate; pe-1: NotRegistered; pe-2: Duplicate; "+
			"pe-3: Duplicate, safe in azure; pe-3: NotRegistered, safe in azure")
	})
}

// Azure's reads lag by 110 seconds, so the caller has raised the audit's interval. A new endpoint that TiDB Cloud
// has not discovered yet is accepted between the two reads, the second list is wrongly empty, and the second read
// of another candidate is throttled. When the audit ends, the endpoint works, so it is not safe to delete.
func TestAuditSparesAnAcceptedEndpointThatNeitherListShows(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 2)
		w.startCreating(specs[0])
		w.startCreating(specs[1])
		time.Sleep(21 * time.Second)
		address := w.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress
		client := w.process(
			w.on(listsRegistrations, startingIn(time.Minute)).once().respond(noRegistrations),
			w.on(readsEndpoint(specs[1]), startingIn(time.Minute)).times(3).respond(retryAfter(55)),
		)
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
		w.wantActive(registration)
		wantFindings(t, audit, "pe-0: Duplicate; pe-1: Duplicate, safe in azure; pe-1: NotRegistered, safe in azure")
	})
}

// The second read of one candidate is throttled for minutes. An earlier candidate is connected meanwhile.
func TestAuditDropsAVerdictThatThrottlingHasOutdated(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 12)
		for _, spec := range specs {
			w.createInAzure(spec, w.ServiceID)
		}
		time.Sleep(time.Hour)
		connected := make(chan endpoint.EndpointSnapshot, 1)
		faults := []*fault{w.on(pathHas("/privateEndpoints/"), not(readsEndpoint(specs[0]))).once().before(func() {
			go func() { connected <- w.connect(specs[0]) }()
		})}
		for _, spec := range specs[1:] {
			faults = append(faults, w.on(readsEndpoint(spec)).once().respond(retryAfter(50)))
		}
		client := w.process(faults...)
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		if len(connected) == 0 {
			t.Error("the audit ended before the endpoint was connected")
		}
		w.wantWorking(<-connected)
		audit.Findings = slices.DeleteFunc(audit.Findings, func(f endpoint.Finding) bool { return !strings.HasSuffix(f.EndpointID, "/pe-0") })
		wantFindings(t, audit, "pe-0: Duplicate; pe-0: NotRegistered")
	})
}

// TiDB Cloud throttles the list that follows the second read of a candidate in Azure. Meanwhile the name
// is used for another cluster. Audit must not call the working endpoint safe to delete.
func TestAuditCountsTheAgeOfAVerdictFromItsFirstRequest(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		second, _ := w.another(simulator.Cluster{})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		connected := make(chan endpoint.EndpointSnapshot, 1)
		reread := w.on(readsEndpoint(w.Spec)).once().before(func() {
			time.AfterFunc(time.Second, func() {
				w.deleteInAzure(w.Spec.EndpointID)
				connected <- w.connect(second)
			})
		})
		client := w.process(reread, w.on(toTiDB, reread.firedWithin(8*time.Minute)).respond(retryAfter(60)))
		audit := w.audit(client, w.Spec.NodeGroup.Cluster, second.NodeGroup.Cluster)
		end := time.Now()
		if working := <-connected; !time.Now().Equal(end) || !w.works(working) {
			t.Fatal("the endpoint did not work when the audit ended")
		}
		wantFindings(t, audit, "tidb: NotRegistered")
	})
}

// Two acceptances have failed. Azure throttles the audit's second read of the first endpoint, and
// meanwhile Connect replaces the other. That one works when its turn comes, and is not safe to delete.
func TestAuditSparesAnEndpointReplacedDuringTheSecondReads(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, ids := several(w.Spec, 2)
		for _, spec := range specs {
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no quota"))
			if _, err := w.process().Connect(t.Context(), spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
				t.Fatal(err)
			}
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Path: ids[0].String(), Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: time.Minute, Times: 9,
		}))
		specs[1].MaxReplacements = 1
		replaced := make(chan endpoint.EndpointSnapshot, 1)
		go func() {
			defer close(replaced)
			if ep, err := w.process().Connect(t.Context(), specs[1], nil); err == nil {
				replaced <- ep.Snapshot()
			}
		}()
		time.Sleep(50 * time.Second) // Connect is still confirming the failure
		audit, err := w.process().Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{ids[0].SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}, nil)
		check(t, err)
		if len(replaced) == 0 || !w.works(<-replaced) {
			t.Fatal("the replacement does not work by the end of the audit")
		}
		wantFindings(t, audit, "pe-0: Dead; pe-0: Duplicate")
	})
}
