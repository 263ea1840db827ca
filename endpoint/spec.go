package endpoint

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Spec describes a private endpoint and the node group that it is to be connected to.
type Spec struct {
	// NodeGroup is the node group to connect to. Required by the methods of [Client];
	// [EndpointService.CreateEndpoint] uses the service's if it is zero and refuses any
	// other. It also accepts the service's cluster without a node group ID. Other methods take that for
	// the default node group, so add the ID before you pass such a spec to them.
	NodeGroup NodeGroupID
	// EndpointID is the private endpoint's resource ID. Its Name is required; a subscription
	// or resource group that is "" is the subnet's, see [Spec.ID].
	EndpointID privatelink.PrivateEndpointID
	// SubnetID is the subnet of the endpoint's address. Its network must be in the
	// cluster's region and in the endpoint's subscription (documented). Required, except by methods that create nothing.
	SubnetID privatelink.SubnetID
	// PrivateIPAddress is a free IPv4 address of the subnet; "" lets Azure choose.
	PrivateIPAddress string
	// RequestMessage is shown to TiDB Cloud with the connection; at most 140
	// characters, "" for none.
	RequestMessage string
	// CustomNetworkInterfaceName names the endpoint's network interface; "" lets
	// Azure choose.
	CustomNetworkInterfaceName string
	// Tags are set on a new private endpoint; nil means none. If an existing endpoint lacks one of
	// them or has another value, the difference is reported in [Plan].Warnings, in
	// [Reconciliation].Message and in an event with [StepTags]. Tags that are not listed here are
	// ignored and never removed.
	Tags map[string]string
	// UpdateTags applies Tags to an existing endpoint, instead of only reporting a difference. The
	// endpoint is updated in place after it is connected, and keeps its other tags.
	UpdateTags bool `json:",omitempty"`
	// MaxReplacements is how often one call of [Client.Connect] may delete, in both
	// clouds, an endpoint that cannot be repaired and create it again: one whose
	// acceptance FAILED, whose connection was Rejected or Disconnected, that is registered with the
	// wrong IP address, or that was deleted only in Azure. The new endpoint may
	// get another address. One that somebody else has created again since it was registered
	// is kept and registered again, if its IP address or a remembered network interface shows
	// that it is newer. 0 makes Connect return an error that matches
	// [ErrUnusable] instead; less than zero is refused. [Client.Reconcile] counts the
	// replacements of all its calls until the endpoint is ready.
	MaxReplacements int
}

// ParseSpec returns the spec of an endpoint to a cluster's default node group, from texts as people
// have them: the cluster's ID, the resource ID of a subnet, and the endpoint's name or resource ID.
// With a resource ID the subnet may be "", for methods that create nothing. The error names all
// problems and matches [ErrInvalidArgument].
func ParseSpec(cluster, subnet, endpoint string) (Spec, error) {
	spec := Spec{NodeGroup: NodeGroupID{Cluster: failure.Pasted(cluster)}}
	var subnetErr, endpointErr error
	named := !strings.Contains(endpoint, "/")
	if subnet != "" || named {
		spec.SubnetID, subnetErr = privatelink.ParseSubnetID(subnet)
	}
	if !named {
		spec.EndpointID, endpointErr = privatelink.ParsePrivateEndpointID(endpoint)
	} else if subnetErr == nil {
		spec.EndpointID.Name = failure.Pasted(endpoint)
		spec.EndpointID = spec.ID()
		endpointErr = spec.EndpointID.Validate()
	}
	if err := joinProblems("parse spec", "", spec.NodeGroup.validate(), wrap(opCheckSubnet, "", subnetErr), wrap("check endpoint ID", "", endpointErr)); err != nil {
		return Spec{}, err
	}
	return spec, nil
}

// ID returns EndpointID with what it leaves to the subnet. A [Fleet] knows its members by it.
func (s Spec) ID() privatelink.PrivateEndpointID {
	id := s.EndpointID
	id.SubscriptionID = cmp.Or(id.SubscriptionID, s.SubnetID.SubscriptionID)
	id.ResourceGroupName = cmp.Or(id.ResourceGroupName, s.SubnetID.ResourceGroupName)
	return id
}

// complete returns copies of the specs with whole endpoint IDs, as far as their subnets tell them.
func complete(specs ...Spec) []Spec {
	whole := slices.Clone(specs)
	for i := range whole {
		whole[i].EndpointID, whole[i].Tags = whole[i].ID(), maps.Clone(whole[i].Tags)
	}
	return whole
}

