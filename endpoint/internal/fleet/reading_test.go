package fleet_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"path"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
)

// Removals that the rate limit holds up between a list and a look of their own wait for its reset.
func TestStepFleetRemovesLittleByLittle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var asked meter
		w := fixture.New(t, fixture.Options{})
		specs := w.SpecsOnClusters(t, 3, 24)
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(specs...))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		for _, spec := range specs {
			fleet.Remove(spec.EndpointID)
		}
		start := time.Now()
		fleet, _ = w.Steps(t, fleet, smallPages(asked.transport(w.Sim)), endpoint.StepFleetOptions{Reserve: 92})
		if took := time.Since(start); fleet.Len() != 0 || took > time.Hour || asked.most() > 8+1 { // a new client needs one request to learn that the 8 are used
			t.Errorf("%d members after %v, at most %d requests a minute: %v", fleet.Len(), took, asked.most(), asked.kinds)
		}
	})
}

// A list that fails once goes on, and nobody looks alone.
func TestStepFleetGoesOnAfterAFailedPage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var asked meter
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.SpecsOnClusters(t, 3, 24)...))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		time.Sleep(time.Hour)
		met, transport := 0, smallPages(asked.transport(w.Sim))
		fleet, _ = w.Steps(t, fleet, failing(transport, wire.ListAll, func() bool { met++; return met == 5 }), endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if len(addresses(fleet)) != 24 || asked.kinds[wire.ListAll] != 12 || asked.kinds[wire.ListGroup]+asked.kinds[wire.GetConnection] != 0 {
			t.Errorf("%d are ready after %v", len(addresses(fleet)), asked.kinds)
		}
	})
}

// failing refuses requests of a kind when fails says so.
func failing(next policy.Transporter, kind wire.Request, fails func() bool) policy.Transporter {
	return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if wire.RequestOf(r) == kind && r.Header.Get("Authorization") != "" && fails() {
			return wire.Refusal(r, http.StatusInternalServerError), nil
		}
		return next.Do(r)
	})
}

// smallPages gives a listing of all connections pages of two. The pages after the first
// show what there was when it was asked for.
func smallPages(next policy.Transporter) policy.Transporter {
	var all []json.RawMessage
	return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		resp, err := next.Do(r)
		token := r.URL.Query().Get("pageToken")
		if wire.RequestOf(r) != wire.ListAll || err != nil || token == "" && resp.StatusCode != http.StatusOK {
			return resp, err
		}
		var page struct {
			PrivateEndpointConnections []json.RawMessage `json:"privateEndpointConnections"`
			NextPageToken              string            `json:"nextPageToken"`
		}
		first, _ := strconv.Atoi(token)
		switch {
		case token == "":
			if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
				return nil, err
			}
			all = page.PrivateEndpointConnections
		case resp.StatusCode != http.StatusBadRequest: // which the simulator says of tokens that are not its own
			return resp, nil
		}
		last := min(first+2, len(all))
		if page.PrivateEndpointConnections = all[first:last]; last < len(all) {
			page.NextPageToken = strconv.Itoa(last)
		}
		body, err := json.Marshal(page)
		return replace(resp, body), err
	})
}

// replace gives a reply another body.
func replace(resp *http.Response, body []byte) *http.Response {
	resp.Body.Close()
	resp.StatusCode, resp.Status = http.StatusOK, "200 OK"
	resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	resp.Header.Del("Content-Length")
	return resp
}

