package runner_test

import (
	"errors"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// One error reports everything that is wrong with a spec, with remedies, and nothing is
// written.
func TestEverythingWrongIsToldAtOnce(t *testing.T) {
	t.Parallel()
	elsewhere := func(w *fixture.Clouds) {
		subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "japaneast", AddressPrefix: "10.9.0.0/24"}))
		if err != nil {
			panic(err)
		}
		w.Spec.SubnetID, w.Spec.PrivateIPAddress = subnet, "10.0.0.9"
	}
	for name, test := range map[string]struct {
		state  string // of the cluster
		change func(*fixture.Clouds)
		is     []error
		tells  []string
	}{
		"paused, another region, outside the subnet": {"PAUSED", elsewhere, []error{endpoint.ErrMismatch, endpoint.ErrInvalidArgument}, []string{
			"3 problems", "the cluster is PAUSED; resume the cluster in the TiDB Cloud console",
			"virtual network is in japaneast, but the cluster is in eastus2; specify a subnet in eastus2. " +
				"An application in another region can reach that subnet through virtual network peering",
			"10.0.0.9: the address is outside the subnet; specify a free IP address in 10.9.0.0/24",
		}},
		"deleted, another region, outside the subnet": {"DELETED", elsewhere, []error{endpoint.ErrNotFound, endpoint.ErrMismatch, endpoint.ErrInvalidArgument}, []string{
			"3 problems", "the cluster is DELETED; use another cluster", "a subnet in eastus2", "outside the subnet",
		}},
		"on another cloud, outside the subnet": {"ACTIVE", func(w *fixture.Clouds) {
			elsewhere(w)
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{RegionID: "aws-us-east-1"}).ClusterID
		}, []error{endpoint.ErrMismatch, endpoint.ErrInvalidArgument}, []string{"2 problems", "use a cluster on Azure", "outside the subnet"}},
		"no such cluster, no such subnet": {"ACTIVE", func(w *fixture.Clouds) { w.Spec.NodeGroup.Cluster, w.Spec.SubnetID.Name = "1", "none" },
			[]error{endpoint.ErrNotFound}, []string{"2 problems", "clusters/1", "/subnets/none"}},
		"the network's address": {"ACTIVE", func(w *fixture.Clouds) { w.Spec.PrivateIPAddress = "10.0.0.0" }, []error{endpoint.ErrInvalidArgument}, []string{"reserves the first four addresses"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				always := true
				w := fixture.New(t, fixture.Options{Transport: fixture.ClusterState(test.state, &always)})
				test.change(w)
				before := len(w.Sim.Journal())
				for verb, try := range map[string]func() error{
					"Connect":   func() error { _, err := w.Client.Connect(t.Context(), w.Spec, nil); return err },
					"Plan":      func() error { _, err := w.Client.Plan(t.Context(), w.Spec, nil); return err },
					"Reconcile": func() error { _, err := w.Reconcile(t.Context()); return err },
				} {
					err := try()
					if err == nil {
						t.Fatalf("%s: no error", verb)
					}
					for _, is := range test.is {
						if !errors.Is(err, is) {
							t.Errorf("%s: error %v does not match %v", verb, err, is)
						}
					}
					for _, text := range test.tells {
						if !strings.Contains(err.Error(), text) {
							t.Errorf("%s: error %v does not tell %q", verb, err, text)
						}
					}
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("%d writes", n)
				}
			})
		})
	}
}

// A credential that may create endpoints but not read networks is enough.
func TestConnectWithoutTheRightToReadTheNetwork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		refused := 0
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err == nil && strings.Contains(r.URL.Path, "/virtualNetworks/") {
					resp.StatusCode = http.StatusForbidden
					refused++
				}
				return resp, err
			})
		}})
		w.Connect(t)
		w.WantConnected(t)
		if refused == 0 {
			t.Error("nobody asked for the network")
		}
	})
}

func TestConnectRefusesWhatDoesNotFit(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*testing.T, *fixture.Clouds)
		is     error
		want   string
	}{
		"endpoint of another cluster": {func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
		}, endpoint.ErrMismatch, "the target of the private endpoint is"},
		"endpoint in another region": {func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{RegionID: "azure-japaneast"}).ClusterID
		}, endpoint.ErrMismatch, "is eastus2, not japaneast"},
		"endpoint of another subnet, address and network interface": {func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			w.Spec.SubnetID.Name, w.Spec.PrivateIPAddress, w.Spec.CustomNetworkInterfaceName = "other", "10.0.0.9", "mine"
		}, endpoint.ErrMismatch, "/subnets/other, the address of the private endpoint is 10.0.0.4, not 10.0.0.9, the network interface of"},
		"network in another region": {func(t *testing.T, w *fixture.Clouds) {
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{RegionID: "azure-japaneast"}).ClusterID
		}, nil, "a subnet in japaneast"},
		"cluster on another cloud": {func(t *testing.T, w *fixture.Clouds) {
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{RegionID: "aws-us-east-1"}).ClusterID
		}, endpoint.ErrMismatch, "use a cluster on Azure"},
		"no such cluster": {func(t *testing.T, w *fixture.Clouds) { w.Spec.NodeGroup.Cluster = "1" }, endpoint.ErrNotFound, "tidbcloud: "},
		"no such group":   {func(t *testing.T, w *fixture.Clouds) { w.Spec.NodeGroup.ID = "1" }, endpoint.ErrNotFound, "tidbcloud: "},
		"no such resource group": {func(t *testing.T, w *fixture.Clouds) { w.Spec.EndpointID.ResourceGroupName = "none" }, endpoint.ErrNotFound,
			"create the resource group"},
		"taken address": {func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			w.Spec.EndpointID.Name, w.Spec.PrivateIPAddress = "second", "10.0.0.4"
		}, nil, "choose a different private IP address"},
		"Azure role": {func(t *testing.T, w *fixture.Clouds) {
			fixture.Check(t, w.Sim.AssignRole(w.Spec.EndpointID.SubscriptionID, simulator.AzureRoleReader))
		},
			endpoint.ErrPermission, "Network Contributor"},
		"no Azure role": {func(t *testing.T, w *fixture.Clouds) { w.Spec.EndpointID.SubscriptionID = w.Sim.AddSubscription("") },
			endpoint.ErrPermission, "Network Contributor"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.change(t, w)
				before := len(w.Sim.Journal())
				_, err := w.Client.Connect(t.Context(), w.Spec, nil)
				var typed *endpoint.Error
				if !errors.As(err, &typed) || test.is != nil && !errors.Is(err, test.is) || !strings.Contains(err.Error(), test.want) {
					t.Errorf("error %v, want %v with %q", err, test.is, test.want)
				}
				if typed != nil && typed.Remedy == "" {
					t.Errorf("no remedy in %v", err)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("%d writes", n)
				}
			})
		})
	}
}

