package recovery

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const seed = 1

// service is an application with one client and one connected endpoint. It is also that client's transport
// and Azure credential. The clients of Clouds belong to a neighbor with the same credentials.
type service struct {
	*endpointtest.Clouds
	scenario
	t        *testing.T
	client   *endpoint.Client
	endpoint *endpoint.Endpoint
	interval time.Duration // between two calls

	azureRequests, tidbRequests           atomic.Int64
	behindProxy, signInHangs, signInFails atomic.Bool
}

func newService(t *testing.T, scenario scenario) *service {
	// Without latency, a read that is about to time out would still get the response that ends the pacing.
	clouds, err := endpointtest.New(&endpointtest.Options{
		Simulator:     simulator.Options{Seed: seed, ThrottleAzure: true, Latency: 200 * time.Millisecond, JournalLimit: -1},
		EndpointState: simulator.EndpointStateActive,
	})
	fixture.Check(t, err)
	s, options := &service{Clouds: clouds, scenario: scenario, t: t}, clouds.EndpointOptions
	options.Transport = s
	s.client, err = endpoint.NewClientWithCredentials(s, s.TiDBCredential, &options)
	fixture.Check(t, err)
	s.endpoint, err = s.client.Connect(t.Context(), s.Spec, nil)
	fixture.Check(t, err)
	s.azureRequests.Store(0)
	s.tidbRequests.Store(0)
	return s
}

// budgetUsed returns how long the tighter rate limit takes to allow the requests so far.
func (s *service) budgetUsed() time.Duration {
	return max(time.Duration(s.azureRequests.Load())*time.Second/25, time.Duration(s.tidbRequests.Load())*time.Minute/100)
}

func (s *service) Do(req *http.Request) (*http.Response, error) {
	requests := &s.azureRequests
	if strings.HasPrefix(req.URL.Path, "/v1beta1/") {
		requests = &s.tidbRequests
	}
	random := rand.New(rand.NewPCG(seed, uint64(requests.Add(1))))
	if err := pipeline.Sleep(req.Context(), time.Duration(random.Int64N(int64(20*time.Millisecond)))); err != nil {
		return nil, err
	}
	if s.behindProxy.Load() {
		return &http.Response{StatusCode: http.StatusOK, Request: req, Header: http.Header{}, Body: io.NopCloser(strings.NewReader("<html>Sign in</html>"))}, nil
	}
	return s.Simulator.Do(req)
}

// GetToken takes a second, like a credential that runs the Azure CLI.
func (s *service) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	takes := time.Second
	if s.signInHangs.Load() {
		takes = time.Hour
	}
	if err := pipeline.Sleep(ctx, takes); err != nil || s.signInFails.Load() {
		return azcore.AccessToken{}, cmp.Or(err, errors.New("the sign-in failed"))
	}
	return s.AzureCredential.GetToken(ctx, options)
}

// call is what the service does on schedule. An incomplete result counts as an error.
type call func(context.Context, *service) error

func errorOf[T any](_ T, err error) error { return err }

func getSubnet(ctx context.Context, s *service) error {
	return errorOf(s.client.Azure().GetSubnet(ctx, s.Spec.SubnetID, nil))
}

func getCluster(ctx context.Context, s *service) error {
	return errorOf(s.client.TiDB().GetCluster(ctx, s.Spec.NodeGroup.Cluster, nil))
}

func get(ctx context.Context, s *service) error {
	got, err := s.client.Get(ctx, s.Spec, nil)
	return cmp.Or(err, got.Err)
}

func list(ctx context.Context, s *service) error {
	all, err := s.client.List(ctx, nil)
	if err != nil {
		return err
	}
	return all[0].Err
}

func verify(ctx context.Context, s *service) error {
	report, err := s.endpoint.Verify(ctx, nil)
	if err != nil {
		return err
	}
	return report.Err()
}

func refresh(ctx context.Context, s *service) error { return s.endpoint.Refresh(ctx, nil) }
func accept(ctx context.Context, s *service) error  { return s.endpoint.Accept(ctx, nil) }

func connect(ctx context.Context, s *service) error {
	return errorOf(s.client.Connect(ctx, s.Spec, nil))
}

func reconcile(ctx context.Context, s *service) error {
	return errorOf(s.client.Reconcile(ctx, s.Spec, nil))
}
