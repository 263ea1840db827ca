package listing_test

import (
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var (
	missingInAzure = simulator.Fault{Cloud: "azure", Path: "privateEndpoints/orders", Status: http.StatusNotFound, Code: "ResourceNotFound"}
	missingCluster = simulator.Fault{Cloud: "tidbcloud", Status: http.StatusNotFound, Code: "49900004"}
)

// site has the owned endpoint orders. It counts requests, and can falsify lists.
type site struct {
	*endpointtest.Clouds
	t             *testing.T
	emptyLists    atomic.Int64        // the number of empty lists of registrations that are still to come
	editAzureList func(string) string // changes the next list of private endpoints
	azure, tidb   atomic.Int64
}

func atSite(t *testing.T, name string, state simulator.EndpointState, test func(*testing.T, *site)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			s, options := &site{t: t}, &endpointtest.Options{}
			options.ClientOptions.PerRetryPolicies = []policy.Policy{s}
			s.Clouds = endpointtest.ForTest(t, options)
			s.Spec.Owner = "terraform/shop"
			var err error
			s.Spec, err = s.AddEndpoint("orders", state)
			fixture.Check(t, err)
			test(t, s)
		})
	})
}

func (s *site) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	if err != nil || resp.StatusCode == http.StatusUnauthorized {
		return resp, err
	}
	target := req.Raw().URL.Path
	if strings.HasPrefix(target, "/subscriptions/") {
		s.azure.Add(1)
	} else {
		s.tidb.Add(1)
	}
	if resp.StatusCode == http.StatusOK && path.Base(target) == "privateEndpointConnections" && s.emptyLists.Add(-1) >= 0 {
		return fixture.EditBody(resp, func(string) string { return "{}" })
	}
	if edit := s.editAzureList; edit != nil && path.Base(target) == "privateEndpoints" {
		s.editAzureList = nil
		return fixture.EditBody(resp, edit)
	}
	return resp, nil
}

func (s *site) inject(fault simulator.Fault, times int) {
	fault.Times = times
	fixture.Check(s.t, s.Simulator.InjectFault(fault))
}

func (s *site) owned() *endpoint.ListOptions {
	return &endpoint.ListOptions{Owner: s.Spec.Owner, SubscriptionID: s.Spec.ID().SubscriptionID}
}

// wantRequests compares the numbers of requests since its last call.
func (s *site) wantRequests(call string, azure, tidb int64) {
	s.t.Helper()
	if a, b := s.azure.Swap(0), s.tidb.Swap(0); a != azure || b != tidb {
		s.t.Errorf("%s sent %d requests to Azure and %d to TiDB Cloud, want %d and %d", call, a, b, azure, tidb)
	}
}

// reads return the endpoint of a site. Each calls disturb just before its requests.
var reads = map[string]func(s *site, disturb func()) (*endpoint.Endpoint, error){
	"Get": func(s *site, disturb func()) (*endpoint.Endpoint, error) {
		disturb()
		found, err := s.Client.Get(s.t.Context(), s.Spec, nil)
		return found.Endpoint, err
	},
	"List": func(s *site, disturb func()) (*endpoint.Endpoint, error) {
		disturb()
		listed, err := s.Client.List(s.t.Context(), s.owned())
		if len(listed) != 1 {
			return nil, err
		}
		return listed[0].Endpoint, err
	},
	"Refresh": func(s *site, disturb func()) (*endpoint.Endpoint, error) {
		s.emptyLists.Store(2) // the handle knows no registration that it could read by its ID
		found, err := s.Client.Get(s.t.Context(), s.Spec, nil)
		fixture.Check(s.t, err)
		disturb()
		return found.Endpoint, found.Endpoint.Refresh(s.t.Context(), nil)
	},
}

func TestOneWrongResponseHidesNoEndpoint(t *testing.T) {
	t.Parallel()
	for call, read := range reads {
		for response, disturb := range map[string]func(*site){
			"404 of Azure": func(s *site) { s.inject(missingInAzure, 1) },
			"empty list":   func(s *site) { s.emptyLists.Store(1) },
		} {
			atSite(t, call+"/"+response, simulator.EndpointStateActive, func(t *testing.T, s *site) {
				start := time.Now()
				e, err := read(s, func() { disturb(s) })
				if err != nil || e.String() != "orders (Active)" || time.Since(start) > 0 {
					t.Fatalf("got %v and %v after %v, want Active without a wait", e, err, time.Since(start))
				}
				_, err = e.ConnectionString(endpoint.FormatGoDriver, nil)
				fixture.Check(t, err)
				fixture.Check(t, e.Delete(t.Context(), nil))
			})
		}
	}
}

