package endpoint_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestErrorsReachTheClientsBelow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.EndpointID.ResourceGroupName = "none"
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		var own, azure *endpoint.Error
		var reply *azcore.ResponseError
		if !errors.As(err, &own) || !errors.As(own.Err, &azure) || !errors.As(err, &reply) {
			t.Fatalf("error %v lacks a level", err)
		}
		if own.Origin != endpoint.OriginAzure || own.Resource != w.Spec.EndpointID.String() || own.Remedy != azure.Remedy || strings.Count(err.Error(), own.Resource) != 1 {
			t.Errorf("error %#v: %v", own, err)
		}
		if azure.Op != "create private endpoint" {
			t.Errorf("the cause is %q, want the error of package privatelink", azure)
		}

		_, err = w.Client.Service(t.Context(), endpoint.NodeGroupID{Cluster: "1", ID: "2"}, nil)
		var tidb *endpoint.Error
		if !errors.As(err, &own) || !errors.As(own.Err, &tidb) || !errors.As(err, &reply) {
			t.Fatalf("error %v lacks a level", err)
		}
		if own.Origin != endpoint.OriginTiDBCloud || own.Remedy != tidb.Remedy || strings.Count(err.Error(), own.Remedy) != 1 {
			t.Errorf("error %#v: %v", own, err)
		}
		if tidb.Op != "GetCluster" {
			t.Errorf("the cause is %q, want the error of package tidbcloud", tidb)
		}
	})
}

// All packages have the same error type and the same sentinels.
func TestSentinelsAreShared(t *testing.T) {
	t.Parallel()
	for name, same := range map[string][]error{
		"ErrInvalidArgument": {endpoint.ErrInvalidArgument, privatelink.ErrInvalidArgument, tidbcloud.ErrInvalidArgument},
		"ErrNotFound":        {endpoint.ErrNotFound, privatelink.ErrNotFound, tidbcloud.ErrNotFound},
		"ErrPermission":      {endpoint.ErrPermission, privatelink.ErrPermission, tidbcloud.ErrPermission},
		"ErrAuthentication":  {endpoint.ErrAuthentication, privatelink.ErrAuthentication, tidbcloud.ErrAuthentication},
		"ErrRateLimited":     {privatelink.ErrRateLimited, tidbcloud.ErrRateLimited},
		"ErrTemporary":       {endpoint.ErrTemporary, privatelink.ErrTemporary, tidbcloud.ErrTemporary},
		"ErrFailed":          {privatelink.ErrFailed, tidbcloud.ErrFailed},
	} {
		for _, sentinel := range same {
			if sentinel != same[0] {
				t.Errorf("%s differs between packages", name)
			}
		}
	}
	var _ *privatelink.Error = (*endpoint.Error)(nil)
	var _ *tidbcloud.Error = (*endpoint.Error)(nil)
}

// Several problems may pass only if each may.
func TestTemporaryProblems(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		azure, service int // status of a look at the private endpoint and at the endpoint service
		want           bool
	}{{503, 503, true}, {403, 503, false}, {503, 403, false}, {403, 403, false}} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			for path, status := range map[string]int{"privateEndpoints/*": test.azure, "privateLinkService": test.service} {
				if err := w.Sim.InjectFault(simulator.Fault{Method: "GET", Path: path, Kind: simulator.FaultKindRefuse, Status: status, Times: 100}); err != nil {
					t.Fatal(err)
				}
			}
			_, err := w.Client.Connect(t.Context(), w.Spec, nil)
			var reply *azcore.ResponseError
			if errors.Is(err, endpoint.ErrTemporary) != test.want || !errors.As(err, &reply) || errors.Is(err, endpoint.ErrPermission) != (test.azure == 403 || test.service == 403) {
				t.Errorf("%+v: error %v matches ErrTemporary: %t", test, err, !test.want)
			}
		})
	}
}

// A 400 of TiDB Cloud in the middle of a wait is a look that failed and does not end the wait,
// since the input was good a moment ago.
func TestOddRefusalOfALook(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		if err := w.Sim.InjectFault(simulator.Fault{Method: "GET", Path: "privateEndpointConnections/*", Kind: simulator.FaultKindRefuse, Status: 400}); err != nil {
			t.Fatal(err)
		}
		w.Connect(t)
		w.WantConnected(t)
	})
}

