package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// names are the flags that say which endpoint of which cluster is meant.
type names struct {
	cluster, nodeGroup          string
	subscription, resourceGroup string
}

// pastedValue is the value of a flag that people paste, without what comes along.
type pastedValue string

func (v *pastedValue) String() string         { return string(*v) }
func (v *pastedValue) Type() string           { return "string" }
func (v *pastedValue) Set(value string) error { *v = pastedValue(failure.Pasted(value)); return nil }

func pastedVar(flags *pflag.FlagSet, p *string, name, usage string) {
	flags.Var((*pastedValue)(p), name, usage)
}

// groupFlags registers the flags that name a node group.
func (n *names) groupFlags(flags *pflag.FlagSet) {
	pastedVar(flags, &n.cluster, "cluster", "ID or name of the TiDB Cloud `cluster` (default $"+envCluster+")")
	pastedVar(flags, &n.nodeGroup, "node-group", "`ID` of the cluster's node group (default $"+envNodeGroup+", or the default node group)")
}

// flags registers the flags that name an endpoint.
func (n *names) flags(flags *pflag.FlagSet) {
	n.groupFlags(flags)
	pastedVar(flags, &n.subscription, "subscription", "`ID` of the endpoint's Azure subscription (default $"+envSubscription+")")
	pastedVar(flags, &n.resourceGroup, "resource-group", "`Name` of the endpoint's resource group (default: from the profile or the subnet)")
}

// group returns the node group. The default group is the default cluster's: with
// another cluster it does not count.
func (n names) group(d defaults) (endpoint.NodeGroupID, error) {
	id := endpoint.NodeGroupID{Cluster: cmp.Or(n.cluster, d.cluster), ID: n.nodeGroup}
	if id.Cluster == "" {
		return id, misused("no cluster specified; use --cluster, set %s, or run '%s config set cluster CLUSTER'", envCluster, name)
	}
	if id.ID == "" && id.Cluster == d.cluster {
		id.ID = d.nodeGroup
	}
	return id, nil
}

// endpointID returns the ID of the endpoint that text names.
func (n names) endpointID(d defaults, subnet privatelink.SubnetID, text string) (privatelink.PrivateEndpointID, error) {
	if strings.Contains(text, "/") {
		id, err := privatelink.ParsePrivateEndpointID(typedID(text))
		return id, usage("ENDPOINT", err)
	}
	id := privatelink.PrivateEndpointID{Name: failure.Pasted(text)}
	id.SubscriptionID, id.ResourceGroupName = n.placement(d, subnet)
	if missing := missingFlags(id.SubscriptionID, id.ResourceGroupName); missing != "" {
		return id, &unnamedError{misused("cannot locate endpoint %q by name alone; pass its full resource ID, or add %s", text, missing), missing}
	}
	return id, usage("ENDPOINT", id.Validate())
}

// placement returns the subscription and resource group of an endpoint that is specified by name.
// Either is "" if nothing sets it.
func (n names) placement(d defaults, subnet privatelink.SubnetID) (subscription, resourceGroup string) {
	// Azure requires an endpoint to be in the subscription of its subnet.
	subscription = cmp.Or(n.subscription, subnet.SubscriptionID, d.subscription)
	if n.subscription == "" && !strings.EqualFold(subscription, d.subscription) {
		// The default resource group belongs to the default subscription.
		return subscription, cmp.Or(n.resourceGroup, subnet.ResourceGroupName)
	}
	return subscription, cmp.Or(n.resourceGroup, d.resourceGroup, subnet.ResourceGroupName)
}

// ignoresProfileGroup reports whether placement has put id, which text refers to, in the subnet's
// resource group although the profile sets another.
func (n names) ignoresProfileGroup(d defaults, text string, id privatelink.PrivateEndpointID) bool {
	return nameAlone(text) && n.resourceGroup == "" && d.resourceGroup != "" && !strings.EqualFold(id.ResourceGroupName, d.resourceGroup)
}

// missingFlags lists the flags that must be added to identify a resource group, or returns "".
func missingFlags(subscription, resourceGroup string) string {
	var missing []string
	if subscription == "" {
		missing = append(missing, "--subscription (or "+envSubscription+")")
	}
	if resourceGroup == "" {
		missing = append(missing, "--resource-group")
	}
	return strings.Join(missing, " and ")
}

// newSpec returns the spec of an endpoint that may have to be created, in a subnet.
func (n names) newSpec(d defaults, w wish, text string) (endpoint.Spec, error) {
	w.subnet = cmp.Or(w.subnet, d.subnet)
	spec, err := n.spec(d, w, text)
	if w.subnet == "" {
		err = errors.Join(err, noSubnet())
	}
	return spec, err
}

