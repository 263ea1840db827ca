package regression

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func readsEndpoint(r *http.Request, spec endpoint.Spec) bool {
	return r.Method == http.MethodGet && strings.EqualFold(r.URL.Path, spec.EndpointID.String())
}

func tooMany(r *http.Request, seconds string) (*http.Response, error) {
	response, err := answer(r, http.StatusTooManyRequests, `{"error":{"code":"TooManyRequests","message":"slow down"}}`)
	response.Header.Set("Retry-After", seconds)
	return response, err
}

// failAcceptance leaves the testbed's endpoint FAILED, and returns a spec that may replace it.
func (w testbed) failAcceptance() endpoint.Spec {
	w.t.Helper()
	check(w.t, w.Simulator.FailNextAcceptance(w.Spec.NodeGroup.Cluster, "no luck"))
	if _, err := w.process().Connect(w.t.Context(), w.Spec, nil); err == nil {
		w.t.Fatal("the acceptance did not fail")
	}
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
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil {
			return nil, err
		}
		body, err := io.ReadAll(response.Body)
		body = bytes.ReplaceAll(body, []byte(inPlaceOf), []byte(text))
		response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		return response, err
	})
}

// replica is a wire that can repeat the responses to earlier reads, as a replica that lags does.
type replica struct {
	testbed
	bodies map[string]string
	until  time.Time
}

// remember stores the responses to the reads that read sends.
func (w testbed) remember(read func(*endpoint.Client)) *replica {
	r := &replica{testbed: w, bodies: map[string]string{}}
	read(w.client(w.Simulator.Account().APIKey, func(request *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(request)
		if err != nil || request.Method != http.MethodGet || response.StatusCode != http.StatusOK {
			return response, err
		}
		body, err := io.ReadAll(response.Body)
		r.bodies[request.URL.String()], response.Body = string(body), io.NopCloser(bytes.NewReader(body))
		return response, err
	}))
	return r
}

// lagFor makes the replica's clients get the stored responses for a while.
func (r *replica) lagFor(d time.Duration) { r.until = time.Now().Add(d) }

// process returns a new client that reads from the replica.
func (r *replica) process() *endpoint.Client {
	return r.client(r.Simulator.Account().APIKey, func(request *http.Request) (*http.Response, error) {
		if body, ok := r.bodies[request.URL.String()]; ok && request.Method == http.MethodGet && time.Now().Before(r.until) {
			return answer(request, http.StatusOK, body)
		}
		return r.Simulator.Do(request)
	})
}

// rememberReady returns a replica that has stored the reads of the testbed's ready endpoint.
func (w testbed) rememberReady() *replica {
	return w.remember(func(client *endpoint.Client) {
		_, err := client.Connect(w.t.Context(), w.Spec, nil)
		check(w.t, err)
		fleet := fleetOf(w.t, w.Spec)
		finish(w.t, client, fleet)
		fleet.LookNow() // now that the fleet knows the project, its list has another URL
		finish(w.t, client, fleet)
	})
}

// recreatedAddress is the IP address of the endpoint that recreateAtAnotherAddress creates.
const recreatedAddress = "10.0.0.50"

// recreateAtAnotherAddress connects the testbed's endpoint, and re-creates it in Azure as Terraform does. It
// returns a spec that allows one replacement, the ID of the old registration and the new private endpoint.
func (w testbed) recreateAtAnotherAddress() (spec endpoint.Spec, old string, created privatelink.PrivateEndpoint) {
	w.t.Helper()
	spec, moved := w.Spec, w.Spec
	spec.MaxReplacements, moved.PrivateIPAddress = 1, recreatedAddress
	old = w.connect(spec).Connection.ID
	w.deleteInAzure(spec.EndpointID)
	created = w.createInAzure(moved, w.ServiceID)
	time.Sleep(time.Hour)
	return spec, old, created
}