func TestBadInputSendsNothing(t *testing.T) {
	t.Parallel()
	type s = endpoint.Spec
	for name, change := range map[string]func(*s){
		"no cluster":    func(s *s) { s.NodeGroup.Cluster = "" },
		"bad cluster":   func(s *s) { s.NodeGroup.Cluster = "a/b" },
		"any cluster":   func(s *s) { s.NodeGroup = endpoint.NodeGroupID{Cluster: "-", ID: "-"} },
		"no endpoint":   func(s *s) { s.EndpointID.Name = "" },
		"bad endpoint":  func(s *s) { s.EndpointID.Name = "a b" },
		"no subnet":     func(s *s) { s.SubnetID.Name = "" },
		"bad address":   func(s *s) { s.PrivateIPAddress = "10.0.0" },
		"long message":  func(s *s) { s.RequestMessage = strings.Repeat("x", 141) },
		"bad interface": func(s *s) { s.CustomNetworkInterfaceName = "/" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fixture.New(t, fixture.Options{})
			change(&w.Spec)
			before := len(w.Sim.Journal())
			_, err := w.Client.Connect(t.Context(), w.Spec, nil)
			var typed *endpoint.Error
			if !errors.Is(err, endpoint.ErrInvalidArgument) || !errors.As(err, &typed) || typed.Remedy == "" || typed.Origin != "" {
				t.Errorf("error %#v, want ErrInvalidArgument with a remedy and no origin", err)
			}
			if sent := len(w.Sim.Journal()) - before; sent != 0 {
				t.Errorf("%d requests or changes", sent)
			}
		})
	}
}

// TestDocumentedPermissions connects and disconnects with the actions that docs/guides/permissions.md
// lists and no others, and checks that none of them is too many.
func TestDocumentedPermissions(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../docs/guides/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n### Required actions\n")
	section, _, _ = strings.Cut(section, "\n##")
	var actions []string
	for _, m := range regexp.MustCompile("(?m)^\\| `(Microsoft[^`]+)` \\|").FindAllStringSubmatch(section, -1) {
		actions = append(actions, m[1])
	}
	if len(actions) == 0 {
		t.Fatal("docs/guides/permissions.md lists no actions")
	}
	if err := connectAndDisconnect(t, actions); err != nil {
		t.Error(err)
	}
	for i, action := range actions {
		if err := connectAndDisconnect(t, slices.Delete(slices.Clone(actions), i, i+1)); !errors.Is(err, endpoint.ErrPermission) {
			t.Errorf("without %s: %v, want ErrPermission", action, err)
		}
	}
}

// connectAndDisconnect does so as an application that may do nothing but these actions.
func connectAndDisconnect(t *testing.T, actions []string) (err error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, nil)
		sim := clouds.Simulator
		if err := errors.Join(sim.DefineAzureRole("connector", actions, nil), sim.AssignRole(sim.Account().SubscriptionID, "connector")); err != nil {
			t.Fatal(err)
		}
		if _, err = clouds.Client.Connect(t.Context(), clouds.Spec, nil); err == nil {
			err = clouds.Client.Disconnect(t.Context(), clouds.Spec, nil)
		}
	})
	return err
}

// Nothing is deleted for a replacement that could not be registered.
func TestReplacementIsCheckedFirst(t *testing.T) {
	t.Parallel()
	for name, hinder := range map[string]func(*testing.T, *fixture.Clouds){
		"the key may not register": func(t *testing.T, w *fixture.Clouds) {
			fixture.Damages()["disconnected"].Apply(t, w)
			w.UseTransport(t, w.Sim, w.Sim.AddAPIKey(simulator.RoleProjectViewer, w.Sim.Account().ProjectID), policy.RetryOptions{})
		},
		"the role may not read the new address": func(t *testing.T, w *fixture.Clouds) {
			w.Connect(t)
			if err := errors.Join(
				w.Sim.DisconnectConnection(w.Spec.EndpointID.String()),
				w.Sim.DefineAzureRole("narrow", []string{"*"}, []string{"Microsoft.Network/networkInterfaces/read"}),
				w.Sim.AssignRole(w.Sim.Account().SubscriptionID, "narrow"),
			); err != nil {
				t.Fatal(err)
			}
		},
	} {
		for verb, connect := range fixture.Connectors() {
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					hinder(t, w)
					w.Spec.MaxReplacements = 1
					before := len(w.Sim.Journal())
					if err := connect(t.Context(), w); !errors.Is(err, endpoint.ErrPermission) || w.Writes(before) != 0 {
						t.Errorf("%v after %v, want ErrPermission and no change", err, w.ChangesSince(before))
					}
				})
			})
		}
	}
}
