package temporal_test

import (
	"errors"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// fullSubnets returns the endpoints that failed because their subnet has no free IP address.
func fullSubnets(members []temporal.Member) (names []string) {
	for _, member := range members {
		if errors.Is(member.Err(), endpoint.CodeSubnetFull) {
			names = append(names, member.EndpointID.Name)
		}
	}
	return names
}

func ExampleMember_Err() {
	members := []temporal.Member{ // as returned by Client.Members
		{EndpointID: temporal.EndpointID{Name: "orders"}, Ready: true},
		{EndpointID: temporal.EndpointID{Name: "billing"}, Error: "the subnet is full", Code: endpoint.CodeSubnetFull},
	}
	fmt.Println(fullSubnets(members))
	fmt.Println(errors.Is(members[1].Err(), endpoint.ErrExhausted))
	// Output:
	// [billing]
	// true
}
