//go:build descriptions

package coverage

// The modules whose source is read. No build has the tag, but go mod tidy keeps them.
import (
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/authorization/armauthorization/v2"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/privatedns/armprivatedns/v2"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/resources/armdeployments"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/resources/armlocks"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/resources/armresources/v4"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/resources/armsubscriptions/v2"
	_ "github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/storage/armstorage/v2"
)
