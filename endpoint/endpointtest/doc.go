// Package endpointtest sets up tests for code that uses package endpoint. It provides
// simulated Azure and TiDB Cloud APIs with an ACTIVE cluster and a subnet, clients for
// both APIs, and a spec that you can pass to [endpoint.Client.Connect].
//
//	func TestConnect(t *testing.T) {
//		synctest.Test(t, func(t *testing.T) {
//			clouds := endpointtest.ForTest(t, nil)
//			ep, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
//			if err != nil {
//				t.Fatal(err)
//			}
//			fmt.Println(ep.Snapshot().Connection.Host)
//		})
//	}
//
// Connect takes over five minutes of simulated time, which pass instantly in a
// [testing/synctest] bubble. Outside a bubble, set a faster clock, which all pauses of the
// clients follow:
//
//	clouds, err := endpointtest.New(&endpointtest.Options{
//		Simulator: simulator.Options{Clock: simulator.Speed(2000)},
//	})
//
// To start with an endpoint that already exists, which takes no time and needs no bubble, set
// [Options].EndpointState or call [Clouds.AddEndpoint]:
//
//	clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
//
// Outside a bubble, only [simulator.Manual] with the default durations keeps an endpoint Creating,
// Pending or Deleting however slow the machine is.
//
// For a second client, call [Clouds.NewClient]. To assert which changes your code sent, call
// [simulator.Journal.AssertWrites].
//
// To create your own clients, use [Clouds].AzureCredential, [Clouds].TiDBCredential and
// [Clouds].ClientOptions. The client options work with any client built on azcore. To inject
// faults, use [Clouds].Simulator.
//
// To start from a scenario file, use package endpoint/scenariotest.
//
// To start from saved simulator state, pass the result of [simulator.Load] as
// [Options].World. If your test framework's T does not implement [testing.TB], use
// [NewForTest].
//
// # Limitations
//
// The setup has one cluster with one node group, one virtual network, and one application
// that owns the subscription. Add more resources through [Clouds].Simulator. To test code in
// another process, serve the simulator with [net/http/httptest.NewTLSServer] or run the
// privatelinksim command.
package endpointtest
