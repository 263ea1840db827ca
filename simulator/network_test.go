package simulator_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// parrot is a Backend that sends the cluster's ID and then echoes.
func parrot(_ context.Context, to simulator.Destination) (net.Conn, error) {
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		fmt.Fprintln(server, to.ClusterID)
		_, _ = io.Copy(server, server)
	}()
	return client, nil
}

// dataPath is a world with an endpoint and the network that it is in.
type dataPath struct {
	sim      *simulator.Simulator
	cluster  simulator.ClusterIDs
	id, host string
	network  *simulator.Network
}

func newDataPath(t *testing.T) *dataPath { return newDataPathTo(t, parrot) }

func newDataPathTo(t *testing.T, backend simulator.Backend) *dataPath {
	t.Helper()
	sim := simulator.ForTest(t, &simulator.Options{Backend: backend})
	b := &dataPath{sim: sim, cluster: sim.AddCluster(simulator.Cluster{})}
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	b.network = sim.Network(subnet)
	poller, err := endpointsClient(t, sim).BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(subnet, b.cluster.ServiceID), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	b.id = sim.Snapshot().PrivateEndpoints[0].ID
	register(t, sim, b.cluster, b.id, "10.0.0.4")
	return b
}

// activate waits until the endpoint is ACTIVE and stores its host name.
func (b *dataPath) activate() {
	time.Sleep(5 * time.Minute)
	b.host = b.sim.Snapshot().Connections[0].Host
}

func (b *dataPath) dial(t *testing.T, network *simulator.Network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	return network.DialContext(ctx, "tcp", address)
}

func TestDataPath(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newDataPath(t)
		if _, err := b.dial(t, b.network, "10.0.0.4:4000"); !isTimeout(err) {
			t.Errorf("before it is ACTIVE: %v, want a timeout", err)
		}
		b.activate()
		addresses, err := b.network.LookupHost(t.Context(), b.host)
		if err != nil || len(addresses) != 1 || addresses[0] != "10.0.0.4" {
			t.Errorf("%s is %v, %v", b.host, addresses, err)
		}
		conn, err := b.dial(t, b.network, net.JoinHostPort(b.host, "4000"))
		if err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewReader(conn)
		if line, err := lines.ReadString('\n'); err != nil || line != b.cluster.ClusterID+"\n" {
			t.Errorf("greeting %q, %v, want the cluster's ID", line, err)
		}
		fmt.Fprintln(conn, "hello")
		if line, err := lines.ReadString('\n'); err != nil || line != "hello\n" {
			t.Errorf("echo %q, %v", line, err)
		}
		if err := conn.Close(); err != nil {
			t.Error(err)
		}
	})
}

// Where nothing answers, a connection fails as it does in a real network.
func TestDataPathDenied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newDataPath(t)
		b.activate()
		far := b.sim.Network(b.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far"}))
		for name, test := range map[string]struct {
			network *simulator.Network
			address string
			fails   func(error) bool
		}{
			"another network":      {far, net.JoinHostPort(b.host, "4000"), isTimeout},
			"a network that isn't": {b.sim.Network("/subscriptions/x"), "10.0.0.4:4000", isTimeout},
			"another port":         {b.network, "10.0.0.4:3306", isTimeout},
			"another address":      {b.network, "10.0.0.5:4000", isTimeout},
			"unknown name":         {b.network, "db.example.com:4000", isNotFound},
		} {
			if conn, err := b.dial(t, test.network, test.address); !test.fails(err) {
				t.Errorf("%s: %v, %v", name, conn, err)
			}
		}
		start := time.Now()
		_, err := b.network.DialContext(t.Context(), "tcp", "10.0.0.5:4000")
		if took := time.Since(start); !errors.Is(err, syscall.ETIMEDOUT) || took != 127*time.Second {
			t.Errorf("without a deadline: %v after %v", err, took)
		}
	})
}

