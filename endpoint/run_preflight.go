package endpoint

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/netip"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// preflight returns every reason why Azure would not create the endpoint in the subnet, or TiDB Cloud
// would not register it. If the credential may not read the virtual network, Azure checks the subnet
// during the creation.
func (r *run) preflight(ctx context.Context, serviceKnown bool) (problems []error) {
	if mine, other := r.spec.EndpointID.SubscriptionID, r.spec.SubnetID.SubscriptionID; !strings.EqualFold(mine, other) {
		problems = append(problems, &Error{
			Op: opCheckSubnet, Origin: OriginAzure, Resource: r.spec.SubnetID.String(),
			Found:  "the subnet and the endpoint are in different subscriptions, which Azure does not allow",
			Remedy: "create the endpoint in subscription " + other + ", or use a subnet in subscription " + mine, Err: ErrMismatch,
		})
	}
	azure, reads, id := r.client.azure, r.source.reads(), r.spec.EndpointID
	subnet, err := cached(reads, r.spec.SubnetID, func() (privatelink.Subnet, error) { return azure.GetSubnet(ctx, r.spec.SubnetID, nil) })
	switch {
	case err == nil:
		problems = append(problems, r.checkSubnet(subnet)...)
	case !errors.Is(err, privatelink.ErrPermission):
		problems = append(problems, wrap(opCheckSubnet, r.spec.SubnetID.String(), err))
	}
	if r.spec.PrivateIPAddress == "" { // else the endpoint itself shows it
		_, err := cached(reads, interfacesKey(groupOf(id)), func() (any, error) {
			return nil, azure.MayReadNetworkInterfaces(ctx, id.SubscriptionID, id.ResourceGroupName) //nolint:staticcheck // deprecated for all but this package
		})
		if errors.Is(err, ErrPermission) {
			problems = append(problems, wrap("check permission to read the IP address of", r.spec.EndpointID.String(), err))
		}
	}
	if !serviceKnown {
		return problems
	}
	if connection := r.endpoint.Snapshot().Connection; connection.Status.Acceptable() {
		refusal, err := r.validate(ctx, cmp.Or(r.spec.PrivateIPAddress, anyAddress(subnet.AddressPrefixes)))
		r.Unchecked = errors.Is(err, ErrTemporary) || errors.Is(err, ErrAuthentication)
		// A member sends each request only once. It must not give up for the cluster's state before it
		// knows the role, which Connect would report too.
		givesUp := r.member && r.Unchecked && r.service.Snapshot().usable(opConnect, ActionCreateEndpoint) != nil
		if r.paused(err) || givesUp {
			problems = append(problems, err)
		} else if errors.Is(refusal, ErrPermission) || exhausted(refusal) { // the others may be about the missing endpoint
			problems = append(problems, refusal)
		}
	}
	return problems
}

const opCheckSubnet = "check subnet"

// validate asks TiDB Cloud whether it would register the endpoint, and returns its rejection, if
// any. It returns err if TiDB Cloud has not decided, so that nothing is known about the API key's
// role. Runs that share reads ask once for each node group.
func (r *run) validate(ctx context.Context, address string) (refusal, err error) {
	group, id := r.service.group, r.spec.EndpointID.String()
	refusal, err = cached(r.source.reads(), validationKey(group), func() (error, error) {
		err := r.client.tidb.ValidatePrivateEndpointConnection(ctx, group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: id, PrivateIPAddress: address}, nil)
		if rejected(err) && !errors.Is(err, ErrTemporary) && !errors.Is(err, ErrAuthentication) && !notShown(err) {
			return err, nil
		}
		return nil, err
	})
	op := "check whether " + group.String() + " accepts"
	return wrap(op, id, refusal), wrap(op, id, err)
}

// rejected reports whether a request failed with a 4xx response, and so changed nothing.
func rejected(err error) bool {
	var response *azcore.ResponseError
	return errors.As(err, &response) && response.StatusCode >= http.StatusBadRequest && response.StatusCode < http.StatusInternalServerError
}

// exhausted reports whether TiDB Cloud rejected a request because of a quota, which waiting does
// not change: google.rpc.Code 8 (described) with another status than 429.
func exhausted(err error) bool {
	return errors.Is(err, CodeQuotaExceeded)
}

// anyAddress returns an address that Azure could assign from a subnet.
func anyAddress(prefixes []string) string {
	for _, text := range prefixes {
		if prefix, err := netip.ParsePrefix(text); err == nil && prefix.Addr().Is4() {
			return firstFree(prefix).String()
		}
	}
	return "10.0.0.4" // the network cannot be read; the validation needs some address
}

// checkSubnet returns everything that prevents the creation in the subnet.
func (r *run) checkSubnet(subnet privatelink.Subnet) (problems []error) {
	id := r.spec.SubnetID.String()
	if region := r.service.Snapshot().Region; region != "" && subnet.Location != "" && subnet.Location != region {
		problems = append(problems, advise(&Error{
			Op: opCheckSubnet, Origin: OriginAzure, Resource: id, Found: "the subnet's virtual network is in " + subnet.Location + ", but the cluster is in " + region, Err: ErrMismatch,
		}, "specify a subnet in "+failure.Text(region)+"[ with {Spec.SubnetID}]"))
	}
	if problem := addressProblem(r.spec.PrivateIPAddress, subnet.AddressPrefixes); problem != "" {
		problems = append(problems, advise(&Error{Op: "check private IP address", Resource: r.spec.PrivateIPAddress, Found: problem, Err: ErrInvalidArgument},
			"specify a free IP address in "+failure.Text(strings.Join(subnet.AddressPrefixes, " or "))+"[ with {Spec.PrivateIPAddress}], or omit the address to let Azure choose"))
	}
	return problems
}

// reservedAddresses is the number of addresses at the start of a subnet that Azure
// reserves (documented). It reserves the last one, too.
const reservedAddresses = 4

// firstFree returns the first address of a subnet that Azure does not reserve.
func firstFree(prefix netip.Prefix) netip.Addr {
	address := prefix.Masked().Addr()
	for range reservedAddresses {
		address = address.Next()
	}
	return address
}

// addressProblem returns why Azure cannot assign an address from a subnet, or "".
func addressProblem(address string, prefixes []string) string {
	wanted, err := netip.ParseAddr(address)
	if err != nil {
		return "" // Azure chooses
	}
	for _, text := range prefixes {
		prefix, err := netip.ParsePrefix(text)
		if err != nil || !prefix.Contains(wanted) {
			continue
		}
		if wanted.Less(firstFree(prefix)) {
			return "Azure reserves the first four addresses of a subnet"
		}
		if !prefix.Contains(wanted.Next()) {
			return "Azure reserves the last address of a subnet"
		}
		return ""
	}
	if len(prefixes) == 0 {
		return ""
	}
	return "the address is outside the subnet"
}