func TestRefreshReadsAMissingClusterAgain(t *testing.T) {
	t.Parallel()
	for times, want := range map[int]error{1: nil, 2: endpoint.ErrNotFound} {
		atSite(t, fmt.Sprint(times, " wrong responses"), simulator.EndpointStateActive, func(t *testing.T, s *site) {
			found, err := s.Client.Get(t.Context(), s.Spec, nil)
			fixture.Check(t, err)
			fault := missingCluster
			fault.Path = "clusters/*"
			s.inject(fault, times)
			if err := found.Endpoint.Refresh(t.Context(), nil); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		})
	}
}

func TestFailedSecondReadIsAnError(t *testing.T) {
	t.Parallel()
	for call, read := range reads {
		for cloud, disturb := range map[string]func(*site){
			"Azure": func(s *site) {
				s.inject(missingInAzure, 1)
				s.inject(simulator.Fault{Cloud: "azure", Path: missingInAzure.Path, Status: http.StatusServiceUnavailable}, -1)
			},
			"TiDB Cloud": func(s *site) {
				s.emptyLists.Store(1)
				s.inject(simulator.Fault{Path: "privateEndpointConnections", Skip: 1, Status: http.StatusServiceUnavailable}, -1)
			},
		} {
			atSite(t, call+"/"+cloud, simulator.EndpointStateActive, func(t *testing.T, s *site) {
				_, err := s.Client.Get(t.Context(), s.Spec, nil) // afterwards, no Digest challenge uses up Skip
				fixture.Check(t, err)
				e, err := read(s, func() { disturb(s) })
				want := map[bool]string{true: "<nil>", false: "orders (Unknown)"}[call == "List"] // an owner's list omits it
				if e.String() != want || !errors.Is(err, endpoint.ErrTemporary) {
					t.Errorf("got %v and %v, want %s and ErrTemporary", e, err, want)
				}
			})
		}
	}
}

func TestRequestsOfReads(t *testing.T) {
	t.Parallel()
	for state, want := range map[simulator.EndpointState]struct{ get, refresh [2]int64 }{
		simulator.EndpointStateActive:   {[2]int64{2, 3}, [2]int64{2, 2}},
		simulator.EndpointStateCreating: {[2]int64{2, 3}, [2]int64{2, 1}},
		simulator.EndpointStateGone:     {[2]int64{2, 3}, [2]int64{2, 1}},
	} {
		atSite(t, string(state), state, func(t *testing.T, s *site) {
			found, err := s.Client.Get(t.Context(), s.Spec, nil)
			fixture.Check(t, err)
			s.wantRequests("Get", want.get[0], want.get[1])
			fixture.Check(t, found.Endpoint.Refresh(t.Context(), nil))
			s.wantRequests("Refresh", want.refresh[0], want.refresh[1])
		})
	}
	atSite(t, "Absent", simulator.EndpointStateActive, func(t *testing.T, s *site) {
		s.Spec.EndpointID.Name = "absent"
		if found, _ := s.Client.Get(t.Context(), s.Spec, nil); found.State != endpoint.StateAbsent {
			t.Errorf("got %q, want Absent", found.State)
		}
		s.wantRequests("Get", 1, 3)
	})
	atSite(t, "unlisted endpoints share a list", simulator.EndpointStateActive, func(t *testing.T, s *site) {
		for _, name := range []string{"billing", "reports"} {
			_, err := s.AddEndpoint(name, simulator.EndpointStateActive)
			fixture.Check(t, err)
		}
		s.emptyLists.Store(100)
		listed, err := s.Client.List(t.Context(), s.owned())
		if lists := 100 - s.emptyLists.Load(); err != nil || len(listed) != 3 || listed[0].State != endpoint.StateUnregistered || lists != 2 {
			t.Errorf("got %v and %v after %d lists, want three Unregistered endpoints after 2", listed, err, lists)
		}
	})
}

func TestOwnersListIsReadAgainIfItLacksAnEntry(t *testing.T) {
	t.Parallel()
	const list = "Microsoft.Network/privateEndpoints"
	denial := func(path string) func(*site) {
		return func(s *site) {
			s.inject(simulator.Fault{Path: path, Status: http.StatusForbidden, Code: "AuthorizationFailed"}, -1)
		}
	}
	for name, test := range map[string]struct {
		disturb        func(*site)
		entries, lists int
		err            error
	}{
		"healthy":    {func(*site) {}, 2, 1, nil},
		"empty list": {func(s *site) { s.editAzureList = func(string) string { return `{"value":[]}` } }, 2, 2, nil},
		"stale list": {func(s *site) {
			s.editAzureList = func(body string) string {
				return strings.ReplaceAll(body, "privateEndpoints/orders", "privateEndpoints/other")
			}
		}, 2, 2, nil},
		"denied list":  {denial(list), 1, 1, endpoint.ErrPermission},
		"denied entry": {denial("privateEndpoints/theirs"), 2, 1, endpoint.ErrPermission},
	} {
		atSite(t, name, simulator.EndpointStateActive, func(t *testing.T, s *site) {
			_, err := s.AddEndpoint("new", simulator.EndpointStateCreating)
			fixture.Check(t, err)
			_, err = s.Simulator.AddEndpoint(simulator.Endpoint{Name: "theirs", SubnetID: s.Spec.SubnetID.String()})
			fixture.Check(t, err)
			test.disturb(s)
			listed, err := s.Client.List(t.Context(), s.owned())
			lists := slices.DeleteFunc(s.Simulator.Journal().Requests(), func(r simulator.Entry) bool { return !strings.HasSuffix(r.Path, list) })
			if len(listed) != test.entries || len(lists) != test.lists || !errors.Is(err, test.err) {
				t.Errorf("got %d entries and %v after %d lists, want %d and %v after %d", len(listed), err, len(lists), test.entries, test.err, test.lists)
			}
		})
	}
}

