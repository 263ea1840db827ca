package integration

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func clientWith(t *testing.T, clouds *endpointtest.Clouds, version string, transport fixture.TransportFunc) *endpoint.Client {
	t.Helper()
	options := &endpoint.ClientOptions{ClientOptions: clouds.ClientOptions}
	options.APIVersion, options.Transport = version, transport
	client, err := endpoint.NewClientWithCredentials(clouds.AzureCredential, clouds.TiDBCredential, options)
	check(t, err)
	return client
}

func TestAPIVersionAppliesOnlyToNetwork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const version = "2025-05-01"
		clouds, authorization := cloudsWith(t, simulator.TiDBCloudBehavior{}), 0
		client := clientWith(t, clouds, version, func(req *http.Request) (*http.Response, error) {
			network := strings.Contains(req.URL.Path, "/Microsoft.Network/")
			if strings.Contains(req.URL.Path, "/Microsoft.Authorization/") {
				network = false
				authorization++
			}
			if (req.URL.Query().Get("api-version") == version) != network {
				t.Errorf("wrong version in %s", req.URL)
			}
			return clouds.Simulator.Do(req)
		})
		_, err := client.Plan(t.Context(), clouds.Spec, nil)
		check(t, err)
		_, err = client.Connect(t.Context(), clouds.Spec, nil)
		check(t, err)
		if authorization == 0 {
			t.Error("no request went to Microsoft.Authorization")
		}
	})
}

func TestRegionWithoutTheDefaultAPIVersion(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]endpoint.Code{"": "", "2025-05-01": endpoint.CodeAPIVersionUnsupported} {
		synctest.Test(t, func(t *testing.T) {
			clouds := cloudsWith(t, simulator.TiDBCloudBehavior{})
			_, err := clientWith(t, clouds, version, func(req *http.Request) (*http.Response, error) {
				if req.URL.Query().Get("api-version") <= "2025-01-01" {
					return clouds.Simulator.Do(req)
				}
				body := strings.NewReader(`{"error":{"code":"NoRegisteredProviderFound","message":"m"}}`)
				return &http.Response{StatusCode: http.StatusBadRequest, Request: req, Header: http.Header{}, Body: io.NopCloser(body)}, nil
			}).Connect(t.Context(), clouds.Spec, nil)
			if endpoint.CodeOf(err) != want {
				t.Errorf("APIVersion %q: got %v, want code %q", version, err, want)
			}
		})
	}
}

func TestUpdateTagsChangesNothingElse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, clouds := t.Context(), cloudsWith(t, simulator.TiDBCloudBehavior{})
		id, tags := clouds.Spec.EndpointID, map[string]string{"TEAM": "db", "env": "prod"}
		if _, err := clouds.Azure.BeginUpdatePrivateEndpointTags(ctx, id, tags, nil); !errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("missing endpoint: got %v, want ErrNotFound", err)
		}
		clouds.Spec.Tags = map[string]string{"team": "app", "owner": "finance", "old": "1"}
		connect(t, clouds)
		want, err := clouds.Azure.GetPrivateEndpoint(ctx, id, nil)
		check(t, err)
		poller, err := clouds.Azure.BeginUpdatePrivateEndpointTags(ctx, id, tags, &privatelink.BeginUpdatePrivateEndpointTagsOptions{RemoveTags: []string{"OLD", "absent"}})
		check(t, err)
		got, err := poller.PollUntilDone(ctx, nil)
		check(t, err)
		want.Tags["team"], want.Tags["env"], want.ETag = "db", "prod", got.ETag
		delete(want.Tags, "old")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("endpoint (-want +got):\n%s", diff)
		}
	})
}

func TestUnderscoreInEndpointName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsWith(t, simulator.TiDBCloudBehavior{})
		clouds.Spec.EndpointID.Name = "pe_tidb"
		snapshot := connect(t, clouds).Snapshot()
		dsn, err := snapshot.ConnectionString(endpoint.FormatGoDriver, nil)
		if err != nil || !strings.Contains(dsn, "tcp("+snapshot.Connection.Host+":4000)") {
			t.Errorf("got %q, %v", dsn, err)
		}
		_, err = endpoint.TLSConfig(snapshot.Connection.Host, clouds.Simulator.Authority().PEM())
		check(t, err)
	})
}
