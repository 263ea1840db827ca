package endpointenv_test

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/fastserver"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// The paths of each cloud contain one of these.
const (
	azurePath  = "/subscriptions/"
	tidbPath   = "/v1beta1/"
	signInPath = "/v2.0/"
)

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) Do(req *http.Request) (*http.Response, error) { return f(req) }

type policyFunc func(*policy.Request) (*http.Response, error)

func (f policyFunc) Do(req *policy.Request) (*http.Response, error) { return f(req) }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fastClouds is a server with -fast-clients, and the settings of its client.
type fastClouds struct {
	*endpointtest.Clouds
	server  *fastserver.Transport
	env     map[string]string
	options azcore.ClientOptions
}

func newFastClouds(t *testing.T, options simulator.Options) *fastClouds {
	t.Helper()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: options})
	server := &fastserver.Transport{Simulator: clouds.Simulator}
	return &fastClouds{clouds, server, server.Environment(), azcore.ClientOptions{Transport: server}}
}

func speed(factor float64) simulator.Options {
	return simulator.Options{Clock: simulator.Speed(factor), Seed: 1}
}

func (c *fastClouds) load(t *testing.T) *endpointenv.Config {
	t.Helper()
	config, err := endpointenv.Load(&endpointenv.LoadOptions{ClientOptions: c.options, Getenv: func(name string) string { return c.env[name] }})
	check(t, err)
	return config
}

func (c *fastClouds) client(t *testing.T) *endpoint.Client {
	t.Helper()
	client, err := c.load(t).NewClient(nil)
	check(t, err)
	return client
}

// route sends the requests whose path contains a text to another transport.
func (c *fastClouds) route(path string, to policy.Transporter) {
	c.options.Transport = transportFunc(func(req *http.Request) (*http.Response, error) {
		if strings.Contains(req.URL.Path, path) {
			return to.Do(req)
		}
		return c.server.Do(req)
	})
}

// wantConfirmation checks how long a client takes to believe that there is nothing to delete.
func (c *fastClouds) wantConfirmation(t *testing.T, client *endpoint.Client, want time.Duration) {
	t.Helper()
	start := time.Now()
	check(t, client.Disconnect(t.Context(), c.Spec, nil))
	if got := time.Since(start); got != want {
		t.Errorf("Disconnect took %v, want %v", got, want)
	}
}

func TestClientFollowsTheServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		c.env["PRIVATELINKSIM_FOLLOW"] = ` "` + strings.ToUpper(fastserver.URL) + "/\"\r\n"
		client := c.client(t)
		c.wantConfirmation(t, client, 2*time.Second)
		for factor, want := range map[float64]time.Duration{1: 2 * time.Minute, 0.5: 4 * time.Minute, 600: 200 * time.Millisecond} {
			next := newFastClouds(t, speed(factor)).Simulator
			next.Adopt(c.server.Simulator)
			c.server.Simulator = next // as a reset does
			c.wantConfirmation(t, client, want)
		}
	})
}

func TestClientWithoutAzureIgnoresAzuresVariablesAndFollowsTheServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		for _, name := range []string{"ARM_ENDPOINT", "AZURE_AUTHORITY_HOST", "AZURE_TENANT_ID", "AZURE_TOKEN_CREDENTIALS"} {
			c.env[name] = "not valid"
		}
		config, err := endpointenv.Load(&endpointenv.LoadOptions{ClientOptions: c.options, Getenv: func(name string) string { return c.env[name] }, WithoutAzure: true})
		check(t, err)
		client, err := config.NewClient(nil)
		check(t, err)
		listed, err := client.Get(t.Context(), c.Spec, nil)
		check(t, err)
		start := time.Now()
		check(t, listed.Endpoint.Reject(t.Context(), nil))
		if got := time.Since(start); got != 2*time.Second || config.AzureCredential != nil {
			t.Errorf("Reject took %v with the credential %T, want 2s and none", got, config.AzureCredential)
		}
	})
}

func TestCallersDurationsStayReal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		client, err := c.load(t).NewClient(&endpoint.ClientOptions{ConfirmAfter: 24 * time.Second})
		check(t, err)
		c.wantConfirmation(t, client, 24*time.Second)

		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := c.client(t).Disconnect(ctx, c.Spec, nil); !errors.Is(err, context.DeadlineExceeded) || time.Since(start) != time.Second {
			t.Errorf("got %v after %v, want a timeout after 1s", err, time.Since(start))
		}
	})
}

