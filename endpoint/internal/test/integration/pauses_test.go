package integration

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestFixtureReportsAndEndsALoopWithoutAPause(t *testing.T) {
	t.Parallel()
	const calls = 50
	for name, test := range map[string]struct {
		endpoints int
		pause     time.Duration
		reports   int
	}{
		"one endpoint":              {endpoints: 1, reports: 1},
		"several endpoints in turn": {endpoints: 3, reports: 1},
		"with pauses":               {endpoints: 1, pause: time.Millisecond},
		"each endpoint once":        {endpoints: calls},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var reports []string
				report := func(format string, args ...any) { reports = append(reports, fmt.Sprintf(format, args...)) }
				clouds := endpointtest.ForTest(t, &endpointtest.Options{
					Simulator: simulator.Options{RateLimit: -1}, ClientOptions: fixture.RequirePauses(report, azcore.ClientOptions{}),
				})
				var err error
				for i := 0; i < calls && err == nil; i++ {
					clouds.Spec.EndpointID.Name = fmt.Sprint("app-", i%test.endpoints)
					_, err = clouds.Client.Plan(t.Context(), clouds.Spec, nil)
					time.Sleep(test.pause)
				}
				if stopped := strings.Contains(fmt.Sprint(err), "the test has stopped a client"); stopped != (test.reports > 0) {
					t.Errorf("got %v, want an error only after a report", err)
				} else if !stopped {
					check(t, err)
				}
				if len(reports) != test.reports {
					t.Errorf("got the reports %q, want %d", reports, test.reports)
				}
			})
		})
	}
}

func TestFixtureAllowsALargeFleet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{RateLimit: -1}})
		specs := slices.Repeat([]endpoint.Spec{clouds.Spec}, 50)
		for i := range specs {
			specs[i].EndpointID.Name = fmt.Sprint("app-", i)
		}
		for result := range clouds.Client.ConnectAll(t.Context(), specs, nil) {
			check(t, result.Err)
		}
		// This order of the members' requests has the most repeats in a row.
		time.Sleep(time.Second)
		for _, spec := range specs {
			_, err := clouds.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			check(t, err)
		}
		for _, spec := range specs {
			_, err := clouds.TiDB.GetCluster(t.Context(), spec.NodeGroup.Cluster, nil)
			check(t, err)
		}
		if got := len(clouds.Simulator.Snapshot().Connections); got != len(specs) {
			t.Errorf("got %d registrations, want %d", got, len(specs))
		}
	})
}

func TestFixtureAllowsEachMemberToRepeatAFailedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		clouds.Spec.NodeGroup.Cluster = "404"
		specs := slices.Repeat([]endpoint.Spec{clouds.Spec}, 50)
		for i := range specs {
			specs[i].EndpointID.Name = fmt.Sprint("app-", i)
		}
		for result := range clouds.Client.PlanAll(fixture.WithSenders(t.Context(), len(specs)), specs, &endpoint.PlanAllOptions{Concurrency: 1}) {
			wantMatches(t, result.Err, endpoint.CodeNotFound)
		}
	})
}

func TestFixtureIgnoresCanceledRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		for range 50 {
			_, err := clouds.TiDB.GetCluster(ctx, clouds.Spec.NodeGroup.Cluster, nil)
			wantMatches(t, err, endpoint.CodeCanceled)
		}
	})
}
