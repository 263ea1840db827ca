package simulator_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// askControlAPI sends a request to the control API in process, as a loopback caller.
func askControlAPI(ctx context.Context, sim *simulator.Simulator, method, route, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequestWithContext(ctx, method, "http://localhost/_sim/"+route, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	sim.Handler(&simulator.HandlerOptions{Page: true}).ServeHTTP(response, r)
	return response
}

const listSubscriptions = `{"method":"GET","path":"/subscriptions?api-version=2022-12-01"}`

func TestJournalRecordsWhetherTheClientGaveUp(t *testing.T) {
	t.Parallel()
	const timeout = time.Minute
	for name, test := range map[string]struct {
		latency time.Duration
		fault   simulator.Fault
		gaveUp  bool
	}{
		"short delay":   {fault: simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: timeout / 2}},
		"long delay":    {fault: simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: 2 * timeout}, gaveUp: true},
		"endless delay": {fault: simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: -1}, gaveUp: true},
		"silent reset":  {fault: simulator.Fault{Kind: simulator.FaultKindResetBefore, Delay: -1}, gaveUp: true},
		"short latency": {latency: timeout / 2},
		"long latency":  {latency: 2 * timeout, gaveUp: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.New(&simulator.Options{Latency: test.latency})
				if test.fault.Kind != "" {
					if err := sim.InjectFault(test.fault); err != nil {
						t.Fatal(err)
					}
				}
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				done := make(chan struct{})
				go func() {
					defer close(done)
					askControlAPI(ctx, sim, http.MethodPost, "requests", listSubscriptions)
				}()
				synctest.Wait()
				if e := sim.Journal().Requests()[0]; !e.Waiting || e.GaveUp {
					t.Errorf("during the wait: Waiting = %t, GaveUp = %t, want true and false", e.Waiting, e.GaveUp)
				}
				<-done
				if e := sim.Journal().Requests()[0]; e.Waiting || e.GaveUp != test.gaveUp {
					t.Errorf("after the wait: Waiting = %t, GaveUp = %t, want false and %t", e.Waiting, e.GaveUp, test.gaveUp)
				}
				for _, format := range []string{"text", "mermaid", "har"} {
					export := askControlAPI(t.Context(), sim, http.MethodGet, "journal?format="+format, "").Body.String()
					if format == "har" {
						testhar.Check(t, export)
					}
					if got := strings.Contains(export, "client gave up"); got != test.gaveUp {
						t.Errorf("the %s export reports that the client gave up: %t, want %t", format, got, test.gaveUp)
					}
				}
			})
		})
	}
}

// lateWriter is the writer of a server that delays its responses until the client has gone.
type lateWriter struct {
	http.ResponseWriter
	giveUp func()
}

func (w lateWriter) WriteHeader(int) { w.giveUp() }

func TestJournalRecordsAClientThatGaveUpDuringTheServersLatency(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, w := range []http.ResponseWriter{httptest.NewRecorder(), lateWriter{httptest.NewRecorder(), cancel}} {
		sim.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1beta1/clusters", nil))
	}
	if requests := sim.Journal().Requests(); requests[0].GaveUp || !requests[1].GaveUp {
		t.Errorf("want only the second client to have given up:\n%s", requests)
	}
}

func TestJournalNamesTheFailureThatARequestMet(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	cluster, subnet := sim.AddCluster(simulator.Cluster{}), sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	group, _, _ := strings.Cut(subnet, "/providers/")
	id := func(name string) string { return group + "/providers/Microsoft.Network/privateEndpoints/" + name }
	send := func(method, path, body string) {
		askControlAPI(t.Context(), sim, http.MethodPost, "requests", fmt.Sprintf(`{"method":%q,"path":%q,"body":%s}`, method, path, body))
		sim.Advance(time.Minute)
	}
	create := func(name string) {
		send(http.MethodPut, id(name)+"?api-version=2025-09-01", fmt.Sprintf(`{"location":"eastus2","properties":{"subnet":{"id":%q},
			"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}`, subnet, cluster.ServiceID))
	}
	for _, command := range [][2]string{
		{"FailNextOperation", fmt.Sprintf(`{"resourceId":%q}`, id("failing"))},
		{"FailNextAcceptance", fmt.Sprintf(`{"clusterId":%q}`, cluster.ClusterID)},
		{"LimitPrivateEndpoints", `{"most":2}`},
	} {
		if _, err := sim.Apply(command[0], []byte(command[1])); err != nil {
			t.Fatal(err)
		}
	}
	pending := sim.PendingFailures()
	create("ordinary")
	create("failing")
	create("third")
	send(http.MethodPost, "/v1beta1/clusters/"+cluster.ClusterID+"/tidbNodeGroups/"+cluster.NodeGroupID+"/privateEndpointConnections",
		fmt.Sprintf(`{"endpointId":%q,"privateIpAddress":"10.0.0.4"}`, id("ordinary")))
	var got []string
	for _, e := range sim.Journal().Requests() {
		got = append(got, e.FailureID)
	}
	if want := []string{"", pending[0].ID, "endpointLimit", pending[1].ID}; !slices.Equal(got, want) {
		t.Errorf("got the failures %q, want %q", got, want)
	}
}

func TestExportSelectsEntriesByNumber(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	for i := 1; i <= 6; i++ {
		askControlAPI(t.Context(), sim, http.MethodPost, "requests", fmt.Sprintf(`{"method":"GET","path":"/v1beta1/clusters/%d"}`, i))
	}
	const rejected = "rejected"
	for query, want := range map[string]string{
		"format=text&entries=2":           "2",
		"format=mermaid&entries=5-9,1":    "156",
		"format=har&entries=1-4,2-3,4":    "1234",
		"format=text&entries=6&entries=3": "36",
		"format=text&entries=7":           "",
		"format=text&entries=0":           "",
		"format=text&entries=-1":          rejected,
		"format=text&entries=3-2":         rejected,
		"format=text&entries=3-":          rejected,
		"format=text&entries=last":        rejected,
		"entries=1":                       rejected,
	} {
		response, got := askControlAPI(t.Context(), sim, http.MethodGet, "journal?"+query, ""), ""
		for i := 1; i <= 6; i++ {
			if strings.Contains(response.Body.String(), fmt.Sprint("/v1beta1/clusters/", i)) {
				got += fmt.Sprint(i)
			}
		}
		if strings.HasPrefix(query, "format=har") {
			testhar.Check(t, response.Body.String())
		}
		if response.Code == http.StatusBadRequest {
			got = rejected
		}
		if got != want {
			t.Errorf("%s: got the entries %q, want %q", query, got, want)
		}
	}
}
