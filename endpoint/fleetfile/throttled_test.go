package fleetfile_test

import (
	"errors"
	"net/http"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// surveys read the given clusters in turn, or else every project. An audit reads both.
var surveys = map[string]func(t *testing.T, c *endpointtest.Clouds, clusters []string) error{
	"List": func(t *testing.T, c *endpointtest.Clouds, clusters []string) error {
		_, err := c.Client.List(t.Context(), &endpoint.ListOptions{ClusterIDs: clusters})
		return err
	},
	"Export": func(t *testing.T, c *endpointtest.Clouds, clusters []string) error {
		_, err := fleetfile.Export(t.Context(), c.Client, &fleetfile.ExportOptions{ClusterIDs: clusters})
		return err
	},
	"Audit": func(t *testing.T, c *endpointtest.Clouds, clusters []string) error {
		scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.ID().SubscriptionID}, ClusterIDs: clusters}
		if clusters == nil {
			scope.ClusterIDs = []string{c.Spec.NodeGroup.Cluster}
		}
		_, err := c.Client.Audit(t.Context(), scope, nil)
		return err
	},
}

// throttledProjects adds five projects with one cluster each, and returns the clusters. After the first list of
// connections, TiDB Cloud responds to that request with 429.
func throttledProjects(t *testing.T, options *endpointtest.Options, times int) (c *endpointtest.Clouds, clusters []string) {
	t.Helper()
	c = endpointtest.ForTest(t, options)
	for i := range 5 {
		clusters = append(clusters, c.Simulator.AddCluster(simulator.Cluster{ProjectID: c.Simulator.AddProject("p" + strconv.Itoa(i))}).ClusterID)
	}
	fixture{t, c}.check(c.Simulator.InjectFault(simulator.Fault{
		Cloud: "tidbcloud", Path: "privateEndpointConnections", Status: http.StatusTooManyRequests, Skip: 1, Times: times,
	}))
	return c, clusters
}

// The client gives up on a request after ten responses with 429, which takes about five minutes.
func TestLastingThrottlingIsNotWaitedOutAgain(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		survey    string
		byCluster bool
		waits     int
	}{
		{"List", false, 1}, {"Export", false, 1}, {"Audit", false, 1},
		{"List", true, 4}, {"Export", true, 4}, {"Audit", true, 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, clusters := throttledProjects(t, nil, -1)
			if !test.byCluster {
				clusters = nil
			}
			start := time.Now()
			err, throttled := surveys[test.survey](t, c, clusters), 0
			for _, entry := range c.Simulator.Journal() {
				if entry.Status == http.StatusTooManyRequests {
					throttled++
				}
			}
			if took := time.Since(start); !errors.Is(err, endpoint.ErrRateLimited) || throttled != 10*test.waits || took > time.Duration(test.waits)*6*time.Minute {
				t.Errorf("%+v: got %v after %v and %d throttled requests", test, err, took, throttled)
			}
		})
	}
}

// With custom retries, the first try of a project returns a 429 without waiting for it.
func TestBriefThrottlingIsWaitedOut(t *testing.T) {
	t.Parallel()
	for name, survey := range surveys {
		for _, retry := range []policy.RetryOptions{{}, {MaxRetries: 3}, {MaxRetries: 3, StatusCodes: []int{http.StatusTooManyRequests}}} {
			synctest.Test(t, func(t *testing.T) {
				var options endpointtest.Options
				options.ClientOptions.Retry = retry
				c, _ := throttledProjects(t, &options, 2)
				if err := survey(t, c, nil); err != nil {
					t.Errorf("%s with %+v: %v", name, retry, err)
				}
			})
		}
	}
}