// An open connection breaks when the endpoint is deleted, even if no request is sent.
func TestDataPathBreaks(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*testing.T, *dataPath){
		"deleted in Azure": func(t *testing.T, b *dataPath) {
			if _, err := endpointsClient(t, b.sim).BeginDelete(t.Context(), "network", "pe", nil); err != nil {
				t.Fatal(err)
			}
		},
		"deleted in TiDB Cloud": func(t *testing.T, b *dataPath) {
			client := tidbClient(t, b.sim)
			connection := b.sim.Snapshot().Connections[0].ID
			if _, err := client.BeginDeletePrivateEndpointConnection(t.Context(), b.cluster.ClusterID, b.cluster.NodeGroupID, connection, nil); err != nil {
				t.Fatal(err)
			}
		},
		"rejected": func(t *testing.T, b *dataPath) {
			if err := b.sim.RejectConnection(b.id, "no more"); err != nil {
				t.Fatal(err)
			}
		},
		"disconnected": func(t *testing.T, b *dataPath) {
			if err := b.sim.DisconnectConnection(b.id); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				b := newDataPath(t)
				b.activate()
				conn, err := b.dial(t, b.network, "10.0.0.4:4000")
				if err != nil {
					t.Fatal(err)
				}
				lines := bufio.NewReader(conn)
				if _, err := lines.ReadString('\n'); err != nil {
					t.Fatal(err)
				}
				start := time.Now()
				end(t, b)
				if _, err := lines.ReadString('\n'); !errors.Is(err, syscall.ECONNRESET) || time.Since(start) > time.Minute {
					t.Errorf("reading: %v after %v, want a reset within a minute", err, time.Since(start))
				}
				if _, err := conn.Write([]byte("x")); !errors.Is(err, syscall.ECONNRESET) {
					t.Errorf("writing: %v", err)
				}
				if _, err := b.dial(t, b.network, "10.0.0.4:4000"); !isTimeout(err) {
					t.Errorf("dialling again: %v", err)
				}
				if err := conn.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// An address that no endpoint could answer, or a missing backend, fails at once with
// the reason.
func TestDataPathRefuses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newDataPathTo(t, nil)
		b.activate()
		for name, test := range map[string]struct{ network, address, want string }{
			"no backend":        {"tcp", "10.0.0.4:4000", "Options.Backend"},
			"udp":               {"udp", "10.0.0.4:4000", "not a TCP address"},
			"no port":           {"tcp", "10.0.0.4", "missing port"},
			"a name for a port": {"tcp", "10.0.0.4:mysql", "not a TCP address"},
		} {
			start := time.Now()
			_, err := b.network.DialContext(t.Context(), test.network, test.address)
			if err == nil || !strings.Contains(err.Error(), test.want) || time.Since(start) > 0 {
				t.Errorf("%s: %v after %v, want %q", name, err, time.Since(start), test.want)
			}
		}
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := b.network.DialContext(cancelled, "tcp", net.JoinHostPort(b.host, "4000")); !errors.Is(err, context.Canceled) {
			t.Errorf("cancelled: %v", err)
		}
	})
}

// On a manual clock an attempt to connect times out when the clock is advanced.
func TestDataPathManual(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Backend: parrot})
		network := sim.Network(sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
		gaveUp := make(chan error, 1)
		go func() {
			_, err := network.DialContext(t.Context(), "tcp", "10.0.0.4:4000")
			gaveUp <- err
		}()
		short, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
		defer cancel()
		if _, err := network.DialContext(short, "tcp", "10.0.0.4:4000"); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("while the clock stands still: %v, want the context's deadline", err)
		}
		select {
		case err := <-gaveUp:
			t.Fatalf("while the clock stands still: %v", err)
		default:
		}
		sim.Advance(3 * time.Minute)
		if err := <-gaveUp; !errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("when the clock has moved: %v, want ETIMEDOUT", err)
		}
	})
}

func TestBackendAt(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := simulator.BackendAt(listener.Addr().String())(t.Context(), simulator.Destination{})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if got := conn.RemoteAddr().String(); got != listener.Addr().String() {
		t.Errorf("connected to %s", got)
	}
}

func isTimeout(err error) bool {
	var network net.Error
	return errors.As(err, &network) && network.Timeout()
}

func isNotFound(err error) bool {
	var dns *net.DNSError
	return errors.As(err, &dns) && dns.IsNotFound
}

