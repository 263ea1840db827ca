package main

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// identify replaces the cluster names in the file with IDs.
func (f *fleetFile) identify(ctx context.Context, s *session) error {
	var problems entryProblems
	resolve := func(m *fleetMember, at location) error {
		id, err := s.clusterID(ctx, m.Cluster)
		var unknown *usageError
		if errors.As(err, &unknown) {
			problems.add(at, err)
			return nil
		}
		if err == nil && strings.EqualFold(m.Cluster, s.defaults.cluster) {
			s.defaults.cluster = id // so that the default node group still applies
		}
		m.Cluster = id
		return err
	}
	err := resolve(&f.Defaults, f.whereDefaults())
	for i := 0; i < len(f.Endpoints) && err == nil; i++ {
		err = resolve(&f.Endpoints[i], f.where(i))
	}
	return cmp.Or(err, problems.usageError())
}

// checkFlags rejects flags that contradict the file's defaults. Letting either one override the other
// could send the whole fleet to a cluster or network that the user did not intend.
func (f *fleetFile) checkFlags(n names, w wish) error {
	var problems entryProblems
	d := f.Defaults
	for _, setting := range []struct{ flag, given, field, stated string }{
		{"cluster", n.cluster, "cluster", d.Cluster},
		{"node-group", n.nodeGroup, "nodeGroup", d.NodeGroup},
		{"subscription", n.subscription, "subscription", d.Subscription},
		{"resource-group", n.resourceGroup, "resourceGroup", d.ResourceGroup},
		{"subnet", w.subnet, "subnet", d.Subnet},
	} {
		if setting.given != "" && setting.stated != "" && !strings.EqualFold(setting.given, setting.stated) {
			problems.add(f.whereDefaults(), misused("%s is %q, but --%s is %q; remove one of them", setting.field, setting.stated, setting.flag, setting.given))
		}
	}
	return problems.usageError()
}

// withDefaults returns the flags, completed by the file's defaults.
func (f *fleetFile) withDefaults(n names, w wish) (names, wish) {
	d := f.Defaults
	d.NodeGroup = cmp.Or(d.NodeGroup, n.nodeGroup)
	return d.over(n, w)
}

// over returns the settings of an entry, with n and w as their defaults.
func (m fleetMember) over(n names, w wish) (names, wish) {
	if m.Cluster != "" {
		n.cluster, n.nodeGroup = m.Cluster, "" // a node group belongs to one cluster
	}
	n.nodeGroup, n.subscription, n.resourceGroup = cmp.Or(m.NodeGroup, n.nodeGroup), cmp.Or(m.Subscription, n.subscription), cmp.Or(m.ResourceGroup, n.resourceGroup)
	w.subnet, w.message, w.maxReplacements = cmp.Or(m.Subnet, w.subnet), cmp.Or(m.Message, w.message), m.MaxReplacements
	if len(w.tags) == 0 {
		w.tags = m.Tags
	} else {
		w.tags = mergedTags(w.tags, m.Tags)
	}
	w.ip, w.nic = m.IP, m.NIC
	return n, w
}

// specs returns the specs of the fleet's members. It reports the mistakes of all entries at once.
func (f *fleetFile) specs(d defaults, n names, w wish) (specs []endpoint.Spec, err error) {
	n, w = f.withDefaults(n, w)
	var problems entryProblems
	first := map[string]int{}
	for i, member := range f.Endpoints {
		spec, wrong := member.spec(d, n, w)
		if id := strings.ToLower(spec.EndpointID.String()); wrong == nil {
			if j, again := first[id]; again {
				wrong = misused("duplicate of entry %d", j+1)
			} else {
				first[id] = i
			}
		}
		problems.add(f.where(i), wrong)
		spec.UpdateTags = f.UpdateTags
		specs = append(specs, spec)
	}
	return specs, problems.usageError()
}

func (m fleetMember) spec(d defaults, n names, w wish) (endpoint.Spec, error) {
	if m.Endpoint == "" {
		return endpoint.Spec{}, misused("the required field \"endpoint\" is missing")
	}
	inFile := m.Subnet != ""
	if n, w = m.over(n, w); inFile {
		if _, err := n.subnetFor(d, w.subnet, m.Endpoint); err != nil {
			return endpoint.Spec{}, usage("subnet", err) // newSpec would blame the flag
		}
	}
	if cmp.Or(w.subnet, d.subnet) == "" {
		_, err := n.spec(d, w, m.Endpoint)
		return endpoint.Spec{}, errors.Join(err, misused(`no subnet specified; set "subnet" in the entry or in "defaults", or pass --subnet`))
	}
	return n.newSpec(d, w, m.Endpoint)
}
