package suggest

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/shell"
)

// subnetPlaceholder stands for a subnet that the user must fill in.
const subnetPlaceholder = "SUBNET_ID"

// ConnectArgs returns the arguments of the connect command for a spec. They depend on no default.
func ConnectArgs(spec endpoint.Spec) []string {
	args := []string{"connect", spec.ID().String()}
	add := func(flag, value string) {
		if value != "" {
			args = append(args, flag, value)
		}
	}
	add("--cluster", spec.NodeGroup.Cluster)
	add("--node-group", spec.NodeGroup.ID)
	add("--subnet", cmp.Or(spec.SubnetID.String(), subnetPlaceholder))
	add("--ip", spec.PrivateIPAddress)
	add("--nic", spec.CustomNetworkInterfaceName)
	add("--message", spec.RequestMessage)
	for _, name := range slices.Sorted(maps.Keys(spec.Tags)) {
		add("--tag", name+"="+spec.Tags[name])
	}
	for _, id := range spec.ApplicationSecurityGroupIDs {
		add("--asg", id)
	}
	if spec.UpdateTags {
		args = append(args, "--update-tags")
	}
	if spec.MaxReplacements > 0 {
		add("--max-replacements", strconv.Itoa(spec.MaxReplacements))
	}
	return args
}

// printable returns the spec without the settings that a printed command cannot express, and describes them.
func printable(spec endpoint.Spec) (_ endpoint.Spec, omitted []string) {
	if !shell.Pastable(spec.RequestMessage) {
		spec.RequestMessage = ""
		omitted = append(omitted, "the request message")
	}
	spec.Tags = maps.Clone(spec.Tags)
	for _, name := range slices.Sorted(maps.Keys(spec.Tags)) {
		if strings.Contains(name, "=") || !shell.Pastable(name+"="+spec.Tags[name]) {
			delete(spec.Tags, name)
			omitted = append(omitted, "the tag "+strconv.Quote(name))
		}
	}
	return spec, omitted
}

// ifComplete returns a claim that the command for spec keeps the settings, or "" if the command omits one.
func ifComplete(spec endpoint.Spec, claim string) string {
	if _, omitted := printable(spec); omitted != nil {
		return ""
	}
	return claim
}

// merged returns the spec that the user typed, completed with the settings of the existing endpoint.
func merged(typed, existing endpoint.Spec) endpoint.Spec {
	spec := existing
	spec.SubnetID = cmp.Or(existing.SubnetID, typed.SubnetID)
	spec.PrivateIPAddress = cmp.Or(typed.PrivateIPAddress, existing.PrivateIPAddress)
	spec.CustomNetworkInterfaceName = cmp.Or(typed.CustomNetworkInterfaceName, existing.CustomNetworkInterfaceName)
	spec.RequestMessage = cmp.Or(typed.RequestMessage, existing.RequestMessage)
	spec.UpdateTags = typed.UpdateTags
	spec.Tags = typed.Tags
	if existing.Tags != nil {
		spec.Tags = locate.MergedTags(existing.Tags, typed.Tags)
	}
	groups := slices.Concat(existing.ApplicationSecurityGroupIDs, typed.ApplicationSecurityGroupIDs)
	slices.SortStableFunc(groups, locate.CompareFold)
	spec.ApplicationSecurityGroupIDs = slices.CompactFunc(groups, strings.EqualFold)
	return spec
}
