package differential

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// TestCleanup deletes the findings of audits while a few names and IP addresses pass between three clusters,
// another vendor and up to three overlapping networks. Findings are applied late, with faults and interruptions.
// Every host name that reached a cluster from a network before a cleanup must still reach it, and the final
// cleanups must leave nothing that is certainly unused. HostNamesUnused must then delete all other leftovers.
func TestCleanup(t *testing.T) {
	testsize.SkipIfShort(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	deleted, revived := 0, 0
	for seed := *first; seed < *first+*count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCleaning(t, seed)
				for range 2 {
					c.change(6)
					findings := c.audit(c.clusters[:1+c.random.IntN(len(c.clusters))])
					c.change(c.random.IntN(4))
					c.clean(findings, c.disrupt())
				}
				for range 2 { // the first may delete the endpoint that has a leftover's address
					c.clean(c.audit(c.clusters), time.Hour)
				}
				c.wantNothingLeft()
				c.finish()
				deleted, revived = deleted+c.deleted, revived+c.revived
			})
		})
	}
	t.Logf("%d findings were deleted, and %d host names of findings were working", deleted, revived)
	if *count >= 10 && (deleted == 0 || revived == 0) {
		t.Error("the scenarios did not exercise both deletions and reused addresses")
	}
}

// cleaning is one scenario.
type cleaning struct {
	*endpointtest.Clouds
	t                *testing.T
	random           *rand.Rand
	clusters         []string
	subnets          []privatelink.SubnetID // all with the same range
	vendor           privatelink.PrivateLinkServiceID
	deleted, revived int
}

func newCleaning(t *testing.T, seed uint64) *cleaning {
	c := &cleaning{t: t, random: rand.New(rand.NewPCG(seed, 0))}
	c.Clouds = must(endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{
		Seed: seed, JournalLimit: *journal,
		Backend: func(context.Context, simulator.Destination) (net.Conn, error) {
			near, far := net.Pipe()
			return near, far.Close()
		},
	}}))
	sim := c.Simulator
	c.clusters = []string{c.Spec.NodeGroup.Cluster, sim.AddCluster(simulator.Cluster{}).ClusterID, sim.AddCluster(simulator.Cluster{ProjectID: sim.AddProject("other")}).ClusterID}
	c.subnets = []privatelink.SubnetID{c.Spec.SubnetID}
	for i := range seed % 3 {
		network := simulator.VirtualNetwork{Name: fmt.Sprint("overlapping", i)}
		c.subnets = append(c.subnets, must(privatelink.ParseSubnetID(sim.AddVirtualNetwork(network))))
	}
	c.vendor = fixture.AddVendorService(t, sim)
	return c
}

// change makes n random changes. The clouds reject some, for example if the name or the address is taken.
func (c *cleaning) change(n int) {
	ctx, sim := context.Background(), c.Simulator
	for range n {
		id, cluster := c.Spec.EndpointID, pick(c.random, c.clusters...)
		id.Name = fmt.Sprint("pe", c.random.IntN(6))
		p := privatelink.PrivateEndpointParameters{Location: "eastus2", SubnetID: pick(c.random, c.subnets...), PrivateIPAddress: fmt.Sprint("10.0.0.", 10+c.random.IntN(3))}
		add := func(state simulator.EndpointState) {
			_, _ = sim.AddEndpoint(simulator.Endpoint{Name: id.Name, SubnetID: p.SubnetID.String(), ClusterID: cluster, PrivateIPAddress: p.PrivateIPAddress, State: state})
		}
		switch kind := c.random.IntN(12); kind {
		case 0, 1, 2:
			add(simulator.EndpointStateGone)
		case 3, 4:
			add(pick(c.random, simulator.EndpointStateActive, simulator.EndpointStateWrongAddress))
		case 5:
			add(pick(c.random, simulator.EndpointStateFailed, simulator.EndpointStateDisconnected, simulator.EndpointStateDiscovered))
		case 6:
			_, _ = c.Azure.BeginDeletePrivateEndpoint(ctx, id, nil)
		case 7:
			_ = sim.RejectConnection(id.String(), "no")
		case 8:
			p.Service = c.vendor
			c.recreate(id, p)
		default:
			service := must(c.Client.Service(ctx, endpoint.NodeGroupID{Cluster: cluster}, nil)).Snapshot()
			p.Service = c.targetOf(service.ResourceID, c.random.IntN(2) == 0)
			if c.recreate(id, p) && kind > 9 {
				registration := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: id.String(), PrivateIPAddress: p.PrivateIPAddress}
				_, _ = c.TiDB.CreatePrivateEndpointConnection(ctx, cluster, service.NodeGroup.ID, registration, nil)
			}
		}
		time.Sleep(10 * time.Minute)
	}
}

