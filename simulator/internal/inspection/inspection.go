// Package inspection serves the routes of the control API that use package endpoint: verdicts,
// deletion plans and diagnoses. Only the commands import it, because the simulator itself imports
// none of the clients.
package inspection

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/command"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/control"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Library implements [command.Library].
type Library struct{}

// Inspect returns the checks of [endpoint.Client.Inspect]. Its requests appear in the journal with
// the web UI as their caller, and faults apply to them. Host names and IP addresses are tried from
// the endpoint's virtual network. The remedies contain no Go identifiers.
func (Library) Inspect(ctx context.Context, sim *simulator.Simulator, subject command.Subject) ([]command.Check, error) {
	spec, err := specOf(subject)
	if err != nil {
		return nil, err
	}
	client, err := clientOf(sim, sim, sim.Credential())
	if err != nil {
		return nil, err
	}
	network := networkOf(sim, subject.EndpointID)
	options := &endpoint.InspectOptions{
		LookupHost: sim.Network(network).LookupHost,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return dial(sim, network, address)
		},
	}
	report, err := client.Inspect(ctx, spec, options)
	if err != nil {
		return nil, err
	}
	var checks []command.Check
	for _, check := range report.Checks {
		checks = append(checks, command.Check{Name: string(check.Name), Outcome: string(check.Outcome), Found: check.Found, Remedy: check.RemedyIn(nil)})
	}
	return checks, nil
}

func specOf(subject command.Subject) (endpoint.Spec, error) {
	id, err := privatelink.ParsePrivateEndpointID(subject.EndpointID)
	return endpoint.Spec{NodeGroup: endpoint.NodeGroupID{Cluster: subject.ClusterID, ID: subject.NodeGroupID}, EndpointID: id}, err
}

// clientOf returns a client for the simulated account. It does not retry, so that results show the
// current state.
func clientOf(sim *simulator.Simulator, transport policy.Transporter, token azcore.TokenCredential) (*endpoint.Client, error) {
	options := azcore.ClientOptions{Transport: transport, Cloud: cloud.AzurePublic, Retry: policy.RetryOptions{MaxRetries: -1}, Telemetry: policy.TelemetryOptions{ApplicationID: control.PageAgent}}
	azure, err := privatelink.NewClient(token, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: options}})
	if err != nil {
		return nil, err
	}
	key := sim.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		return nil, err
	}
	tidb, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{ClientOptions: options})
	if err != nil {
		return nil, err
	}
	return endpoint.NewClient(azure, tidb, nil)
}

// networkOf returns the resource ID of the endpoint's virtual network, or "" if there
// is no such endpoint.
func networkOf(sim *simulator.Simulator, endpointID string) string {
	for _, e := range sim.Snapshot().PrivateEndpoints {
		if strings.EqualFold(e.ID, endpointID) {
			return e.SubnetID[:strings.LastIndex(strings.ToLower(e.SubnetID), "/subnets/")]
		}
	}
	return ""
}

// dial tells at once whether something answers at an address, with or without a
// backend.
func dial(sim *simulator.Simulator, network, address string) (net.Conn, error) {
	arguments, err := json.Marshal(map[string]string{"networkId": network, "address": address})
	if err != nil {
		return nil, err
	}
	result, err := sim.Apply("Reach", arguments)
	if err != nil {
		return nil, err
	}
	var reach struct{ Reached bool }
	if err := json.Unmarshal(result, &reach); err != nil {
		return nil, err
	}
	if !reach.Reached {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded} // what answers nothing times out
	}
	near, far := net.Pipe()
	far.Close()
	return near, nil
}