// validate checks all that can be checked without a request and reports all problems.
func (s Spec) validate() error {
	var problems []error
	if err := s.EndpointID.Validate(); err != nil {
		problems = append(problems, wrap("check endpoint ID", "", err))
	}
	if err := s.SubnetID.Validate(); err != nil {
		problems = append(problems, wrap(opCheckSubnet, "", err))
	}
	if s.MaxReplacements < 0 {
		problems = append(problems, advise(&Error{
			Op: "check number of replacements", Resource: strconv.Itoa(s.MaxReplacements), Found: "the number is negative", Err: ErrInvalidArgument,
		}, "specify a positive number[ with {Spec.MaxReplacements}], or 0 to disable replacements"))
	}
	// The region and the service are known only after a request. With stand-ins for
	// them, package privatelink checks the rest.
	rest, id := s, privatelink.PrivateEndpointID{SubscriptionID: "00000000-0000-0000-0000-000000000000", ResourceGroupName: "any", Name: "any"}
	if s.SubnetID.Validate() != nil {
		rest.SubnetID = privatelink.SubnetID{SubscriptionID: id.SubscriptionID, ResourceGroupName: "any", VirtualNetworkName: "any", Name: "any"}
	}
	if err := rest.parameters("eastus2", privatelink.PrivateLinkServiceID(id)).Validate(); err != nil {
		problems = append(problems, wrap("check spec", "", err))
	}
	return joinProblems(opCheckSpec, s.EndpointID.String(), problems...)
}

// validateNames checks the node group and the endpoint ID.
func (s Spec) validateNames() error {
	return joinProblems(opCheckSpec, s.EndpointID.String(), s.NodeGroup.validate(), wrap("check endpoint ID", "", s.EndpointID.Validate()))
}

const opCheckSpec = "check spec of"

func (s Spec) parameters(region string, service privatelink.Service) privatelink.PrivateEndpointParameters {
	return privatelink.PrivateEndpointParameters{
		Location:                   region,
		SubnetID:                   s.SubnetID,
		Service:                    service,
		RequestMessage:             s.RequestMessage,
		PrivateIPAddress:           s.PrivateIPAddress,
		CustomNetworkInterfaceName: s.CustomNetworkInterfaceName,
		Tags:                       s.Tags,
	}
}

// sameGroup reports whether the spec names the node group, or none.
func (s Spec) sameGroup(group NodeGroupID) bool {
	return s.NodeGroup == NodeGroupID{} || s.NodeGroup.Cluster == group.Cluster && (s.NodeGroup.ID == "" || s.NodeGroup.ID == group.ID)
}

// sameSpec reports whether two specs of one endpoint want the same.
func sameSpec(a, b Spec) bool {
	tags := maps.Equal(a.Tags, b.Tags)
	a.Tags, b.Tags = nil, nil
	return tags && reflect.DeepEqual(a, b)
}

// NodeGroupID identifies a TiDB node group of a cluster. Each node group has an endpoint
// service of its own.
type NodeGroupID struct {
	// Cluster is the cluster's ID. Required.
	Cluster string
	// ID is the node group's ID; "" means the cluster's default node group.
	ID string
}

// String returns the path of the node group in the API of TiDB Cloud.
func (n NodeGroupID) String() string {
	id := n.ID
	if id == "" {
		id = "(default)"
	}
	return "clusters/" + n.Cluster + "/tidbNodeGroups/" + id
}

func (n NodeGroupID) validate() error {
	if n.Cluster == "" {
		return invalidArgument("cluster ID", "", "the ID is empty", "set the cluster ID, which is the number in the URL of the cluster's page in the TiDB Cloud console")
	}
	return nil
}

// resolve reads the cluster and fills in the ID of its default node group if none is
// named. It returns the cluster even with an error about something else.
func (c *Client) resolve(ctx context.Context, group NodeGroupID) (NodeGroupID, tidbcloud.Cluster, error) {
	const op = "find node group"
	if group.ID != "" {
		cluster, err := c.tidb.GetCluster(ctx, group.Cluster, nil)
		return group, cluster, wrap(op, group.String(), err)
	}
	cluster, candidates, err := c.nodeGroups(ctx, group.Cluster)
	if err != nil {
		return group, cluster, wrap(op, group.String(), err)
	}
	for _, candidate := range candidates {
		if candidate.IsDefaultGroup {
			group.ID = candidate.TidbNodeGroupID
			return group, cluster, nil
		}
	}
	return group, cluster, advise(&Error{Op: op, Origin: OriginTiDBCloud, Resource: group.String(), Found: "the cluster has no default node group", Err: ErrNotFound},
		"specify a node group[ with {Spec.NodeGroup}]")
}

// nodeGroups reads a cluster and its node groups. It returns the cluster even with an
// error about something else.
func (c *Client) nodeGroups(ctx context.Context, id string) (tidbcloud.Cluster, []tidbcloud.NodeGroup, error) {
	cluster, err := c.tidb.GetCluster(ctx, id, nil)
	if err != nil {
		return tidbcloud.Cluster{}, nil, err
	}
	groups := cluster.TidbNodeSetting.TidbNodeGroups
	if len(groups) == 0 {
		// The reply may leave the node groups out (assumed), so list them.
		pager := c.tidb.NewListNodeGroupsPager(id, nil)
		for pager.More() {
			page, err := pager.NextPage(ctx)
			if err != nil {
				return cluster, nil, err
			}
			groups = append(groups, page.TidbNodeGroups...)
		}
	}
	return cluster, groups, nil
}