func (c *cleaning) targetOf(serviceID string, byAlias bool) privatelink.Service {
	for _, service := range c.Simulator.Snapshot().PrivateLinkServices {
		if byAlias && strings.EqualFold(service.ID, serviceID) {
			return must(privatelink.ParseAlias(service.Alias))
		}
	}
	return must(privatelink.ParsePrivateLinkServiceID(serviceID))
}

// recreate replaces a private endpoint in Azure alone, and reports whether Azure has created the new one.
func (c *cleaning) recreate(id privatelink.PrivateEndpointID, p privatelink.PrivateEndpointParameters) bool {
	must(c.Azure.BeginDeletePrivateEndpoint(context.Background(), id, nil))
	time.Sleep(time.Minute)
	_, err := c.Azure.BeginCreatePrivateEndpoint(context.Background(), id, p, nil)
	time.Sleep(time.Minute)
	return err == nil
}

// audit returns the findings that the CLI deletes by default.
func (c *cleaning) audit(clusters []string) []endpoint.Finding {
	scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.SubnetID.SubscriptionID}, ClusterIDs: clusters}
	return slices.DeleteFunc(must(c.Client.Audit(context.Background(), scope, nil)).Findings, func(f endpoint.Finding) bool {
		return f.Kind != endpoint.FindingKindNoPrivateEndpoint && f.Kind != endpoint.FindingKindDead
	})
}

// disrupt may inject a fault, and returns the timeout of the next cleanup.
func (c *cleaning) disrupt() time.Duration {
	switch c.random.IntN(4) {
	case 0:
		return time.Duration(115+c.random.IntN(60)) * time.Second
	case 1:
		path := pick(c.random, "privateEndpoints", "privateEndpointConnections", "projects")
		must(0, c.Simulator.InjectFault(simulator.Fault{Path: path, Status: http.StatusServiceUnavailable, For: 3 * time.Minute}))
	}
	return time.Hour
}

// clean deletes findings with a new client, and checks what must survive.
func (c *cleaning) clean(findings []endpoint.Finding, timeout time.Duration) {
	before := c.Simulator.Snapshot()
	working := c.workingRoutes()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for r := range must(c.NewClient()).DeleteFindings(ctx, findings, nil) {
		if r.Deleted != (endpoint.Deleted{}) {
			c.deleted++
		}
		if slices.ContainsFunc(working, func(w route) bool { return w.ID == r.Finding.Connection.ID }) {
			c.revived++
		}
	}
	c.Simulator.ClearFaults()
	time.Sleep(10 * time.Minute)

	c.wantWorking(working)
	after := c.Simulator.Snapshot().PrivateEndpoints
	for _, e := range before.PrivateEndpoints {
		protected := c.ofVendor(e) || e.ConnectionStatus == "Pending"
		if protected && !slices.ContainsFunc(after, func(a simulator.PrivateEndpointSnapshot) bool { return a.ID == e.ID }) {
			c.t.Errorf("%s was deleted, although it was %s at %s", e.ID, e.ConnectionStatus, e.Target)
		}
	}
}

func (c *cleaning) ofVendor(e simulator.PrivateEndpointSnapshot) bool {
	return strings.EqualFold(e.Target, c.vendor.String())
}

