package downstream

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/jarcoal/httpmock"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// These tests replace http.DefaultTransport, so they cannot run in parallel.

// servedClouds is a simulator on loopback. It stands for the real clouds, which a mock must keep requests from.
type servedClouds struct {
	*endpointtest.Clouds
	url     string
	reached atomic.Int64
}

func serveClouds(t *testing.T) *servedClouds {
	c := &servedClouds{Clouds: endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})}
	handler := c.Simulator.Handler(nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.reached.Add(1)
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	c.url = server.URL
	return c
}

// respond is a responder that uses no socket.
func (c *servedClouds) respond(req *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	received := httptest.NewRequestWithContext(req.Context(), req.Method, req.URL.RequestURI(), req.Body)
	received.Host, received.Header = req.URL.Host, req.Header
	c.Simulator.Handler(nil).ServeHTTP(recorder, received)
	return recorder.Result(), nil
}

// read reads both clouds, and returns how many requests have reached the server.
func (c *servedClouds) read(t *testing.T, client *endpoint.Client) int64 {
	t.Helper()
	before := c.reached.Load()
	if got, err := client.Get(t.Context(), c.Spec, nil); err != nil || got.State != endpoint.StateActive {
		t.Fatalf("got %s and %v, want an Active endpoint", got.State, err)
	}
	return c.reached.Load() - before
}

// constructors return a client of the server. A nil transport selects the default.
var constructors = map[string]func(*servedClouds, policy.Transporter) (*endpoint.Client, error){
	"NewClient": func(c *servedClouds, transport policy.Transporter) (*endpoint.Client, error) {
		options := policy.ClientOptions{Transport: transport, InsecureAllowCredentialWithHTTP: true}
		options.Cloud.Services = map[cloud.ServiceName]cloud.ServiceConfiguration{cloud.ResourceManager: {Endpoint: c.url, Audience: c.url}}
		azure, azureErr := privatelink.NewClient(c.AzureCredential, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: options}})
		tidb, tidbErr := tidbcloud.NewClient(c.TiDBCredential, &tidbcloud.ClientOptions{ClientOptions: options, Endpoint: c.url})
		if err := errors.Join(azureErr, tidbErr); err != nil {
			return nil, err
		}
		return endpoint.NewClient(azure, tidb, nil)
	},
	// This client also signs in through its transport.
	"endpointenv": func(c *servedClouds, transport policy.Transporter) (*endpoint.Client, error) {
		account := c.Simulator.Account()
		env := map[string]string{
			"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
			"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
			"AZURE_AUTHORITY_HOST": c.url, "ARM_ENDPOINT": c.url, "TIDBCLOUD_DEDICATED_ENDPOINT": c.url,
		}
		options := &endpointenv.LoadOptions{Getenv: func(name string) string { return env[name] }}
		options.Transport = transport
		config, err := endpointenv.Load(options)
		if err != nil {
			return nil, err
		}
		return config.NewClient(nil)
	},
}

// wrapper stands for a tracing transport. Values of its type cannot be compared.
type wrapper func(*http.Request) (*http.Response, error)

func (w wrapper) RoundTrip(req *http.Request) (*http.Response, error) { return w(req) }

func setDefaultTransport(t *testing.T, transport http.RoundTripper) {
	original := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = original })
	http.DefaultTransport = transport
}

func TestHTTPMockGetsEveryRequest(t *testing.T) {
	// Each setup returns the client's transport, and the call that activates the mock.
	setups := map[string]func(*testing.T) (policy.Transporter, func()){
		"default transport": func(*testing.T) (policy.Transporter, func()) { return nil, func() { httpmock.Activate() } },
		"wrapped default transport": func(t *testing.T) (policy.Transporter, func()) {
			setDefaultTransport(t, wrapper(http.DefaultTransport.RoundTrip))
			return nil, func() { httpmock.Activate() }
		},
		"custom client": func(*testing.T) (policy.Transporter, func()) {
			client := endpoint.HTTPClient()
			return client, func() { httpmock.ActivateNonDefault(client) }
		},
	}
	for setup, prepare := range setups {
		for name, newClient := range constructors {
			for order, mockFirst := range map[string]bool{"mock first": true, "client first": false} {
				t.Run(setup+"/"+name+"/"+order, func(t *testing.T) {
					c := serveClouds(t)
					setDefaultTransport(t, http.DefaultTransport) // httpmock can restore an earlier test's transport
					transport, activate := prepare(t)
					t.Cleanup(httpmock.DeactivateAndReset)
					httpmock.RegisterNoResponder(c.respond)
					if mockFirst {
						activate()
					}
					client, err := newClient(c, transport)
					if err != nil {
						t.Fatal(err)
					}
					if !mockFirst {
						activate()
					}
					if bypassed := c.read(t, client); bypassed != 0 {
						t.Errorf("%d requests have bypassed the mock", bypassed)
					}
					if httpmock.Deactivate(); !mockFirst && c.read(t, client) == 0 {
						t.Error("the client still uses the mock after Deactivate")
					}
				})
			}
		}
	}
}

// A test can also redirect requests with a plain transport that has another dialer.
func TestClientFollowsAPlainDefaultTransport(t *testing.T) {
	for name, newClient := range constructors {
		t.Run(name, func(t *testing.T) {
			c := serveClouds(t)
			client, err := newClient(c, nil)
			if err != nil {
				t.Fatal(err)
			}
			var dials atomic.Int64
			setDefaultTransport(t, &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
				dials.Add(1)
				return new(net.Dialer).DialContext(ctx, network, address)
			}})
			if requests := c.read(t, client); requests != dials.Load() {
				t.Errorf("%d of %d requests have used the new transport", dials.Load(), requests)
			}
		})
	}
}

func TestSeparateHTTPClientIgnoresALaterMock(t *testing.T) {
	c := serveClouds(t)
	client, err := constructors["NewClient"](c, endpoint.HTTPClient())
	if err != nil {
		t.Fatal(err)
	}
	setDefaultTransport(t, httpmock.NewMockTransport()) // it fails every request
	if c.read(t, client) == 0 {
		t.Error("no request has reached the server")
	}
}