// A connection ends when its cluster is paused or gets other TiDB nodes, and nothing answers
// until the cluster is ACTIVE again. A new password or more nodes leave it alone.
func TestDataPathOfAClusterThatChanges(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		method, path, body string
		ends               time.Duration // when the connection does; 0 for never
		answers            bool          // meanwhile, to new connections
	}{
		"paused":         {method: "POST", path: ":pauseCluster", ends: time.Nanosecond},
		"other nodes":    {method: "PATCH", body: `{"tidbNodeSetting":{"nodeSpecKey":"16C32G"}}`, ends: 5 * time.Minute, answers: true},
		"more nodes":     {method: "PATCH", body: `{"tidbNodeSetting":{"tidbNodeGroups":[{"nodeCount":3}]}}`, answers: true},
		"more storage":   {method: "PATCH", body: `{"tikvNodeSetting":{"storageSizeGi":900}}`, answers: true},
		"a new password": {method: "POST", path: ":resetRootPassword", body: `{"rootPassword":"correct-horse"}`, answers: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				b := newDataPath(t)
				b.activate()
				key := b.sim.Account().APIKey
				client := &http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: b.sim}}
				call := func(method, path, body string) {
					t.Helper()
					r, err := http.NewRequestWithContext(t.Context(), method, "https://dedicated.tidbapi.com/v1beta1/clusters/"+b.cluster.ClusterID+path, strings.NewReader(body))
					if err != nil {
						t.Fatal(err)
					}
					resp, err := client.Do(r)
					if err != nil {
						t.Fatal(err)
					}
					defer func() { _ = resp.Body.Close() }()
					if text, err := io.ReadAll(resp.Body); resp.StatusCode != http.StatusOK {
						t.Fatalf("%s %s: %d %s, %v", method, path, resp.StatusCode, text, err)
					}
				}
				conn, start := b.through(t), time.Now()
				ended := make(chan time.Duration, 1)
				go func() {
					if _, err := conn.Read(make([]byte, 1)); errors.Is(err, syscall.ECONNRESET) {
						ended <- max(time.Since(start), time.Nanosecond)
					}
					close(ended)
				}()
				call(test.method, test.path, test.body)
				second, err := b.dial(t, b.network, "10.0.0.4:4000")
				if test.answers != (err == nil) || err != nil && !isTimeout(err) {
					t.Errorf("a new connection meanwhile: %v", err)
				}
				if err == nil {
					defer func() { _ = second.Close() }()
				}
				time.Sleep(10 * time.Minute)
				if test.path == ":pauseCluster" {
					if _, err := b.dial(t, b.network, "10.0.0.4:4000"); !isTimeout(err) {
						t.Errorf("to a PAUSED cluster: %v, want a timeout", err)
					}
					call("POST", ":resumeCluster", "")
					time.Sleep(5 * time.Minute)
				}
				b.through(t)
				_ = conn.Close()
				if got := <-ended; got != test.ends {
					t.Errorf("the open connection was reset after %v, want %v", got, test.ends)
				}
			})
		})
	}
}

// hubAndSpokes is a data path whose endpoint is in the network "vnet", the hub, and
// the networks "spoke" and "beyond".
type hubAndSpokes struct {
	*dataPath
	t     *testing.T
	under string // resource ID of the group, and the provider
	in    map[string]*simulator.Network
}

func newHubAndSpokes(t *testing.T) *hubAndSpokes {
	t.Helper()
	h := &hubAndSpokes{dataPath: newDataPath(t), t: t}
	h.activate()
	h.in = map[string]*simulator.Network{"vnet": h.network}
	for _, name := range []string{"spoke", "beyond"} {
		subnet := h.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: name, AddressPrefix: fmt.Sprintf("10.%d.0.0/16", 8+len(h.in))})
		h.in[name] = h.sim.Network(subnet)
		h.under, _, _ = strings.Cut(subnet, "/virtualNetworks/")
	}
	return h
}

