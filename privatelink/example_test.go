package privatelink_test

import (
	"errors"
	"fmt"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/fake"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func ExampleNewClient() {
	// A program uses a credential of azidentity here.
	client, err := privatelink.NewClient(&fake.TokenCredential{}, nil)
	fmt.Println(client != nil, err)
	// Output: true <nil>
}

func ExampleParsePrivateEndpointID() {
	id, err := privatelink.ParsePrivateEndpointID("/subscriptions/11111111-2222-3333-4444-555555555555/resourcegroups/app/providers/microsoft.network/privateendpoints/tidb")
	fmt.Println(id.Name, err)
	fmt.Println(id)

	_, err = privatelink.ParsePrivateEndpointID("tidb")
	fmt.Println(errors.Is(err, privatelink.ErrInvalidArgument))
	fmt.Println(err)
	// Output:
	// tidb <nil>
	// /subscriptions/11111111-2222-3333-4444-555555555555/resourceGroups/app/providers/Microsoft.Network/privateEndpoints/tidb
	// true
	// check private endpoint ID "tidb": not a valid Azure resource ID; copy the resource ID from the Properties page of the Microsoft.Network/privateEndpoints resource in the Azure portal
}

func ExampleParseAlias() {
	alias, err := privatelink.ParseAlias("pls.aaaaaaaa-2222-3333-4444-555555555555.eastus2.azure.privatelinkservice")
	fmt.Println(alias.Name, alias.Region, err)
	// Output: pls eastus2 <nil>
}

func ExampleNormalizeLocation() {
	fmt.Println(privatelink.NormalizeLocation("East US 2"))
	// Output: eastus2 <nil>
}