// A listing that takes more requests than a minute has goes on in the next minute, in
// any process: no page is read twice, and no member looks for itself.
func TestStepFleetGoesOnWithAListing(t *testing.T) {
	t.Parallel()
	const endpoints, pages = 30, 15
	synctest.Test(t, func(t *testing.T) {
		var asked meter
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(w.SpecsOnClusters(t, 2, endpoints)...); err != nil {
			t.Fatal(err)
		}
		fleet, _ = w.Steps(t, fleet, asked.transport(w.Sim), endpoint.StepFleetOptions{})
		if all := problems(fleet); len(all) > 0 || w.Active(t) != endpoints {
			t.Fatalf("problems %v", all)
		}
		time.Sleep(time.Hour)
		transport := smallPages(asked.transport(w.Sim)) // counts from zero
		fleet, steps := w.Steps(t, fleet, transport, endpoint.StepFleetOptions{Reserve: 92, LookAgainAfter: time.Hour})
		if all := problems(fleet); len(all) > 0 || w.Active(t) != endpoints {
			t.Errorf("problems %v", all)
		}
		if got := asked.kinds[wire.ListAll]; got != pages || asked.kinds[wire.GetConnection] != 0 || steps < 2 {
			t.Errorf("%d pages, want %d, and %d single looks in %d steps", got, pages, asked.kinds[wire.GetConnection], steps)
		}
	})
}

// Members that register while a listing is cut short again and again get ready.
func TestStepFleetListsLittleByLittle(t *testing.T) {
	t.Parallel()
	const endpoints = 30
	synctest.Test(t, func(t *testing.T) {
		var asked meter
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(w.SpecsOnClusters(t, 2, endpoints)...); err != nil {
			t.Fatal(err)
		}
		fleet, _ = w.Steps(t, fleet, smallPages(asked.transport(w.Sim)), endpoint.StepFleetOptions{Reserve: 92})
		t.Logf("requests: %v", asked.kinds)
		if all := problems(fleet); len(all) > 0 || w.Active(t) != endpoints {
			t.Errorf("problems %v", all)
		}
		// The reserve leaves 8 requests per minute. A new client needs one more to learn that they are used.
		if asked.kinds[wire.GetConnection] > 0 || asked.kinds[wire.ListAll] > 100 || asked.most() > 8+1 {
			t.Errorf("at most %d requests a minute: %v", asked.most(), asked.kinds)
		}
	})
}

// A listing that takes more requests than a look at each member ends: its members look
// for themselves.
func TestStepFleetGivesUpALongListing(t *testing.T) {
	t.Parallel()
	const endpoints = 4
	synctest.Test(t, func(t *testing.T) {
		var asked meter
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(w.SpecsOnClusters(t, 2, endpoints)...); err != nil {
			t.Fatal(err)
		}
		sim := asked.transport(w.Sim)
		endless := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			resp, err := sim.Do(r)
			if wire.RequestOf(r) != wire.ListAll || err != nil || resp.StatusCode == http.StatusUnauthorized {
				return resp, err
			}
			token := r.URL.Query().Get("pageToken") + "x"
			return replace(resp, []byte(`{"privateEndpointConnections":[],"nextPageToken":"`+token+`"}`)), nil
		})
		fleet, _ = w.Steps(t, fleet, endless, endpoint.StepFleetOptions{Reserve: 60})
		if all := problems(fleet); len(all) > 0 || w.Active(t) != endpoints {
			t.Errorf("problems %v", all)
		}
		if asked.kinds[wire.ListAll] > 100 {
			t.Errorf("%v", asked.kinds)
		}
	})
}

// A member that has learned what it waited for, and whose look Azure then cut short, does not wait
// for the news again, in another process either.
func TestStepFleetGoesOnAfterHalfALook(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		var met atomic.Int64
		busy := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			gone := len(w.Sim.Snapshot().Connections) == 0
			if gone && r.Method == http.MethodGet && path.Base(path.Dir(r.URL.Path)) == "privateEndpoints" && met.Add(1) == 1 {
				return wire.Refusal(r, http.StatusTooManyRequests, "Retry-After", "60"), nil
			}
			return w.Sim.Do(r)
		})
		fleet.Remove(w.Spec.EndpointID)
		fleet, _ = w.Steps(t, fleet, busy, endpoint.StepFleetOptions{})
		if fleet.Len() != 0 || met.Load() == 0 {
			t.Errorf("%d members, %d looks: %v", fleet.Len(), met.Load(), problems(fleet))
		}
	})
}
