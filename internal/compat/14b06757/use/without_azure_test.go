package use

import (
	"encoding/json"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAcceptAndUnregisterWithoutAzure(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateDiscovered, func(t *testing.T, clouds *endpointtest.Clouds) {
		client, err := endpoint.NewClientWithoutAzure(clouds.TiDB, nil)
		check(t, err)
		listed, err := client.List(t.Context(), nil)
		check(t, err)
		equal(t, "listed endpoints", len(listed), 1)
		equal(t, "listed state", listed[0].State, endpoint.StateDiscovered)

		e := handle(t, client, clouds.Spec)
		report, err := e.Verify(t.Context(), &endpoint.VerifyOptions{PrivateIPAddress: "10.0.0.4"})
		check(t, err)
		check(t, report.Err())
		matches(t, "Accept without an address", e.Accept(t.Context(), nil), endpoint.ErrInvalidArgument)
		check(t, e.Accept(t.Context(), &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"}))
		check(t, e.WaitUntilActive(t.Context(), nil))
		check(t, e.Refresh(t.Context(), nil))
		equal(t, "ReadError", e.Snapshot().ReadError, endpoint.CodeAzureSkipped)
		active, err := client.Get(t.Context(), clouds.Spec, nil)
		check(t, err)
		equal(t, "state", active.State, endpoint.StateUnknown)

		got, err := e.ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, err)
		want, err := handle(t, clouds.Client, clouds.Spec).ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, err)
		equal(t, "connection string", got, want)

		check(t, e.Unregister(t.Context(), nil))
		equal(t, "registrations", len(registrations(clouds)), 0)
		equal(t, "private endpoints", len(clouds.Simulator.Snapshot().PrivateEndpoints), 1)
	})
}

func TestCallsThatNeedAzure(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateActive, func(t *testing.T, clouds *endpointtest.Clouds) {
		client := clouds.ClientWithoutAzure
		_, err := client.Azure().GetPrivateEndpoint(t.Context(), clouds.Spec.EndpointID, nil)
		matches(t, "GetPrivateEndpoint", err, endpoint.CodeAzureSkipped)
		_, err = client.Connect(t.Context(), clouds.Spec, nil)
		matches(t, "Connect", err, endpoint.ErrInvalidArgument)
		matches(t, "Disconnect", client.Disconnect(t.Context(), clouds.Spec, nil), endpoint.ErrInvalidArgument)
		equal(t, "registrations", registrations(clouds), map[string]string{"tidb": "ACTIVE"})
	})
}

func TestEnvironmentWithoutAzure(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateDiscovered, func(t *testing.T, clouds *endpointtest.Clouds) {
		key := clouds.Simulator.Account().APIKey
		variables := map[string]string{
			"TIDBCLOUD_PUBLIC_KEY":  key.Public,
			"TIDBCLOUD_PRIVATE_KEY": string(key.Private),
			"ARM_ENDPOINT":          "ignored, and not a URL",
		}
		options := endpointenv.LoadOptions{WithoutAzure: true, Getenv: func(name string) string { return variables[name] }}
		options.ClientOptions.Transport = clouds.Simulator
		config, err := endpointenv.Load(&options)
		check(t, err)
		equal(t, "WithoutAzure", config.WithoutAzure, true)
		equal(t, "AzureCredential", config.AzureCredential, nil)

		client, err := config.NewClient(nil)
		check(t, err)
		check(t, handle(t, client, clouds.Spec).Reject(t.Context(), nil))
		equal(t, "registrations", len(registrations(clouds)), 0)
	})
}

func TestSavedSnapshotWithoutAzure(t *testing.T) {
	var snapshot endpoint.EndpointSnapshot
	check(t, json.Unmarshal([]byte(`{"ReadError":"AzureSkipped"}`), &snapshot))
	equal(t, "ReadError", snapshot.ReadError, endpoint.CodeAzureSkipped)
}