// ask sends a request to ARM and waits until its operation has ended.
func (h *hubAndSpokes) ask(method, path, version, body string) (status int, reply string) {
	h.t.Helper()
	r, err := http.NewRequestWithContext(h.t.Context(), method, "https://management.azure.com"+h.under+"/"+path+"?api-version="+version, strings.NewReader(body))
	if err != nil {
		h.t.Fatal(err)
	}
	token, err := h.sim.Credential().GetToken(h.t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	if err != nil {
		h.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token.Token)
	r.Header.Set("Content-Type", "application/json")
	status, reply = send(h.t, h.sim, r)
	time.Sleep(time.Minute)
	return status, reply
}

// write is ask for a request that has to succeed.
func (h *hubAndSpokes) write(method, path, version, body string) {
	h.t.Helper()
	if status, reply := h.ask(method, path, version, body); status >= 300 {
		h.t.Fatalf("%s %s: %d %s", method, path, status, reply)
	}
}

func peeringOf(from, to string) string {
	return "virtualNetworks/" + from + "/virtualNetworkPeerings/to-" + to
}

const networkVersion = "2025-09-01"

// peer puts the peering of one side.
func (h *hubAndSpokes) peer(from, to string, access bool) {
	h.t.Helper()
	h.write("PUT", peeringOf(from, to), networkVersion, h.peering(to, access))
}

func (h *hubAndSpokes) peering(to string, access bool) string {
	return fmt.Sprintf(`{"properties":{"remoteVirtualNetwork":{"id":"%s/virtualNetworks/%s"},"allowVirtualNetworkAccess":%t}}`, h.under, to, access)
}

func (h *hubAndSpokes) unpeer(from, to string) {
	h.t.Helper()
	h.write("DELETE", peeringOf(from, to), networkVersion, "")
}

func (h *hubAndSpokes) reaches(from, address string) bool {
	h.t.Helper()
	conn, err := h.dial(h.t, h.in[from], address)
	if err != nil && !isTimeout(err) {
		h.t.Errorf("dialling %s from %s: %v, want a connection or a timeout", address, from, err)
	}
	if conn != nil {
		conn.Close()
	}
	return err == nil
}

// An endpoint can be reached from a network that its own is connected with by
// peerings, as long as both sides are there and allow it. Peerings do not add up.
func TestDataPathPeered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newHubAndSpokes(t)
		for _, step := range []struct {
			name    string
			do      func()
			reached bool // from the spoke
		}{
			{"not peered", func() {}, false},
			{"the spoke's side alone is Initiated", func() { h.peer("spoke", "vnet", true) }, false},
			{"the hub's side alone is Initiated", func() { h.unpeer("spoke", "vnet"); h.peer("vnet", "spoke", true) }, false},
			{"both sides are Connected", func() { h.peer("spoke", "vnet", true) }, true},
			{"the hub denies", func() { h.peer("vnet", "spoke", false) }, false},
			{"both deny", func() { h.peer("spoke", "vnet", false) }, false},
			{"the spoke denies", func() { h.peer("vnet", "spoke", true) }, false},
			{"both allow again", func() { h.peer("spoke", "vnet", true) }, true},
			{"a network beyond the spoke", func() { h.peer("spoke", "beyond", true); h.peer("beyond", "spoke", true) }, true},
			{"the hub is Disconnected", func() { h.unpeer("spoke", "vnet") }, false},
			{"one side made again is refused", func() {
				status, reply := h.ask("PUT", peeringOf("spoke", "vnet"), networkVersion, h.peering("vnet", true))
				if status != http.StatusBadRequest || !strings.Contains(reply, "RemotePeeringIsDisconnected") {
					t.Errorf("a peering with a Disconnected one: %d %s", status, reply)
				}
			}, false},
			{"both sides made again", func() { h.unpeer("vnet", "spoke"); h.peer("vnet", "spoke", true); h.peer("spoke", "vnet", true) }, true},
			{"the spoke goes", func() { h.write("DELETE", "virtualNetworks/spoke", networkVersion, "") }, false},
		} {
			step.do()
			if got := h.reaches("spoke", "10.0.0.4:4000"); got != step.reached {
				t.Errorf("%s: reached from the spoke: %t, want %t", step.name, got, step.reached)
			}
			if h.reaches("beyond", "10.0.0.4:4000") {
				t.Errorf("%s: reached through the spoke", step.name)
			}
			if !h.reaches("vnet", "10.0.0.4:4000") {
				t.Errorf("%s: not reached from the endpoint's own network", step.name)
			}
		}
	})
}

