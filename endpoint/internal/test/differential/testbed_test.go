package differential

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A testbed is both clouds, and what the test knows of the program that works in them.
type testbed struct {
	*endpointtest.Clouds // its clients are those of the other actors
	script
	driver         string
	failFast       bool
	targets        []target
	subnets        []privatelink.SubnetID
	owner, reader  simulator.APIKey
	slots          []*slot
	reached        string // the cluster that the last dial reached
	round          round
	mu             sync.Mutex
	at             int // the number of the round
	sent, crashIn  int // requests of the program in this round; changes until it crashes
	crash, tooMany context.CancelFunc
	failures       []failure
}

type target struct{ cluster, group, service, alias string }

func newTestbed(s script, driver string) *testbed {
	w := &testbed{script: s, driver: driver}
	w.Clouds = must(endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{
		JournalLimit: *journal, ReadLag: simulator.ReadLag{Azure: s.Lag, Steady: s.MaxDuration == 0},
		Durations: simulator.Durations{Acceptance: 90 * time.Second}, // fewer polls
		Backend: func(_ context.Context, to simulator.Destination) (net.Conn, error) {
			near, far := net.Pipe()
			w.reached = to.ClusterID
			return near, far.Close()
		},
	}}))
	sim, key := w.Simulator, w.Simulator.Account().APIKey
	signed := http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: sim}}
	_ = must(signed.Post("https://dedicated.tidbapi.com/v1beta1/clusters/"+w.Spec.NodeGroup.Cluster+"/tidbNodeGroups",
		"application/json", strings.NewReader(`{"displayName":"second","nodeCount":1}`))).Body.Close()
	sim.AddCluster(simulator.Cluster{})
	sim.AddCluster(simulator.Cluster{ProjectID: sim.AddProject("other")})
	time.Sleep(15 * time.Minute)
	now := sim.Snapshot()
	for _, cluster := range now.Clusters {
		for _, group := range cluster.NodeGroups {
			for _, service := range now.PrivateLinkServices {
				if strings.EqualFold(service.ID, group.ServiceID) {
					w.targets = append(w.targets, target{cluster.ID, group.ID, service.ID, service.Alias})
				}
			}
		}
	}
	second := sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "second", AddressPrefix: fmt.Sprintf("10.%d.0.0/16", s.rangeOf(1))})
	w.subnets = []privatelink.SubnetID{w.Spec.SubnetID, must(privatelink.ParseSubnetID(second))}
	w.owner, w.reader = sim.AddAPIKey(simulator.RoleOrganizationOwner), sim.AddAPIKey(simulator.RoleOrganizationMember)
	for name := range 2 + s.Crowd {
		w.slots = append(w.slots, &slot{name: name})
	}
	return w
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (w *testbed) id(name int) privatelink.PrivateEndpointID {
	id := w.Spec.EndpointID
	id.Name = fmt.Sprint("pe", name)
	return id
}

// slotOf returns the slot of a resource ID or a path.
func (w *testbed) slotOf(id string) *slot {
	var name int
	must(fmt.Sscanf(strings.ToLower(path.Base(id)), "pe%d", &name))
	return w.slots[name]
}

func (w *testbed) spec(name int, wanted want) endpoint.Spec {
	to := w.targets[wanted.Target]
	spec := endpoint.Spec{
		NodeGroup: endpoint.NodeGroupID{Cluster: to.cluster, ID: to.group}, EndpointID: w.id(name), SubnetID: w.subnets[wanted.Subnet], MaxReplacements: wanted.Replace,
	}
	if spec.UpdateTags = wanted.UpdateTags; wanted.Tag > 0 {
		spec.Tags = map[string]string{"team": strconv.Itoa(wanted.Tag)}
	}
	spec.Owner, spec.Adopt, spec.AdoptFrom = owners[wanted.Ownership.Owner], wanted.Ownership.Adopt, owners[wanted.Ownership.From]
	if wanted.Spelling&1 != 0 && wanted.Target != 1 {
		spec.NodeGroup.ID = ""
	}
	if wanted.Spelling&2 != 0 {
		spec.EndpointID.Name, spec.SubnetID.Name = strings.ToUpper(spec.EndpointID.Name), strings.ToUpper(spec.SubnetID.Name)
		spec.Owner = strings.ToUpper(spec.Owner)
	}
	if wanted.Spelling&4 != 0 {
		spec.EndpointID = privatelink.PrivateEndpointID{Name: spec.EndpointID.Name}
	}
	return spec
}

