package runner_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// handler is a service that calls the library with short deadlines.
type handler struct {
	*testing.T
	*endpointtest.Clouds
	found *endpoint.Endpoint // by the last lookup that has succeeded
}

const usualLatency = 70 * time.Millisecond

// newHandler returns clouds whose endpoint has had the given state for longer than any read lags.
func newHandler(t *testing.T, state simulator.EndpointState, latency time.Duration) *handler {
	options := &endpointtest.Options{EndpointState: state, Simulator: simulator.Options{Record: true, Latency: latency}}
	h := &handler{T: t, Clouds: fixture.ForTest(t, options)}
	time.Sleep(3 * time.Minute)
	return h
}

func (h *handler) check(err error) {
	h.Helper()
	fixture.Check(h.T, err)
}

type blockingCall func(context.Context, *handler) error

// once makes one call with a timeout.
func (h *handler) once(timeout time.Duration, call blockingCall) error {
	ctx, cancel := context.WithTimeout(h.Context(), timeout)
	defer cancel()
	return call(ctx, h)
}

// repeat repeats a call every 5 seconds while it times out, but for no longer than limit.
func (h *handler) repeat(timeout, limit time.Duration, call blockingCall) error {
	for start := time.Now(); ; time.Sleep(5 * time.Second) {
		if err := h.once(timeout, call); endpoint.CodeOf(err) != endpoint.CodeTimeout || time.Since(start) > limit {
			return err
		}
	}
}

func (h *handler) wantCode(err error, want endpoint.Code) {
	h.Helper()
	if got := endpoint.CodeOf(err); got != want {
		h.Fatalf("got the code %q, want %q: %v", got, want, err)
	}
}

func (h *handler) lag(by time.Duration) {
	h.check(h.Simulator.SetReadLag(simulator.ReadLag{Azure: by, TiDBCloud: by, Steady: true}))
}

// takeName gives the spec's name to another owner.
func (h *handler) takeName() {
	h.Spec.Owner = "portal/other"
	_, err := h.AddEndpoint(h.Spec.EndpointID.Name, simulator.EndpointStateDiscovered)
	h.check(err)
	h.Spec.Owner = "portal/mine"
	time.Sleep(3 * time.Minute)
}

func (h *handler) deleteInAzure() {
	poller, err := h.Azure.BeginDeletePrivateEndpoint(h.Context(), h.Spec.ID(), nil)
	h.check(err)
	_, err = poller.PollUntilDone(h.Context(), nil)
	h.check(err)
}

func (h *handler) pauseCluster() {
	_, err := h.TiDB.BeginPauseCluster(h.Context(), h.Spec.NodeGroup.Cluster, nil)
	h.check(err)
	time.Sleep(time.Hour)
}

func (h *handler) resumeCluster() {
	_, err := h.TiDB.BeginResumeCluster(h.Context(), h.Spec.NodeGroup.Cluster, nil)
	h.check(err)
}

// failRegistrations makes TiDB Cloud respond to every acceptance with a status, for a time.
func (h *handler) failRegistrations(status int, lasts time.Duration) {
	h.check(h.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Operation: "registration", Status: status, For: lasts, MayMiss: true}))
}

// settled describes both clouds once their operations have ended.
func (h *handler) settled() (description string) {
	time.Sleep(time.Hour)
	if e, err := h.Azure.GetPrivateEndpoint(h.Context(), h.Spec.ID(), nil); !errors.Is(err, endpoint.ErrNotFound) {
		h.check(err)
		description = fmt.Sprint(e.ProvisioningState, " ", e.Tags, "; ")
	}
	for _, c := range h.Simulator.Snapshot().Connections {
		description += c.State + "; "
	}
	return description
}

// onService finds the service for each call, as a handler does.
func onService(withAzure bool, call func(context.Context, *handler, *endpoint.EndpointService) error) blockingCall {
	return func(ctx context.Context, h *handler) error {
		client := h.ClientWithoutAzure
		if withAzure {
			client = h.Client
		}
		service, err := client.Service(ctx, h.Spec.NodeGroup, nil)
		if err != nil {
			return err
		}
		return call(ctx, h, service)
	}
}

// onEndpoint is onService for a method of Endpoint, which it calls without options.
func onEndpoint[Options any](withAzure bool, method func(*endpoint.Endpoint, context.Context, *Options) error) blockingCall {
	return onService(withAzure, func(ctx context.Context, h *handler, service *endpoint.EndpointService) error {
		e, err := service.Endpoint(ctx, h.Spec.ID().String(), nil)
		switch deleted := h.found != nil && errors.Is(err, endpoint.ErrNotFound); {
		case err == nil:
			h.found = e
		case !deleted:
			return err
		}
		return method(h.found, ctx, nil)
	})
}

var blockingCalls = map[string]blockingCall{
	"Connect": func(ctx context.Context, h *handler) error {
		_, err := h.Client.Connect(ctx, h.Spec, nil)
		return err
	},
	"Disconnect": func(ctx context.Context, h *handler) error { return h.Client.Disconnect(ctx, h.Spec, nil) },
	"WaitForService": onService(true, func(ctx context.Context, _ *handler, service *endpoint.EndpointService) error {
		return service.WaitUntilActive(ctx, nil)
	}),
	"CreateEndpoint": onService(true, func(ctx context.Context, h *handler, service *endpoint.EndpointService) error {
		_, err := service.CreateEndpoint(ctx, h.Spec, nil)
		return err
	}),
	"Accept": onEndpoint(true, (*endpoint.Endpoint).Accept),
	"AcceptByKey": onEndpoint(false, func(e *endpoint.Endpoint, ctx context.Context, _ *endpoint.AcceptOptions) error {
		return e.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"})
	}),
	"WaitUntilActive":      onEndpoint(true, (*endpoint.Endpoint).WaitUntilActive),
	"WaitUntilActiveByKey": onEndpoint(false, (*endpoint.Endpoint).WaitUntilActive),
	"Unregister":           onEndpoint(true, (*endpoint.Endpoint).Unregister),
	"UnregisterByKey":      onEndpoint(false, (*endpoint.Endpoint).Unregister),
	"Reject":               onEndpoint(false, (*endpoint.Endpoint).Reject),
	"Delete":               onEndpoint(true, (*endpoint.Endpoint).Delete),
	"SetOwner": onEndpoint(true, func(e *endpoint.Endpoint, ctx context.Context, options *endpoint.SetOwnerOptions) error {
		return e.SetOwner(ctx, "", "portal/mine", options)
	}),
}