// An open connection through peerings breaks with them.
func TestDataPathPeeredBreaks(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(h *hubAndSpokes){
		"the spoke's side goes": func(h *hubAndSpokes) { h.unpeer("spoke", "vnet") },
		"the hub's side goes":   func(h *hubAndSpokes) { h.unpeer("vnet", "spoke") },
		"the spoke denies":      func(h *hubAndSpokes) { h.peer("spoke", "vnet", false) },
		"the hub denies":        func(h *hubAndSpokes) { h.peer("vnet", "spoke", false) },
		"nothing":               nil,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				h := newHubAndSpokes(t)
				h.peer("vnet", "spoke", true)
				h.peer("spoke", "vnet", true)
				conn, err := h.dial(t, h.in["spoke"], h.host+":4000")
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				lines := bufio.NewReader(conn)
				if _, err := lines.ReadString('\n'); err != nil {
					t.Fatal(err)
				}
				if end == nil {
					h.peer("vnet", "spoke", true)
					h.peer("spoke", "beyond", true)
					fmt.Fprintln(conn, "hello")
					if line, err := lines.ReadString('\n'); err != nil || line != "hello\n" {
						t.Errorf("after writes of peerings that change nothing for it: %q, %v", line, err)
					}
					return
				}
				end(h)
				if _, err := lines.ReadString('\n'); !errors.Is(err, syscall.ECONNRESET) {
					t.Errorf("reading: %v, want a reset", err)
				}
			})
		})
	}
}

// The public name of an endpoint resolves in every network. A name of a private zone
// resolves where the zone is linked: a peering does not make it known (documented).
func TestNamesPeered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newHubAndSpokes(t)
		const zone, private = "privateDnsZones/db.example.com", "tidb.db.example.com"
		const version = "2024-06-01"
		link := func(to string) {
			h.t.Helper()
			h.write("PUT", zone+"/virtualNetworkLinks/"+to, version, `{"location":"global","properties":{"registrationEnabled":false,"virtualNetwork":{"id":"`+h.under+"/virtualNetworks/"+to+`"}}}`)
		}
		h.write("PUT", zone, version, `{"location":"global"}`)
		h.write("PUT", zone+"/A/tidb", version, `{"properties":{"ttl":60,"aRecords":[{"ipv4Address":"10.0.0.4"}]}}`)
		link("vnet")
		for _, step := range []struct {
			name  string
			do    func()
			knows map[string]bool // the private name, by network
			dials bool            // from the spoke, by the public name
		}{
			{"linked to the hub", func() {}, map[string]bool{"vnet": true}, false},
			{"Initiated", func() { h.peer("vnet", "spoke", true) }, map[string]bool{"vnet": true}, false},
			{"Connected", func() { h.peer("spoke", "vnet", true) }, map[string]bool{"vnet": true}, true},
			{"linked to the spoke", func() { link("spoke") }, map[string]bool{"vnet": true, "spoke": true}, true},
			{"Disconnected", func() { h.unpeer("vnet", "spoke") }, map[string]bool{"vnet": true, "spoke": true}, false},
			{"no longer linked to the spoke", func() { h.write("DELETE", zone+"/virtualNetworkLinks/spoke", version, "") }, map[string]bool{"vnet": true}, false},
		} {
			step.do()
			for name, network := range h.in {
				addresses, err := network.LookupHost(t.Context(), private)
				if got := err == nil; got != step.knows[name] || err != nil && !isNotFound(err) {
					t.Errorf("%s: %s in %s is %v, %v, want known %t", step.name, private, name, addresses, err, step.knows[name])
				}
				if addresses, err := network.LookupHost(t.Context(), h.host); err != nil || len(addresses) != 1 || addresses[0] != "10.0.0.4" {
					t.Errorf("%s: %s in %s is %v, %v, want 10.0.0.4", step.name, h.host, name, addresses, err)
				}
			}
			if got := h.reaches("spoke", h.host+":4000"); got != step.dials {
				t.Errorf("%s: reached from the spoke by the public name: %t, want %t", step.name, got, step.dials)
			}
		}
	})
}