// truth is what the clouds really have under a name.
type truth struct {
	simulator.PrivateEndpointSnapshot // zero if Azure has nothing
	target, subnet, owner             int
	listed                            [4]simulator.ConnectionSnapshot // by target
}

func (w *testbed) truth(name int) truth {
	t, now, id := truth{}, w.Simulator.Snapshot(), w.id(name).String()
	for _, pe := range now.PrivateEndpoints {
		if strings.EqualFold(pe.ID, id) {
			t.owner = int(w.slots[name].owner.Load())
			if t.PrivateEndpointSnapshot = pe; !strings.EqualFold(pe.SubnetID, w.subnets[0].String()) {
				t.subnet = 1
			}
		}
	}
	for i, to := range w.targets {
		if strings.EqualFold(t.Target, to.service) || strings.EqualFold(t.Target, to.alias) {
			t.target = i
		}
		for _, c := range now.Connections {
			if c.NodeGroupID == to.group && strings.EqualFold(c.EndpointID, id) && !t.registered(i) {
				t.listed[i] = c
			}
		}
	}
	return t
}

// tags returns the tags that Azure shows for a name. The crowd has none.
func (w *testbed) tags(name int) map[string]string {
	if name >= 2 {
		return nil
	}
	pe, _ := w.Azure.GetPrivateEndpoint(context.Background(), w.id(name), &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	return pe.Tags
}

func (t truth) exists() bool { return t.ID != "" }

func (t truth) registered(target int) bool {
	return t.listed[target].State != "" && t.listed[target].State != "DISCOVERED"
}

// works reports whether programs get through while the cluster runs. The oracles check that by dialling.
func (t truth) works() bool {
	c := t.listed[t.target]
	return t.ConnectionStatus == "Approved" && t.ProvisioningState != "Deleting" && c.State == "ACTIVE" && c.PrivateIPAddress == t.PrivateIPAddress
}

// madeAgain reports whether the private endpoint is newer than its registration.
func (t truth) madeAgain() bool {
	return t.ConnectionStatus == "Pending" && t.listed[t.target].State == "ACTIVE"
}

// fits reports whether a spec describes the private endpoint.
func (t truth) fits(w *want) bool {
	return w != nil && t.exists() && t.target == w.Target && t.subnet == w.Subnet && t.owner == w.Ownership.Owner
}

func (t truth) String() string {
	text := "no endpoint"
	if t.exists() {
		text = fmt.Sprintf("%s/%s from subnet %d to %d, owner %d", t.ProvisioningState, t.ConnectionStatus, t.subnet, t.target, t.owner)
	}
	for i, c := range t.listed {
		if t.registered(i) {
			text += fmt.Sprintf(", %s at %d", c.State, i)
		}
	}
	return text
}

// interfere does what a second team, Terraform or the cluster's owner does. The clouds may reject any of it.
func (w *testbed) interfere(e event) {
	ctx, sim, id, to, now := context.Background(), w.Simulator, w.id(e.Name), w.targets[e.Want.Target], w.truth(e.Name)
	switch e.Kind {
	case "reject":
		_ = sim.RejectConnection(id.String(), "no")
	case "pause":
		_, _ = w.TiDB.BeginPauseCluster(ctx, to.cluster, nil)
	case "resume":
		_, _ = w.TiDB.BeginResumeCluster(ctx, to.cluster, nil)
	case "delete-cluster":
		_, _ = w.TiDB.BeginDeleteCluster(ctx, to.cluster, nil)
	case "unregister", "purge":
		for i, c := range now.listed {
			if now.registered(i) {
				_, _ = w.TiDB.BeginDeletePrivateEndpointConnection(ctx, c.ClusterID, c.NodeGroupID, c.ID, nil)
			}
		}
	}
	creates := e.Kind == "create" || e.Kind == "connect" || e.Kind == "fail-acceptance"
	if now.exists() && (creates || e.Kind == "purge" || e.Kind == "delete-in-azure") {
		_, _ = w.Azure.BeginDeletePrivateEndpoint(ctx, id, nil)
		time.Sleep(15 * time.Second)
	}
	if !creates {
		return
	}
	// The address is the old one or one that nobody has had, so that it does not depend on the driver.
	p := privatelink.PrivateEndpointParameters{
		Location: "eastus2", SubnetID: w.subnets[e.Want.Subnet], Service: must(privatelink.ParsePrivateLinkServiceID(to.service)),
		PrivateIPAddress: fmt.Sprintf("10.%d.%d.%d", w.rangeOf(e.Want.Subnet), 100+w.at, 10+4*e.Name+e.N), Tags: map[string]string{"creator": "others"},
	}
	p.Tags = ownertag.For(owners[e.Want.Ownership.Owner], to.cluster, to.group).AddTo(p.Tags)
	if e.N == 1 {
		p.Service = must(privatelink.ParseAlias(to.alias))
	}
	if e.N == 2 && now.exists() && w.rangeOf(now.subnet) == w.rangeOf(e.Want.Subnet) {
		p.PrivateIPAddress = now.PrivateIPAddress
	}
	if _, err := w.Azure.BeginCreatePrivateEndpoint(ctx, id, p, nil); err != nil {
		return
	}
	s := w.slots[e.Name]
	s.owner.Store(int32(e.Want.Ownership.Owner))
	w.locked(func() {
		s.maker, s.listed, s.shown = fmt.Sprint("others in round ", w.at), false, time.Now().Add(w.Lag)
	})
	if time.Sleep(time.Minute); e.Kind == "fail-acceptance" && e.At == 0 {
		_ = sim.FailNextAcceptance(to.cluster, "no")
		defer sim.ClearFaults()
	}
	if e.Kind != "create" {
		_, _ = w.TiDB.CreatePrivateEndpointConnection(ctx, to.cluster, to.group, tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: id.String(), PrivateIPAddress: p.PrivateIPAddress}, nil)
		time.Sleep(2 * time.Minute)
	}
}

