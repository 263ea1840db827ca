package simulator

import (
	"crypto/tls"
	"slices"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// serverTLS returns the TLS configuration of a cluster's server. It is assumed that the
// certificate covers the private host names of all node groups.
func (s *Simulator) serverTLS(to world.Destination) *tls.Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	server := s.servers[to.ClusterID]
	if server == nil {
		server = &clusterTLS{authority: s.Authority}
		server.config = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: server.getCertificate}
		s.servers[to.ClusterID] = server
	}
	if !server.covers(to.ServiceDNSName) {
		server.add(s.state.ServiceDNSNames(to.ClusterID))
	}
	return server.config
}

// clusterTLS is the TLS state of a cluster. A backend may keep config, so a new node group
// changes only the certificate.
type clusterTLS struct {
	config    *tls.Config
	authority func() *Authority // called at the first handshake, because it may generate a key

	mu sync.Mutex
	// zones has the DNS zone of each node group. Deleted node groups stay, because a backend
	// outlives a reset that restores them.
	zones       []string
	certificate *tls.Certificate // nil if the next handshake must issue it
	issued      time.Time
}

func (c *clusterTLS) covers(zone string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.zones, zone)
}

// add makes the certificate cover more DNS zones.
func (c *clusterTLS) add(zones []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.zones = append(c.zones, zones...)
	slices.Sort(c.zones)
	c.zones = slices.Compact(c.zones)
	c.certificate = nil
}

// getCertificate issues a new certificate once the last one is half expired. In a synctest bubble,
// years can pass during one test.
func (c *clusterTLS) getCertificate(*tls.ClientHelloInfo) (_ *tls.Certificate, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.certificate == nil || time.Since(c.issued) > serverValidity/2 {
		var names []string
		for _, zone := range c.zones {
			names = append(names, "*."+zone)
		}
		c.issued = time.Now()
		c.certificate, err = c.authority().Issue(append(names, "localhost", "127.0.0.1", "::1")...)
	}
	return c.certificate, err
}