// The simulator without the server's header stands for a real cloud.
func TestRealCloudsKeepTheirWaits(t *testing.T) {
	t.Parallel()
	const other = "https://other.invalid"
	set := func(env map[string]string) func(*fastClouds) { return func(c *fastClouds) { maps.Copy(c.env, env) } }
	announcing := func(header string) func(*fastClouds) {
		return func(c *fastClouds) {
			c.options.Transport = transportFunc(func(req *http.Request) (*http.Response, error) {
				resp, err := c.Simulator.Do(req)
				resp.Header.Set("Simulator-Speed", header)
				return resp, err
			})
		}
	}
	for name, change := range map[string]func(*fastClouds){
		"no variable":                set(map[string]string{"PRIVATELINKSIM_FOLLOW": ""}),
		"invalid variable":           set(map[string]string{"PRIVATELINKSIM_FOLLOW": "%60"}),
		"variable of another server": set(map[string]string{"PRIVATELINKSIM_FOLLOW": "https://simulator.invalid:8444"}),
		"public TiDB Cloud":          set(map[string]string{"TIDBCLOUD_DEDICATED_ENDPOINT": ""}),
		"other Resource Manager":     set(map[string]string{"ARM_ENDPOINT": other}),
		"other authority":            set(map[string]string{"AZURE_AUTHORITY_HOST": other}),
		"caller's cloud": func(c *fastClouds) {
			c.options.Cloud.Services = map[cloud.ServiceName]cloud.ServiceConfiguration{cloud.ResourceManager: {Endpoint: other, Audience: other}}
		},
		"proxy on the server's port": func(c *fastClouds) { c.options.Transport = c.Simulator },
		"transport to Azure":         func(c *fastClouds) { c.route(azurePath, c.Simulator) },
		"transport to TiDB Cloud":    func(c *fastClouds) { c.route(tidbPath, c.Simulator) },
		"transport to Entra ID":      func(c *fastClouds) { c.route(signInPath, c.Simulator) },
		"transport for one resource": func(c *fastClouds) { c.route("/privateEndpoints/", c.Simulator) },
		"policy that sends the request": func(c *fastClouds) {
			c.options.PerCallPolicies = []policy.Policy{policyFunc(func(req *policy.Request) (*http.Response, error) {
				if !strings.Contains(req.Raw().URL.Path, azurePath) {
					return req.Next()
				}
				token, err := c.Simulator.Credential().GetToken(req.Raw().Context(), policy.TokenRequestOptions{Scopes: []string{fastserver.URL + "/.default"}})
				if err != nil {
					return nil, err
				}
				req.Raw().Header.Set("Authorization", "Bearer "+token.Token)
				return c.Simulator.Do(req.Raw())
			})}
		},
		"response of another server": announcing(other + " 60"),
		"invalid speed":              announcing(fastserver.URL + " NaN"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newFastClouds(t, speed(60))
				change(c)
				c.wantConfirmation(t, c.client(t), 2*time.Minute)
			})
		})
	}
}

func TestChangedConfigKeepsTheWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		config := c.load(t)
		config.TiDBEndpoint = ""
		client, err := config.NewClient(nil)
		check(t, err)
		c.wantConfirmation(t, client, 2*time.Minute)

		// Only the Azure client has the configuration, so nothing would notice the other cloud.
		azure, err := privatelink.NewClient(config.AzureCredential, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: config.ClientOptions}})
		check(t, err)
		tidb, err := tidbcloud.NewClient(config.TiDBCredential, &tidbcloud.ClientOptions{Transport: c.Simulator})
		check(t, err)
		client, err = endpoint.NewClient(azure, tidb, &endpoint.ClientOptions{ClientOptions: config.ClientOptions})
		check(t, err)
		c.wantConfirmation(t, client, 2*time.Minute)
	})
}

func TestReplacedServerRestoresTheWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		var listening policy.Transporter = c.server
		c.route("/", transportFunc(func(req *http.Request) (*http.Response, error) { return listening.Do(req) }))
		client := c.client(t)
		c.wantConfirmation(t, client, 2*time.Second)
		for _, listening = range []policy.Transporter{c.Simulator, c.server} {
			c.wantConfirmation(t, client, 2*time.Minute)
		}
	})
}

// A cloud that never responds may be real, although the server responds for the others.
func TestUnreachableCloudKeepsItsRetries(t *testing.T) {
	t.Parallel()
	for _, path := range []string{azurePath, tidbPath, signInPath} {
		synctest.Test(t, func(t *testing.T) {
			c := newFastClouds(t, speed(60))
			var tries []time.Time
			c.route(path, transportFunc(func(*http.Request) (*http.Response, error) {
				tries = append(tries, time.Now())
				return nil, simulator.ErrConnectionReset
			}))
			client := c.client(t)
			if _, err := client.Connect(t.Context(), c.Spec, nil); !errors.Is(err, endpoint.ErrTemporary) {
				t.Fatalf("%s: got %v, want ErrTemporary", path, err)
			}
			const shortestBackoff = 640 * time.Millisecond // azcore's, with jitter
			if pause := tries[1].Sub(tries[0]); pause < shortestBackoff || client.ConfirmAfter() != 2*time.Minute {
				t.Errorf("%s: the first retry came after %v, and ConfirmAfter is %v", path, pause, client.ConfirmAfter())
			}
		})
	}
}

