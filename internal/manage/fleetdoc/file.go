// Package fleetdoc reads and validates fleet files, and reports problems by entry and line. It sends no requests.
package fleetdoc

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"github.com/tidb-azure/tidbprivatelink/internal/common/yamlfile"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

// Example is a complete fleet file, for help and error messages. Its values are those of the CLI's built-in
// simulator, so that it runs there unchanged.
const Example = `name: shop
updateTags: true
defaults:
  cluster: cluster-1
  subscription: ce878267-642e-47c6-944f-0e6cd467d573
  resourceGroup: network
  tags: {owner: platform}
endpoints:
  - endpoint: orders
    subnet: orders-vnet/default
  - endpoint: billing
    subnet: billing-vnet/default
    tags: {team: billing}
`

// File is a fleet file. Package fleetfile documents its fields.
type File struct {
	Name       string   `json:"name,omitempty"`
	Clusters   []string `json:"clusters,omitempty"`
	UpdateTags *bool    `json:"updateTags,omitempty"` // nil if the file omits it
	Defaults   Entry    `json:"defaults,omitzero"`
	Endpoints  []Entry  `json:"endpoints"`

	// Sources has one element for each entry, or is nil if the file was not parsed.
	Sources                    []Source `json:"-"`
	defaultsLine, clustersLine int
}

// Entry is an entry of a fleet file, or the defaults for all entries.
type Entry struct {
	Endpoint        string            `json:"endpoint,omitempty"`
	Cluster         string            `json:"cluster,omitempty"`
	NodeGroup       string            `json:"nodeGroup,omitempty"`
	Subscription    string            `json:"subscription,omitempty"`
	ResourceGroup   string            `json:"resourceGroup,omitempty"`
	Subnet          string            `json:"subnet,omitempty"`
	IP              string            `json:"ip,omitempty"`
	Message         string            `json:"message,omitempty"`
	NIC             string            `json:"nic,omitempty"`
	Tags            map[string]string `json:"tags,omitempty"`
	MaxReplacements int               `json:"maxReplacements,omitempty"`

	ApplicationSecurityGroups []string `json:"applicationSecurityGroups,omitempty"`
}

// Source is what only the text of an entry shows.
type Source struct {
	Line int
	// EmptyFields reports the fields that locate the endpoint and are present but empty, as an unset
	// template variable leaves them.
	EmptyFields error
}

// Source returns the source of entry i, or the zero value.
func (f *File) Source(i int) Source {
	if f.Sources == nil {
		return Source{}
	}
	return f.Sources[i]
}

// UpdatesTags reports whether the file's tags apply to existing endpoints.
func (f *File) UpdatesTags() bool { return f.UpdateTags != nil && *f.UpdateTags }

// YAML returns the text of the file.
func (f *File) YAML() (string, error) {
	encoded, err := json.Marshal(f)
	if err != nil {
		return "", err
	}
	return yamlfile.FromJSON(encoded)
}

// Normalize applies the rules of [Parse] to a file that a program has built or changed.
func (f *File) Normalize() error {
	var problems Problems
	if f.Name = failure.Pasted(f.Name); f.Name != "" && !ValidName(f.Name) {
		return problem.Usagef("invalid fleet name %q; %s", f.Name, nameRule)
	}
	if d := f.Defaults; cmp.Or(d.Endpoint, d.IP, d.NIC) != "" || d.MaxReplacements != 0 {
		problems.Add(f.WhereDefaults(), errors.New("endpoint, ip, nic and maxReplacements cannot have a default; set them in each entry"))
	}
	problems.Add(f.WhereClusters(), f.normalizeClusters())
	problems.Add(f.WhereDefaults(), f.Defaults.normalize())
	for i := range f.Endpoints {
		problems.Add(f.Where(i), f.Endpoints[i].normalize())
	}
	return problems.Rejection()
}

func (f *File) normalizeClusters() error {
	for i, cluster := range f.Clusters {
		if f.Clusters[i] = failure.Pasted(cluster); f.Clusters[i] == "" {
			return fmt.Errorf("item %d is empty; set a cluster ID or remove the item", i+1)
		}
	}
	return nil
}

const nameRule = "use 1 to 63 letters, digits, '.', '-' or '_', and start with a letter or digit"

var namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// ValidName reports whether a fleet can have the name.
func ValidName(name string) bool { return namePattern.MatchString(name) }

// normalize trims pasted values, and rejects the ownership tags.
func (e *Entry) normalize() (err error) {
	for _, pasted := range []*string{&e.Cluster, &e.NodeGroup, &e.Subscription, &e.ResourceGroup, &e.Subnet, &e.IP, &e.NIC} {
		*pasted = failure.Pasted(*pasted)
	}
	for key := range e.Tags {
		if ownertag.Reserved(key) {
			err = errors.Join(err, fmt.Errorf("the tag %q is reserved for recording which fleet created an endpoint; remove it", key))
		}
	}
	return err
}
