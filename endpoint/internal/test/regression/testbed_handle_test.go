package regression

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// earlyHandle finds the service of a new cluster while it is being created. It then connects an endpoint
// to that cluster, and returns the Endpoint that the service gives for it, and the spec.
func (w testbed) earlyHandle() (*endpoint.Endpoint, endpoint.Spec) {
	w.t.Helper()
	spec, _ := w.another(simulator.Cluster{JustCreated: true})
	service, err := w.Client.Service(w.t.Context(), spec.NodeGroup, nil)
	check(w.t, err)
	w.connect(spec)
	ep, err := service.Endpoint(w.t.Context(), spec.EndpointID.String(), nil)
	check(w.t, err)
	return ep, spec
}

// connectWithALostAcceptance connects the testbed's endpoint while TiDB Cloud's reads lag by 30 seconds.
// The response to the registration is lost.
func (w testbed) connectWithALostAcceptance(all bool) (ep *endpoint.Endpoint) {
	w.t.Helper()
	check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}))
	client := w.process(w.on(registers).once().replace(connectionReset))
	var err error
	if all {
		for result := range client.ConnectAll(w.t.Context(), []endpoint.Spec{w.Spec}, nil) {
			ep, err = result.Endpoint, result.Err
		}
	} else {
		ep, err = client.Connect(w.t.Context(), w.Spec, nil)
	}
	check(w.t, err)
	check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{}))
	return ep
}

// disconnectedHandle connects and disconnects the testbed's endpoint, and waits for an hour. It returns
// the Endpoint of that connection, and the spec of another team that has the same name in another subnet.
func (w testbed) disconnectedHandle() (*endpoint.Endpoint, endpoint.Spec) {
	w.t.Helper()
	theirs := w.Spec
	theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
	ep, err := w.Client.Connect(w.t.Context(), w.Spec, nil)
	check(w.t, err)
	check(w.t, w.Client.Disconnect(w.t.Context(), w.Spec, nil))
	time.Sleep(time.Hour)
	return ep, theirs
}

// deleteDuringAThrottledAccept starts an Accept that TiDB Cloud throttles for five minutes, deletes the
// private endpoint and waits three minutes. The channel receives the result of Accept.
func (w testbed) deleteDuringAThrottledAccept() (*endpoint.Endpoint, <-chan error) {
	w.t.Helper()
	w.createInAzure(w.Spec, w.ServiceID)
	ep := w.handle(w.process(w.on(registers).enableFor(5 * time.Minute).respond(retryAfter(55))))
	accepted := make(chan error, 1)
	go func() { accepted <- ep.Accept(w.t.Context(), nil) }()
	time.Sleep(time.Second)
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(3 * time.Minute)
	return ep, accepted
}

// handle returns the testbed's endpoint for the step-by-step methods.
func (w testbed) handle(client *endpoint.Client) *endpoint.Endpoint {
	w.t.Helper()
	service, err := client.Service(w.t.Context(), w.Spec.NodeGroup, nil)
	check(w.t, err)
	ep, err := service.Endpoint(w.t.Context(), w.Spec.EndpointID.String(), nil)
	check(w.t, err)
	return ep
}

// handleOfAReusedName returns the Endpoint of a connection that was removed an hour ago, and a spec with its
// name in another subnet.
func (w testbed) handleOfAReusedName(client *endpoint.Client) (*endpoint.Endpoint, endpoint.Spec) {
	ep, err := client.Connect(w.t.Context(), w.Spec, nil)
	check(w.t, err)
	check(w.t, w.process().Disconnect(w.t.Context(), w.Spec, nil))
	time.Sleep(time.Hour)
	theirs := w.Spec
	theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
	return ep, theirs
}

// interruptUnregister lets a client delete the testbed's registration, and interrupts it after the given time.
func (w testbed) interruptUnregister(ep *endpoint.Endpoint, after time.Duration, code endpoint.Code) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), after)
	defer cancel()
	wantCode(w.t, ep.Unregister(ctx, nil), code)
	w.wantDeletions(1)
}

// acceptInterrupted creates the testbed's endpoint, and interrupts Accept just after TiDB Cloud has
// registered it.
func (w testbed) acceptInterrupted() *endpoint.Endpoint {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.t.Context())
	defer cancel()
	client := w.process(w.on(registers).once().replace(canceling(cancel)))
	service, err := client.Service(ctx, w.Spec.NodeGroup, nil)
	check(w.t, err)
	ep, err := service.CreateEndpoint(ctx, w.Spec, nil)
	check(w.t, err)
	if err := ep.Accept(ctx, nil); !errors.Is(err, context.Canceled) {
		w.t.Fatal("Accept was not interrupted:", err)
	}
	return ep
}

// call calls a method of an Endpoint by name, so that tables can list methods.
func (w testbed) call(ep *endpoint.Endpoint, method string) error {
	ctx := w.t.Context()
	switch method {
	case "Accept":
		return ep.Accept(ctx, nil)
	case "WaitUntilActive":
		return ep.WaitUntilActive(ctx, nil)
	case "Refresh":
		return ep.Refresh(ctx, nil)
	case "Unregister":
		return ep.Unregister(ctx, nil)
	case "Delete":
		return ep.Delete(ctx, nil)
	}
	panic("unknown method " + method)
}

// disconnectHalfway lets Disconnect delete the private endpoint and fail to delete its registration.
func (w testbed) disconnectHalfway(client *endpoint.Client, spec endpoint.Spec) {
	w.t.Helper()
	w.refuseUnregistrations()
	wantCode(w.t, client.Disconnect(w.t.Context(), spec, nil), endpoint.CodeUnavailable)
	w.clearFaults()
	w.wantOnlyARegistration()
}

// connectedHandle connects the testbed's endpoint with its own client.
func (w testbed) connectedHandle() (*endpoint.Endpoint, endpoint.Spec) {
	w.t.Helper()
	ep, err := w.Client.Connect(w.t.Context(), w.Spec, nil)
	check(w.t, err)
	return ep, w.Spec
}
