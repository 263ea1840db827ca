package main

import (
	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// newClient returns the real clients of both clouds, with a transport that leads to a
// simulator. A production program sets no transport, takes its Azure credential from
// azidentity, and reads its TiDB Cloud key from a secret store.
func newClient(sim *simulator.Simulator) (*endpoint.Client, error) {
	key := sim.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		return nil, err
	}
	options := &endpoint.ClientOptions{ClientOptions: azcore.ClientOptions{Transport: sim}}
	return endpoint.NewClientWithCredentials(sim.Credential(), credential, options)
}
