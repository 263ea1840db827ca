package simulator_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// tlsCluster is a cluster whose backend keeps the first TLS configuration of each cluster, as sqlbackend does.
type tlsCluster struct {
	*testing.T
	options simulator.Options
	sim     *simulator.Simulator
	ids     simulator.ClusterIDs
	subnet  string
}

func newTLSCluster(t *testing.T) *tlsCluster {
	var destinations sync.Map
	c := &tlsCluster{T: t, options: simulator.Options{Seed: 1, Authority: simulator.NewAuthority()}}
	c.options.Backend = func(ctx context.Context, to simulator.Destination) (net.Conn, error) {
		first, _ := destinations.LoadOrStore(to.ClusterID, to)
		return sealed(ctx, first.(simulator.Destination))
	}
	c.reset()
	return c
}

// reset replaces the simulator, but keeps the backend and the CA, as privatelinksim does.
func (c *tlsCluster) reset() {
	c.sim = simulator.New(&c.options)
	c.ids, c.subnet = c.sim.AddCluster(simulator.Cluster{}), c.sim.AddVirtualNetwork(simulator.VirtualNetwork{})
}

func (c *tlsCluster) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *tlsCluster) addGroup(name string) (group simulator.ClusterIDs) {
	result, err := c.sim.Apply("AddNodeGroup", fmt.Appendf(nil, `{"clusterId":%q,"name":%q}`, c.ids.ClusterID, name))
	c.check(err)
	c.check(json.Unmarshal(result, &group))
	return group
}

func (c *tlsCluster) deleteGroup(group simulator.ClusterIDs) {
	request, err := http.NewRequest(http.MethodDelete, "https://dedicated.tidbapi.com/v1beta1/clusters/"+group.ClusterID+"/tidbNodeGroups/"+group.NodeGroupID, nil)
	c.check(err)
	key := c.sim.Account().APIKey
	response, err := (&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: c.sim}).RoundTrip(request)
	c.check(err)
	c.check(response.Body.Close())
	if response.StatusCode != http.StatusOK {
		c.Fatalf("delete node group: %s", response.Status)
	}
	c.sim.Advance(time.Hour)
}

// connect adds an Active endpoint to a node group, and returns its host name.
func (c *tlsCluster) connect(group simulator.ClusterIDs) string {
	id, err := c.sim.AddEndpoint(simulator.Endpoint{Name: "pe" + group.NodeGroupID, SubnetID: c.subnet, ClusterID: group.ClusterID, NodeGroupID: group.NodeGroupID})
	c.check(err)
	for _, registration := range c.sim.Snapshot().Connections {
		if strings.EqualFold(registration.EndpointID, id) {
			return registration.Host
		}
	}
	c.Fatalf("%s is not registered", id)
	return ""
}

// handshake dials a host, and verifies that its certificate covers a name.
func (c *tlsCluster) handshake(host, name string) error {
	conn, err := c.sim.Network(c.subnet).DialContext(c.Context(), "tcp", net.JoinHostPort(host, "4000"))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	return tls.Client(conn, &tls.Config{RootCAs: c.sim.Authority().Pool(), ServerName: name}).HandshakeContext(c.Context())
}

func (c *tlsCluster) verify(host string) {
	c.Helper()
	if err := c.handshake(host, host); err != nil {
		c.Error(err)
	}
}

func TestClusterCertificate(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*tlsCluster){
		"covers later node groups": func(c *tlsCluster) {
			first := c.connect(c.ids)
			c.verify(first)
			var dials sync.WaitGroup
			for _, name := range []string{"reports", "search"} {
				later := c.connect(c.addGroup(name))
				dials.Go(func() { c.verify(first) })
				dials.Go(func() { c.verify(later) })
			}
			dials.Wait()
		},
		"covers a node group that is first dialed after a reset": func(c *tlsCluster) {
			c.addGroup("reports")
			c.verify(c.connect(c.ids))
			c.reset()
			c.verify(c.connect(c.addGroup("reports")))
		},
		"covers a deleted node group that a reset restores": func(c *tlsCluster) {
			reports := c.addGroup("reports")
			c.verify(c.connect(reports))
			c.deleteGroup(reports)
			c.verify(c.connect(c.addGroup("search")))
			c.reset()
			c.verify(c.connect(c.addGroup("reports")))
		},
		"does not cover another cluster": func(c *tlsCluster) {
			own, other := c.connect(c.ids), c.connect(c.sim.AddCluster(simulator.Cluster{}))
			c.verify(other)
			if err := c.handshake(own, other); !errors.As(err, new(x509.HostnameError)) {
				c.Errorf("got %v, want a host name error", err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(newTLSCluster(t)) })
		})
	}
}