func TestGetWithoutItsCluster(t *testing.T) {
	t.Parallel()
	deleteCluster := func(s *site) {
		_, err := s.TiDB.BeginDeleteCluster(s.t.Context(), s.Spec.NodeGroup.Cluster, nil)
		fixture.Check(s.t, err)
		time.Sleep(time.Hour)
	}
	azureFails := func(status int, code string) func(*site) {
		return func(s *site) {
			deleteCluster(s)
			s.inject(simulator.Fault{Cloud: "azure", Status: status, Code: code}, -1)
		}
	}
	for name, test := range map[string]struct {
		change func(*site)
		state  endpoint.State // "" for no result
		err    error
		origin endpoint.Origin
	}{
		"one wrong 404":                {func(s *site) { s.inject(missingCluster, 1) }, endpoint.StateActive, nil, ""},
		"deleted":                      {deleteCluster, endpoint.StateDisconnected, nil, ""},
		"deleted, other owner":         {func(s *site) { deleteCluster(s); s.Spec.Owner = "terraform/other" }, endpoint.StateDisconnected, endpoint.ErrMismatch, endpoint.OriginAzure},
		"deleted, no endpoint":         {func(s *site) { deleteCluster(s); s.Spec.EndpointID.Name = "absent" }, endpoint.StateAbsent, endpoint.ErrNotFound, endpoint.OriginTiDBCloud},
		"deleted, Azure is down":       {azureFails(http.StatusServiceUnavailable, ""), endpoint.StateUnknown, endpoint.ErrTemporary, endpoint.OriginAzure},
		"deleted, Azure denies":        {azureFails(http.StatusForbidden, "AuthorizationFailed"), "", endpoint.ErrNotFound, endpoint.OriginTiDBCloud},
		"deleted, client has no Azure": {func(s *site) { deleteCluster(s); s.Client = s.ClientWithoutAzure }, "", endpoint.ErrNotFound, endpoint.OriginTiDBCloud},
		"hidden":                       {func(s *site) { s.inject(missingCluster, -1) }, "", endpoint.ErrNotFound, endpoint.OriginTiDBCloud},
		"hidden, one wrong 404":        {func(s *site) { s.inject(missingCluster, -1); s.inject(missingInAzure, 1) }, "", endpoint.ErrNotFound, endpoint.OriginTiDBCloud},
	} {
		atSite(t, name, simulator.EndpointStateActive, func(t *testing.T, s *site) {
			test.change(s)
			found, err := s.Client.Get(t.Context(), s.Spec, nil)
			if found.State != test.state || !errors.Is(err, test.err) {
				t.Fatalf("got %q and %v, want %q and %v", found.State, err, test.state, test.err)
			}
			if failed, ok := errors.AsType[*endpoint.Error](err); ok && failed.Origin != test.origin {
				t.Errorf("got an error of %q, want %q: %v", failed.Origin, test.origin, err)
			}
		})
	}
	atSite(t, "an unread service is not a missing cluster", simulator.EndpointStateActive, func(t *testing.T, s *site) {
		s.inject(simulator.Fault{Path: "privateLinkService", Status: http.StatusServiceUnavailable}, -1)
		listed, _ := s.Client.List(t.Context(), nil)
		if _, err := listed[0].Endpoint.ConnectionString(endpoint.FormatGoDriver, nil); endpoint.CodeOf(err) != endpoint.CodeUnavailable {
			t.Errorf("got %v, want the outage", err)
		}
	})
	atSite(t, "the result can only be deleted", simulator.EndpointStateActive, func(t *testing.T, s *site) {
		deleteCluster(s)
		found, err := s.Client.Get(t.Context(), s.Spec, nil)
		fixture.Check(t, err)
		if _, err := found.Endpoint.ConnectionString(endpoint.FormatGoDriver, nil); !errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("got %v, want ErrNotFound instead of advice to replace the endpoint", err)
		}
		fixture.Check(t, found.Endpoint.Delete(t.Context(), nil))
		if found, _ = s.Client.Get(t.Context(), s.Spec, nil); found.State != endpoint.StateAbsent {
			t.Errorf("got %q after the deletion, want Absent", found.State)
		}
	})
}