// route is a registration's host name, used from a subnet.
type route struct {
	simulator.ConnectionSnapshot
	from string
}

func (c *cleaning) workingRoutes() (working []route) {
	for _, registration := range c.Simulator.Snapshot().Connections {
		for _, subnet := range c.subnets {
			if r := (route{registration, subnet.String()}); c.dials(r) {
				working = append(working, r)
			}
		}
	}
	return working
}

func (c *cleaning) wantWorking(routes []route) {
	for _, r := range routes {
		if !c.dials(r) {
			c.t.Errorf("the host name of %s at %s no longer reaches a cluster from %s", r.EndpointID, r.PrivateIPAddress, r.from)
		}
	}
}

// finish states that the host names of all findings are unused. No registration without a private endpoint may
// remain, and each working endpoint must keep its own host name.
func (c *cleaning) finish() {
	before := c.Simulator.Snapshot()
	own := slices.DeleteFunc(c.workingRoutes(), func(r route) bool {
		return !slices.ContainsFunc(before.PrivateEndpoints, func(e simulator.PrivateEndpointSnapshot) bool { return c.serves(e, r) })
	})
	for r := range c.Client.DeleteFindings(context.Background(), c.audit(c.clusters), &endpoint.DeleteFindingsOptions{HostNamesUnused: true}) {
		fixture.Check(c.t, r.Err)
	}
	c.wantWorking(own)
	for _, f := range c.audit(c.clusters) {
		if f.Kind == endpoint.FindingKindNoPrivateEndpoint || f.HostNameUse != "" {
			c.t.Errorf("%s remains as %s: %s; %s", f.EndpointID, f.Kind, f.Found, f.Remedy)
		}
	}
}

// serves reports whether a route is that of a private endpoint's own registration and subnet.
func (c *cleaning) serves(e simulator.PrivateEndpointSnapshot, r route) bool {
	if e.ID != r.EndpointID || e.SubnetID != r.from || e.PrivateIPAddress != r.PrivateIPAddress {
		return false
	}
	service := must(c.Client.Service(context.Background(), endpoint.NodeGroupID{Cluster: r.ClusterID}, nil)).Snapshot().ResourceID
	return strings.EqualFold(e.Target, service) || strings.EqualFold(e.Target, fmt.Sprint(c.targetOf(service, true)))
}

func (c *cleaning) dials(r route) bool {
	if r.Host == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	conn, err := c.Simulator.Network(r.from).DialContext(ctx, "tcp", net.JoinHostPort(r.Host, "4000"))
	return err == nil && conn.Close() == nil
}

// wantNothingLeft reports dead private endpoints, and the registrations without a private endpoint whose address
// no endpoint of a cluster has.
func (c *cleaning) wantNothingLeft() {
	now := c.Simulator.Snapshot()
	exists, inUse := map[string]bool{}, map[string]bool{}
	for _, e := range now.PrivateEndpoints {
		if c.ofVendor(e) {
			continue
		}
		dead := e.ConnectionStatus == "Disconnected" || e.ConnectionStatus == "Rejected"
		if byID := strings.HasPrefix(e.Target, "/"); dead && byID { // an alias may be another vendor's
			c.t.Errorf("the %s private endpoint %s remains", e.ConnectionStatus, e.ID)
		}
		exists[e.ID] = true
		inUse[e.PrivateIPAddress] = inUse[e.PrivateIPAddress] || e.ConnectionStatus == "Approved" || e.ConnectionStatus == "Pending"
	}
	for _, r := range now.Connections {
		inUse[r.PrivateIPAddress] = inUse[r.PrivateIPAddress] || exists[r.EndpointID]
	}
	for _, r := range now.Connections {
		if !exists[r.EndpointID] && !inUse[r.PrivateIPAddress] {
			c.t.Errorf("the %s registration of %s at %s remains", r.State, r.EndpointID, r.PrivateIPAddress)
		}
	}
}