type failingCredential struct{}

func (failingCredential) GetToken(context.Context, policy.TokenRequestOptions) (azcore.AccessToken, error) {
	return azcore.AccessToken{}, simulator.ErrConnectionReset
}

func TestCallersCredentialKeepsItsRetries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newFastClouds(t, speed(60))
		config := c.load(t)
		config.AzureCredential = failingCredential{}
		client, err := config.NewClient(nil)
		check(t, err)
		if _, err := client.Connect(t.Context(), c.Spec, nil); !errors.Is(err, simulator.ErrConnectionReset) || client.ConfirmAfter() != 2*time.Minute {
			t.Errorf("got %v, and ConfirmAfter is %v", err, client.ConfirmAfter())
		}
	})
}

// Connect and Disconnect have the outcome that they have in process, in about the same time.
func TestFaultsAreSurvivedAsInProcess(t *testing.T) {
	t.Parallel()
	const lag = 110 * time.Second
	outage := func(cloud string, d time.Duration) simulator.Fault {
		return simulator.Fault{Cloud: cloud, Status: http.StatusServiceUnavailable, For: d}
	}
	for name, test := range map[string]struct {
		options simulator.Options
		fault   simulator.Fault
		want    error
	}{
		"read lag":                       {options: simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, Operations: lag, TiDBCloud: lag}}},
		"instant with read lag":          {options: simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, TiDBCloud: lag, Steady: true}, Durations: simulator.NoDurations()}},
		"rate limit":                     {options: simulator.Options{RateLimit: 2}},
		"Azure outage":                   {fault: outage("azure", lag)},
		"TiDB Cloud outage":              {fault: outage("tidbcloud", lag)},
		"long Azure outage":              {fault: outage("azure", 5*time.Minute), want: endpoint.ErrTemporary},
		"long TiDB Cloud outage":         {fault: outage("tidbcloud", 5*time.Minute), want: endpoint.ErrTemporary},
		"lost responses":                 {fault: simulator.Fault{Method: "GET", Kind: simulator.FaultKindLoseReply, Times: 3}},
		"throttling":                     {fault: simulator.Fault{Cloud: "azure", Status: http.StatusTooManyRequests, RetryAfter: 5 * time.Minute}},
		"throttling without Retry-After": {fault: simulator.Fault{Cloud: "azure", Status: http.StatusTooManyRequests, For: 3 * time.Minute}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			took := func(client func(*testing.T, *fastClouds) *endpoint.Client) (d time.Duration) {
				synctest.Test(t, func(t *testing.T) {
					test.options.Clock, test.options.Seed = simulator.Speed(60), 1
					c := newFastClouds(t, test.options)
					if test.fault != (simulator.Fault{}) {
						time.AfterFunc(c.Simulator.Real(5*time.Second), func() { // while Azure creates the endpoint
							if err := c.Simulator.InjectFault(test.fault); err != nil {
								t.Error(err)
							}
						})
					}
					start, client := time.Now(), client(t, c)
					_, err := client.Connect(t.Context(), c.Spec, nil)
					if err == nil {
						err = client.Disconnect(t.Context(), c.Spec, nil)
					}
					if !errors.Is(err, test.want) {
						t.Errorf("got %v, want %v", err, test.want)
					}
					d = time.Since(start)
				})
				return d
			}
			inProcess := took(func(_ *testing.T, c *fastClouds) *endpoint.Client { return c.Client })
			served := took(func(t *testing.T, c *fastClouds) *endpoint.Client { return c.client(t) })
			if jitter := inProcess / 4; (served - inProcess).Abs() > jitter {
				t.Errorf("it took %v, and %v in process", served, inProcess)
			}
		})
	}
}

// The first response already tells the speed, even if it is an error.
func TestFirstRetriesFollowTheServer(t *testing.T) {
	t.Parallel()
	for _, cloud := range []string{"azure", "entra", "tidbcloud"} {
		synctest.Test(t, func(t *testing.T) {
			c := newFastClouds(t, speed(60))
			check(t, c.Simulator.InjectFault(simulator.Fault{Cloud: cloud, Status: http.StatusServiceUnavailable, Times: -1}))
			start := c.Simulator.Now()
			_, err := c.client(t).Connect(t.Context(), c.Spec, nil)
			// azcore pauses for 0.8, 2.4 and 5.6 seconds, times a jitter of 0.8 to 1.3.
			if took := c.Simulator.Now().Sub(start); !errors.Is(err, endpoint.ErrTemporary) || took < 7*time.Second || took > 12*time.Second {
				t.Errorf("%s: got %v after %v of simulated time, want ErrTemporary after 7s to 12s", cloud, err, took)
			}
		})
	}
}
