package regression

import (
	"context"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// clientWithOneUnreadyService returns a client whose first read of an endpoint service shows it as
// being created, and so without a resource ID.
func (w testbed) clientWithOneUnreadyService() *endpoint.Client {
	return w.process(w.on(readsService).once().replace(unreadyService))
}

// failAcceptance leaves the testbed's endpoint FAILED, and returns a spec that may replace it.
func (w testbed) failAcceptance() endpoint.Spec {
	w.t.Helper()
	check(w.t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no luck"))
	_, err := w.process().Connect(w.t.Context(), w.Spec, nil)
	wantCode(w.t, err, endpoint.CodeUnusable)
	spec := w.Spec
	spec.MaxReplacements = 1
	return spec
}

// refuseUnregistrations lets TiDB Cloud fail every deletion until the faults are cleared.
func (w testbed) refuseUnregistrations() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
}

// missOnce lets one read of Azure miss a private endpoint.
func (w testbed) missOnce(spec endpoint.Spec) {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodGet, Path: spec.EndpointID.String(), Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound"}))
}

// clientSeeing returns a client whose responses have one text in place of another.
func (w testbed) clientSeeing(text, inPlaceOf string) *endpoint.Client {
	return w.process(w.on().rewrite(inPlaceOf, text))
}

// clientWithoutTheServiceID returns a client to which TiDB Cloud does not show the resource ID of a service.
func (w testbed) clientWithoutTheServiceID(id string) *endpoint.Client {
	return w.process(w.on(readsService).rewrite(id, ""))
}

// afterCall is a policy that calls a function when a call has returned.
type afterCall func(*http.Request)

func (f afterCall) Do(r *policy.Request) (*http.Response, error) {
	defer f(r.Raw())
	return r.Next()
}

// refuseCreations lets Azure answer every creation with a server error until the faults are cleared.
func (w testbed) refuseCreations() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
}

// failNextUnregistration lets TiDB Cloud respond to one deletion with status 503.
func (w testbed) failNextUnregistration() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
}

// throttle lets Azure refuse all requests about a subscription for an hour.
func (w testbed) throttle(subscription string) {
	if err := w.Simulator.InjectFault(simulator.Fault{
		Path: "/subscriptions/" + subscription + "/**", Kind: simulator.FaultKindRefuse,
		Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 5 * time.Minute, For: time.Hour,
	}); err != nil {
		w.t.Error(err)
	}
}

// clientOmittingOnce returns a client, and a function that removes a property from its next read of the
// testbed's private endpoint.
func (w testbed) clientOmittingOnce() (*endpoint.Client, func(property string)) {
	incomplete := w.on(readsEndpoint(w.Spec)).later().once()
	return w.process(incomplete), func(property string) { incomplete.omit(property).enable(true) }
}

// losingUnregistration returns a client that loses the response to its first deletion in TiDB Cloud, and
// whose further deletions there are throttled.
func (w testbed) losingUnregistration() *endpoint.Client {
	lost := w.on(toTiDB, deletes).replace(connectionReset)
	return w.process(w.on(toTiDB, deletes, lost.hasFired).respond(retryAfter(60)), lost)
}

// clientWithLostCreations returns a client whose creations take effect, but get a gateway timeout.
// The read that directly follows does not show the new endpoint yet.
func (w testbed) clientWithLostCreations() *endpoint.Client {
	return w.process(w.on(puts).replace(func(r *http.Request) (*http.Response, error) {
		w.missOnce(w.Spec)
		return azureTimeout(r)
	}))
}

// losingUnregistrationSlowly returns a client whose first unregistration takes effect, but times out
// without a response. By the time of the retry, the registration is gone, which TiDB Cloud reports with 403.
func (w testbed) losingUnregistrationSlowly() *endpoint.Client {
	check(w.t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: http.StatusForbidden}))
	return w.process(w.on(toTiDB, deletes).once().replace(delayed(61*time.Second, connectionReset)))
}

// refuseOneDeletion lets Azure fail the next deletion without carrying it out.
func (w testbed) refuseOneDeletion() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
}