func noSubnet() error {
	return misused("no subnet specified; use --subnet with the subnet's resource ID")
}

// newNamed is [verb.named] of a verb about an endpoint that may have to be created. What the
// clouds know of one that exists may be left out.
func (n *names) newNamed(w *wish) func(defaults, []string) error {
	return func(d defaults, args []string) error {
		_, err := n.newSpec(d, *w, args[0])
		if _, bad := n.group(d); bad != nil {
			return err
		}
		if subnet := cmp.Or(w.subnet, d.subnet); subnet != "" {
			if _, bad := n.subnetFor(d, subnet, args[0]); bad != nil {
				return err
			}
		}
		if !nameAlone(args[0]) {
			_, err := n.endpointID(d, privatelink.SubnetID{}, args[0])
			return err
		}
		return nil
	}
}

// existingNamed is [verb.named] of a verb about an endpoint that exists: its name is enough.
func (n *names) existingNamed(d defaults, args []string) error {
	if nameAlone(args[0]) {
		return n.groupNamed(d, args)
	}
	_, err := n.spec(d, wish{}, args[0])
	return err
}

// groupNamed is [verb.named] of a verb about a node group.
func (n *names) groupNamed(d defaults, _ []string) error {
	_, err := n.group(d)
	return err
}

// spec returns the spec of the endpoint that text names. All that is missing or wrong
// is told at once.
func (n names) spec(d defaults, w wish, text string) (spec endpoint.Spec, err error) {
	var badGroup, badSubnet, badID error
	spec.NodeGroup, badGroup = n.group(d)
	if w.subnet != "" {
		spec.SubnetID, badSubnet = n.subnetFor(d, w.subnet, text)
	}
	if badSubnet == nil || !nameAlone(text) { // a name may need the subnet's subscription and group
		spec.EndpointID, badID = n.endpointID(d, spec.SubnetID, text)
	}
	if err := errors.Join(badGroup, usage("--subnet", badSubnet), badID); err != nil {
		return spec, err
	}
	spec.PrivateIPAddress, spec.RequestMessage, spec.CustomNetworkInterfaceName = w.ip, w.message, w.nic
	spec.MaxReplacements, spec.Tags = w.maxReplacements, maps.Clone(w.tags)
	spec.UpdateTags = w.updateTags
	return spec, nil
}

// wish are the flags that say how an endpoint is to be.
type wish struct {
	subnet, ip, message, nic string
	tags                     map[string]string
	maxReplacements          int
	updateTags               bool
}

// subnetFlag registers the flag that endpoints are created in.
func (w *wish) subnetFlag(flags *pflag.FlagSet) {
	pastedVar(flags, &w.subnet, "subnet", "Resource ID of the `subnet`, or "+shortSubnetHelp)
}

// flags registers the flags that an existing endpoint can be compared with.
func (w *wish) flags(flags *pflag.FlagSet) {
	w.subnetFlag(flags)
	flags.StringVar(&w.ip, "ip", "", "Private IPv4 `address` that the endpoint must have (default: any address)")
	flags.StringVar(&w.nic, "nic", "", "`Name` that the endpoint's network interface must have (default: any name)")
}

// allFlags registers the flags that an endpoint is created from.
func (w *wish) allFlags(flags *pflag.FlagSet) {
	w.flags(flags)
	flags.StringVar(&w.message, "message", "", "Connection request `message` for TiDB Cloud, up to 140 characters")
	flags.Var((*tagsValue)(&w.tags), "tag", "Azure tag to set on a new endpoint, as `key=value` (repeatable)")
	flags.BoolVar(&w.updateTags, "update-tags", false, "Also apply --tag to an existing endpoint, without interrupting its traffic or removing its other tags")
	flags.IntVar(&w.maxReplacements, "max-replacements", 0, "Maximum `number` of times to delete and re-create an unrecoverable endpoint (default 0)")
}

// tagsValue is the value of a flag that adds a tag each time. Whatever follows the first equals sign
// is the tag's value.
type tagsValue map[string]string

func (v *tagsValue) String() string { return "" }
func (v *tagsValue) Type() string   { return "string" }
func (v *tagsValue) Set(text string) error {
	key, value, ok := strings.Cut(text, "=")
	if !ok || key == "" {
		return errors.New("expected KEY=VALUE")
	}
	if *v == nil {
		*v = tagsValue{}
	}
	(*v)[key] = value
	return nil
}

// usage says which argument an error is about; nil stays nil.
func usage(argument string, err error) error {
	if err == nil {
		return nil
	}
	return &usageError{fmt.Errorf("%s: %w", argument, err)}
}
