// Package scenario reads scenario files, which describe the initial state of a simulator in YAML
// or JSON. It is separate from package simulator so that the library does not depend on a YAML
// parser. The format is documented in docs/testing/scenarios.md.
package scenario

import (
	"cmp"
	"fmt"
	"io"
	"net/netip"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/regionname"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// maxFileSize limits a scenario file, in bytes.
const maxFileSize = 1 << 20

// Scenario is a parsed scenario file. It is safe for concurrent use.
type Scenario struct {
	name string // of the file, for errors
	file file
}

type file struct {
	position
	SubscriptionID string     `key:"subscriptionId"`
	APIKey         apiKey     `key:"apiKey"`
	TiDBCloud      behavior   `key:"tidbCloud"`
	Clusters       []cluster  `key:"clusters"`
	Networks       []network  `key:"networks"`
	Endpoints      []endpoint `key:"endpoints"`
	Faults         []fault    `key:"faults"`
}

type apiKey struct {
	position
	Public  string           `key:"public"`
	Private simulator.Secret `key:"private"`
}

type behavior struct {
	position
	ErrorFormat        simulator.ErrorFormat `key:"errorFormat"`
	NotFoundStatus     int                   `key:"notFoundStatus"`
	DefaultProjectOnly bool                  `key:"defaultProjectOnly"`
}

type cluster struct {
	position
	Name            string       `key:"name"`
	ID              string       `key:"id"`
	Region          string       `key:"region"`
	Project         string       `key:"project"`
	Service         serviceState `key:"service"`
	FailAcceptances []string     `key:"failAcceptances"`
	State           clusterState `key:"state"`
	NodeGroups      []nodeGroup  `key:"nodeGroups"` // in addition to the default node group
}

type clusterState string

const (
	clusterActive clusterState = "Active"
	clusterPaused clusterState = "Paused"
)

type nodeGroup struct {
	position
	Name string `key:"name"`
}

type serviceState string

const (
	serviceActive   serviceState = "Active"
	serviceCreating serviceState = "Creating"
	serviceFailed   serviceState = "Failed"
)

type network struct {
	position
	Name          string       `key:"name"`
	ResourceGroup string       `key:"resourceGroup"`
	Location      string       `key:"location"`
	AddressPrefix netip.Prefix `key:"addressPrefix"`
	Subnets       []subnet     `key:"subnets"`
}

type subnet struct {
	position
	Name          string       `key:"name"`
	AddressPrefix netip.Prefix `key:"addressPrefix"`
}

type endpoint struct {
	position
	Name             string                  `key:"name"`
	State            simulator.EndpointState `key:"state"`
	Cluster          string                  `key:"cluster"`
	NodeGroup        string                  `key:"nodeGroup"`
	ResourceGroup    string                  `key:"resourceGroup"`
	Network          string                  `key:"network"`
	Subnet           string                  `key:"subnet"`
	PrivateIPAddress netip.Addr              `key:"privateIpAddress"`
	Message          string                  `key:"message"`
	Tags             map[string]string       `key:"tags"`
}

type fault struct {
	position
	Kind       simulator.FaultKind `key:"kind"`
	Cloud      string              `key:"cloud"`
	Method     string              `key:"method"`
	Path       string              `key:"path"`
	Skip       int                 `key:"skip"`
	Times      int                 `key:"times"`
	For        time.Duration       `key:"for"`
	Status     int                 `key:"status"`
	Code       string              `key:"code"`
	Body       string              `key:"body"`
	RetryAfter time.Duration       `key:"retryAfter"`
	Later      bool                `key:"later"`
	Delay      time.Duration       `key:"delay"`
	Operation  simulator.Operation `key:"operation"`
	MayMiss    bool                `key:"mayMiss"`
}

// Read reads and checks a scenario file. It never writes or locks the file. The error names the
// file, and the line if the content is invalid.
func Read(path string) (*Scenario, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return ReadFrom(path, f)
}

// ReadFrom is like [Read] for a file that is already open. Errors about the content begin with name.
func ReadFrom(name string, r io.Reader) (*Scenario, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxFileSize+1))
	if err != nil {
		return nil, err
	}
	return Parse(name, data)
}

// Parse decodes a scenario and fills in the defaults that other entries refer to. Errors begin with name.
func Parse(name string, data []byte) (*Scenario, error) {
	s := &Scenario{name: name}
	if len(data) > maxFileSize {
		return nil, fmt.Errorf("%s: the file is larger than the limit of 1 MiB", name)
	}
	f := &s.file
	if err := decode(data, f); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(f.Clusters) == 0 {
		f.Clusters = []cluster{{position: f.position}}
	}
	for i := range f.Clusters {
		c := &f.Clusters[i]
		c.Name, c.Region = cmp.Or(c.Name, fmt.Sprintf("cluster-%d", i+1)), regionname.ID(cmp.Or(c.Region, "eastus2"))
	}
	if len(f.Networks) == 0 {
		f.Networks = []network{{position: f.position}}
	}
	location := "eastus2"
	if i := slices.IndexFunc(f.Clusters, func(c cluster) bool { return strings.HasPrefix(c.Region, "azure-") }); i >= 0 {
		location = f.Clusters[i].Region
	}
	for i := range f.Networks {
		n := &f.Networks[i]
		n.Name, n.ResourceGroup = cmp.Or(n.Name, "vnet"), cmp.Or(n.ResourceGroup, "network")
		n.Location, _ = regionname.Location(cmp.Or(n.Location, location))
		if len(n.Subnets) == 0 {
			n.Subnets = []subnet{{position: n.position}}
		}
		n.Subnets[0].Name = cmp.Or(n.Subnets[0].Name, "default")
	}
	return s, nil
}

// Fields returns the top-level fields of a scenario.
func Fields() (keys []string) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[file]()) {
		if f.IsExported() {
			keys = append(keys, f.Tag.Get("key"))
		}
	}
	return keys
}

// IsField reports whether a key is one of [Fields], in any spelling that a file may use.
func IsField(key string) bool {
	return slices.ContainsFunc(Fields(), func(field string) bool { return sameWord(field, key) })
}

// CompleteNetwork fills in the empty names of v from the first network of the scenario that matches
// its name and resource group. It returns v unchanged if no network matches.
func (s *Scenario) CompleteNetwork(v simulator.VirtualNetwork) simulator.VirtualNetwork {
	for _, n := range s.file.Networks {
		if strings.EqualFold(cmp.Or(v.Name, n.Name), n.Name) && strings.EqualFold(cmp.Or(v.ResourceGroup, n.ResourceGroup), n.ResourceGroup) {
			v.Name, v.ResourceGroup, v.Subnet = n.Name, n.ResourceGroup, cmp.Or(v.Subnet, n.Subnets[0].Name)
			break
		}
	}
	return v
}

// SubnetID returns the resource ID of the scenario's first subnet in a subscription.
func (s *Scenario) SubnetID(subscriptionID string) string {
	n := s.file.Networks[0]
	return "/subscriptions/" + subscriptionID + "/resourceGroups/" + n.ResourceGroup + "/providers/Microsoft.Network/virtualNetworks/" + n.Name + "/subnets/" + n.Subnets[0].Name
}