// hideCluster makes TiDB Cloud report everything as not found, as it may for a key that has lost access.
func (w testbed) hideCluster() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004", Times: -1}))
}

// proxyAfterOneRead lets a proxy respond with its own 404 page instead of a cloud for five minutes. That
// starts in a second, so that the first read of the next call still reaches the cloud.
func (w testbed) proxyAfterOneRead(cloud string) {
	time.AfterFunc(time.Second, func() {
		if err := w.Simulator.InjectFault(simulator.Fault{
			Cloud: cloud, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Body: "<html>no route</html>", For: 5 * time.Minute,
		}); err != nil {
			w.t.Error(err)
		}
	})
}

// stalledSignIn is a credential that gives no token before a certain time.
type stalledSignIn struct {
	azcore.TokenCredential
	until time.Time
}

func (s *stalledSignIn) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	if wait := time.Until(s.until); wait > 0 {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return azcore.AccessToken{}, ctx.Err()
		}
	}
	return s.TokenCredential.GetToken(ctx, options)
}

// withoutInterfaces returns a client whose role may not read network interfaces.
func (w testbed) withoutInterfaces() *endpoint.Client {
	return w.process(w.on(readsInterface).respond(azureDenied))
}

// throttledTwice returns a client whose reads of the testbed's endpoint succeed a number of times. Azure
// then throttles one read for 15 seconds, and the next read for nine minutes. The channel is closed
// when the nine minutes begin.
func (w testbed) throttledTwice(skip int) (*endpoint.Client, <-chan struct{}) {
	begun := make(chan struct{})
	brief := w.on(readsEndpoint(w.Spec), skipping(skip)).once().respond(retryAfter(15))
	signal := w.on(readsEndpoint(w.Spec), brief.hasFired, skipping(1)).once().before(func() { close(begun) })
	return w.process(brief, signal, w.on(readsEndpoint(w.Spec), signal.hasFired).times(9).respond(retryAfter(60))), begun
}

// clearFaults ends the simulator's faults, all of which must have fired.
func (w testbed) clearFaults() {
	w.t.Helper()
	for _, unfired := range w.Simulator.UnfiredFaults() {
		w.t.Errorf("never fired: %s", unfired)
	}
	w.Simulator.ClearFaults()
}

// wrongServiceID makes one response show id as the resource ID of the testbed's endpoint service.
func (w testbed) wrongServiceID(id string) *fault {
	return w.on(readsService).once().rewrite(w.ServiceID.String(), id)
}

// emptyList makes one list of registrations empty.
func (w testbed) emptyList() *fault {
	return w.on(listsRegistrations).once().replace(noRegistrations)
}

// unreadable denies access to the only private endpoint. Azure omits such an endpoint from its lists.
func (w testbed) unreadable(spec endpoint.Spec) []*fault {
	return []*fault{w.on(listsEndpoints).respond(noEndpoints), w.on(readsEndpoint(spec)).respond(azureDenied)}
}

// throttledClient returns a client, and a function that throttles its matching requests for a time.
func (w testbed) throttledClient(matches condition) (*endpoint.Client, func(time.Duration)) {
	throttled := w.on(matches).later().respond(retryAfter(55))
	return w.process(throttled), func(d time.Duration) { throttled.enableFor(d) }
}

// throttledHandle is like throttledClient, but returns the client's Endpoint.
func (w testbed) throttledHandle(matches condition) (*endpoint.Endpoint, func(time.Duration)) {
	client, throttle := w.throttledClient(matches)
	return w.handle(client), throttle
}

// onRecheck returns a fault for the read of the registration that directly precedes a change. Only that read
// follows a request to Azure. It must be the client's first fault.
func (w testbed) onRecheck() *fault { return w.on(following(toAzure), gets, aboutRegistrations) }

// throttleRecheck returns faults that throttle that read for five minutes, while somebody else acts.
func (w testbed) throttleRecheck(meanwhile func()) (recheck, throttled *fault) {
	recheck = w.onRecheck().once().before(func() { go meanwhile() })
	return recheck, w.on(toTiDB, recheck.firedWithin(5*time.Minute)).respond(retryAfter(60))
}