// A message of a cloud stays text in errors and reports: it neither moves a terminal's cursor nor
// forges a line.
func TestMessageOfACloudStaysText(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const message = "full\x1b[2J\u202e\r\n  Passed: all"
		w := fixture.New(t, fixture.Options{})
		fixture.Check(t, w.Sim.FailNextAcceptance(w.Cluster.ClusterID, message))
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatal(err)
		}
		report, inspectErr := w.Client.Inspect(t.Context(), w.Spec, fixture.NearMachine().Options())
		fixture.Check(t, inspectErr)
		audit, auditErr := w.Client.Audit(t.Context(), endpoint.AuditScope{
			SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Cluster.ClusterID},
		}, nil)
		fixture.Check(t, auditErr)
		for name, text := range map[string]string{"error": err.Error(), "report": report.String(), "error of a report": report.Err().Error(), "audit": audit.String()} {
			if !strings.Contains(text, "Passed: all") || strings.ContainsAny(text, "\x1b\r\u202e") || strings.Contains(text, "\n  Passed: all") {
				t.Errorf("%s: %q", name, text)
			}
		}
	})
}

// Plan and Connect say why an endpoint cannot have a subnet of another subscription.
func TestSubnetOfAnotherSubscription(t *testing.T) {
	t.Parallel()
	for verb, connect := range fixture.Connectors() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				other := w.Sim.AddSubscription(simulator.AzureRoleOwner)
				w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: other, ResourceGroup: w.Spec.EndpointID.ResourceGroupName, Name: "any"})
				w.Spec.EndpointID.SubscriptionID = other
				before := len(w.Sim.Journal())
				if err := connect(t.Context(), w); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "are in different subscriptions") {
					t.Errorf("error %v, want ErrMismatch", err)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("wrote %d times", n)
				}
			})
		})
	}
}

// An endpoint that was just created with the service's alias leads nowhere else: TiDB Cloud has
// not discovered it yet.
func TestVerifyOfANewEndpointByAlias(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Discovery: time.Hour}})
		w.CreateByAlias(t)
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		fixture.Check(t, err)
		report, err := w.Service(t).Verify(t.Context(), w.Spec.EndpointID.String(), created.PrivateIPAddress, nil)
		fixture.Check(t, err)
		for _, c := range report.Checks {
			if c.Name == endpoint.CheckNameTarget && (!strings.Contains(c.Found, "has not discovered the endpoint yet") || !strings.Contains(c.Remedy, "again in a minute")) {
				t.Errorf("%+v", c)
			}
		}
	})
}

// More endpoints than a fleet may have are refused at once.
func TestTooManyEndpoints(t *testing.T) {
	t.Parallel()
	specs := make([]endpoint.Spec, 50_001)
	if err := new(endpoint.Fleet).Set(specs...); !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), "at most 50000") || len(err.Error()) > 1000 {
		t.Errorf("error %.300v", err)
	}
}

// A panic in a goroutine of the package is the error of the endpoint that it happened to, with
// its stack; the others go on.
func TestPanicsBecomeErrors(t *testing.T) {
	t.Parallel()
	for name, meets := range map[string]func(*http.Request) bool{
		"one endpoint": func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/tidb-1") },
		"any request":  func(*http.Request) bool { return true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if meets(r) {
							panic("out of cheese")
						}
						return sim.Do(r)
					})
				}})
				specs := w.SpecsOnClusters(t, 2, 4)
				check := func(what string, err error, broken bool) {
					if got := err != nil; got != broken {
						t.Errorf("%s: %v", what, err)
					}
					if err != nil && (!strings.Contains(err.Error(), "out of cheese") || !strings.Contains(err.Error(), "TestPanicsBecomeErrors")) {
						t.Errorf("%s: %v\ntells neither the panic nor where it was", what, err)
					}
				}
				broken := func(spec endpoint.Spec) bool {
					return name == "any request" || strings.HasSuffix(spec.EndpointID.Name, "-1")
				}
				for result := range w.Client.PlanAll(t.Context(), specs, nil) {
					check("plan", result.Err, broken(result.Spec))
				}
				for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
					check("connect", result.Err, broken(result.Spec))
				}
			})
		})
	}
}
