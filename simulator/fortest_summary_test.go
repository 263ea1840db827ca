package simulator_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const journalHeading = "simulator: the journal:\n"

// summaryOf returns what precedes the journal in the log of a failed test. The test's setup adds
// twelve endpoints, which makes the log long.
func summaryOf(t *testing.T, state simulator.EndpointState, body func(*testing.T, *endpointtest.Clouds)) string {
	t.Helper()
	log := logOfFailure(t, state, func(t *testing.T, c *endpointtest.Clouds) {
		for i := range 12 {
			_, err := c.AddEndpoint(fmt.Sprint("old", i), simulator.EndpointStateActive)
			succeed(t, err)
		}
		body(t, c)
	})
	summary, _, _ := strings.Cut(log, journalHeading)
	return summary
}

func specNamed(c *endpointtest.Clouds, name string) endpoint.Spec {
	spec := c.Spec
	spec.EndpointID.Name = name
	return spec
}

func TestLogSummary(t *testing.T) {
	t.Parallel()
	connect := func(endpoints int, fault simulator.Fault) func(*testing.T, *endpointtest.Clouds) {
		return func(t *testing.T, c *endpointtest.Clouds) {
			succeed(t, c.Simulator.InjectFault(fault))
			for i := range endpoints {
				_, _ = c.Client.Connect(t.Context(), specNamed(c, fmt.Sprint("team", i)), nil)
			}
		}
	}
	var all strings.Builder
	for _, test := range []struct {
		name string
		body func(*testing.T, *endpointtest.Clouds)
	}{
		{"two deletions", func(t *testing.T, c *endpointtest.Clouds) {
			succeed(t, c.Client.Disconnect(t.Context(), specNamed(c, "old3"), nil))
			succeed(t, c.Client.Disconnect(t.Context(), specNamed(c, "old11"), nil))
		}},
		{"a registration that fails later", func(t *testing.T, c *endpointtest.Clouds) {
			succeed(t, c.Simulator.FailNextAcceptance("1", "no capacity"))
			_, _ = c.Client.Connect(t.Context(), c.Spec, nil)
		}},
		{"a repeated deletion and a mistyped ID", func(t *testing.T, c *endpointtest.Clouds) {
			ep, err := c.Client.Connect(t.Context(), specNamed(c, "old3"), nil)
			succeed(t, err)
			registration := ep.Snapshot().Connection
			succeed(t, ep.Unregister(t.Context(), nil))
			for _, id := range []string{registration.ID, "7"} {
				_, _ = c.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), "1", registration.NodeGroup.ID, id, nil)
			}
		}},
		{"a plan", func(t *testing.T, c *endpointtest.Clouds) {
			_, err := c.Client.Plan(t.Context(), c.Spec, nil)
			succeed(t, err)
		}},
		{"a denied creation", connect(20, simulator.Fault{Method: http.MethodPut, Skip: 16, Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy"})},
		{"a rejected registration", connect(3, simulator.Fault{Operation: simulator.OperationRegistration, Skip: 2, Times: -1, Status: http.StatusBadRequest})},
		{"a denied validation", connect(1, simulator.Fault{Operation: simulator.OperationValidation, Times: -1, Status: http.StatusForbidden, Code: "49900003"})},
		{"a failed operation", connect(1, simulator.Fault{Method: http.MethodPut, Later: true, Code: "AllocationFailed"})},
		{"a lost response", func(t *testing.T, c *endpointtest.Clouds) {
			succeed(t, c.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
			c.ClientOptions.Retry.MaxRetries = -1 // the pause before a retry is random
			client, err := c.NewClient()
			succeed(t, err)
			c.Azure = client.Azure()
			_ = createInRegion(t.Context(), c, "eastus2")
		}},
		{"delayed checks", connect(1, simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: time.Second, Times: 8})},
		{"errors without a fault", func(t *testing.T, c *endpointtest.Clouds) {
			_, _ = clientWithPrivateKey(t, c.Simulator, "wrong").GetCluster(t.Context(), "1", nil)
			_, _ = c.TiDB.BeginPauseCluster(t.Context(), "2", nil)
			_ = createInRegion(t.Context(), c, "japaneast")
			get(t, c.Simulator, "https://simulator.invalid/v1beta1/imports")
		}},
		{"too many names", func(t *testing.T, c *endpointtest.Clouds) {
			for i := range 200 {
				callAzure(t, c.Simulator, http.MethodDelete, specNamed(c, fmt.Sprint("team", i)).ID().String())
			}
		}},
		{"too many kinds of failure", func(t *testing.T, c *endpointtest.Clouds) {
			callAzure(t, c.Simulator, http.MethodDelete, specNamed(c, "old0").ID().String())
			for i := range 20 {
				succeed(t, c.Simulator.InjectFault(simulator.Fault{Status: http.StatusNotFound, Code: fmt.Sprint("Code", i/2)}))
				callAzure(t, c.Simulator, http.MethodGet, c.Spec.ID().String())
			}
		}},
	} {
		fmt.Fprintf(&all, "== %s\n%s", test.name, summaryOf(t, "", test.body))
	}
	compareLog(t, "summaries", all.String())
}

func TestLogSummaryOfHealthyCallsHasNoFailure(t *testing.T) {
	t.Parallel()
	errorStatus := regexp.MustCompile(`-> [45]`)
	for _, state := range []simulator.EndpointState{"", "Creating", "Discovered", "Pending", "Active"} {
		for _, notFound := range []int{http.StatusNotFound, http.StatusForbidden, http.StatusInternalServerError} {
			summary := summaryOf(t, state, func(t *testing.T, c *endpointtest.Clouds) {
				succeed(t, c.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: notFound}))
				_, err := c.Client.Plan(t.Context(), specNamed(c, "planned"), nil)
				succeed(t, err)
				_, err = c.Client.PlanDisconnect(t.Context(), specNamed(c, "old0"), nil)
				succeed(t, err)
				_, err = c.Client.Connect(t.Context(), c.Spec, nil)
				succeed(t, err)
				succeed(t, c.Client.Disconnect(t.Context(), c.Spec, nil))
			})
			if errorStatus.MatchString(summary) || !strings.Contains(summary, "DELETE -> 202: privateEndpoints/tidb\n") {
				t.Errorf("state %q, status %d: want the deletion and no error, got:\n%s", state, notFound, summary)
			}
		}
	}
}

func TestLogSummaryReportsDroppedEntries(t *testing.T) {
	t.Parallel()
	test := &fakeT{failed: true}
	sim := simulator.ForTest(test, &simulator.Options{JournalLimit: 50})
	for i := range 60 {
		get(t, sim, fmt.Sprint("https://simulator.invalid/v1beta1/imports/", i))
	}
	test.end()
	summary, _, _ := strings.Cut(strings.Join(test.logs, ""), journalHeading)
	if want := "\n10 earlier entries were dropped"; !strings.Contains(summary, want) {
		t.Errorf("the summary lacks %q:\n%s", want, summary)
	}
}

// The length is measured in lines, because an error's message can take several.
func TestLogHasASummaryOnlyIfItIsLong(t *testing.T) {
	t.Parallel()
	for errorCount, want := range map[int]bool{1: false, 10: false, 20: true} {
		log := logOfFailure(t, "", func(t *testing.T, c *endpointtest.Clouds) {
			for range errorCount {
				_ = createInRegion(t.Context(), c, "japaneast")
			}
		})
		if got := !strings.HasPrefix(log, journalHeading); got != want {
			t.Errorf("%d errors: has a summary = %v, want %v:\n%s", errorCount, got, want, log)
		}
	}
}