// trouble begins trouble and returns what ends it.
func (w *testbed) trouble(e event) (end func()) {
	f := simulator.Fault{Kind: simulator.FaultKindRefuse}
	switch e.Kind {
	case "crash":
		w.crashIn = 1 + e.N%3
	case "unavailable":
		f.Cloud, f.Method, f.Status, f.Times = "tidbcloud", []string{"", "POST", "POST", "DELETE"}[e.N%4], 503, 1+e.N/4*3
	case "throttle":
		f.Cloud, f.Method, f.Status, f.RetryAfter = "azure", []string{"", "PUT", "DELETE", "DELETE"}[e.N%4], 429, time.Duration(5+e.N*5)*time.Second
	case "busy":
		f.Path, f.Later, f.Code = w.id(e.Name).String(), true, "RetryableError"
	case "keep-registrations":
		f.Cloud, f.Method, f.Status, f.Times = "tidbcloud", "DELETE", 400, -1
	case "lock":
		lock, _ := w.Simulator.AddLock(w.id(e.Name).String(), "")
		return func() { _ = w.Simulator.RemoveLock(lock) }
	}
	if f.Status != 0 || f.Later {
		must(0, w.Simulator.InjectFault(f))
	}
	return w.Simulator.ClearFaults
}

// process returns the client of a new process of the program.
func (w *testbed) process() *endpoint.Client {
	key := w.owner
	if w.round.has("reader") {
		key = w.reader
	}
	credential := must(tidbcloud.NewCredential(key.Public, string(key.Private)))
	return must(endpoint.NewClientWithCredentials(w.AzureCredential, credential, &endpoint.ClientOptions{Transport: w, FailFast: w.failFast}))
}

// Do carries a request of the program to the clouds. A crash comes after a change is made, before its response.
func (w *testbed) Do(r *http.Request) (*http.Response, error) {
	if time.Sleep(w.Latency / 2); r.Context().Err() != nil {
		return nil, r.Context().Err()
	}
	defer time.Sleep(w.Latency / 2)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sent++; w.sent == w.allowance() {
		w.tooMany()
	}
	if r.Method == http.MethodGet || r.URL.Query().Has("validateOnly") {
		return w.Simulator.Do(r)
	}
	judge := w.guard(r)
	reply, err := w.Simulator.Do(r)
	if err == nil && reply.StatusCode < 300 {
		judge()
		if w.crashIn--; w.crashIn == 0 {
			w.crash()
			return nil, context.Canceled
		}
	}
	return reply, err
}

func (w *testbed) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}
