package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// exampleClient returns a client for simulated clouds in which five minutes pass
// in a moment, and a spec for their only cluster and network. A program makes its
// client with NewClient.
func exampleClient(options *endpoint.ClientOptions) (*endpoint.Client, endpoint.Spec) {
	if options == nil {
		options = &endpoint.ClientOptions{}
	}
	clouds, err := endpointtest.New(&endpointtest.Options{
		Simulator:       simulator.Options{Clock: simulator.Speed(5000)},
		EndpointOptions: *options,
	})
	if err != nil {
		log.Fatal(err)
	}
	return clouds.Client, clouds.Spec
}

func ExampleEndpoint_Verify() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	ep, err := service.CreateEndpoint(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	report, err := ep.Verify(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, check := range report.Checks {
		fmt.Println(check.Outcome, check.Name)
	}
	// Output:
	// Passed ResourceID
	// Passed Provisioned
	// Passed Target
	// Passed Region
	// Passed PrivateIPAddress
	// Passed Connection
	// Passed Service
	// Passed Elsewhere
	// Passed TiDBCloud
}

// Verify checks an address that a person has typed into a form.
func ExampleEndpoint_Verify_address() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	ep, err := service.CreateEndpoint(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	report, err := ep.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: "10.0.0.99"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(report.Checks[4].Name, report.Checks[4].Outcome)
	// Output: PrivateIPAddress Failed
}

func ExampleParseSpec() {
	const subnet = "/subscriptions/11111111-1111-1111-1111-111111111111/resourceGroups/network/providers/Microsoft.Network/virtualNetworks/hub/subnets/endpoints"
	spec, err := endpoint.ParseSpec("10770867138685000000", subnet, "orders")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(spec.EndpointID.ResourceGroupName, spec.EndpointID.Name)
	// Output: network orders
}

func ExampleEndpoint_ConnectionString() {
	client, spec := exampleClient(nil)
	ep, err := client.Connect(context.Background(), spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	dsn, err := ep.ConnectionString(endpoint.FormatGoDriver, &endpoint.ConnectionStringOptions{Password: "s3cret"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(strings.Replace(dsn, ep.Snapshot().Connection.Host, "HOST", 1))
	// Output: root:s3cret@tcp(HOST:4000)/test?tls=tidb
}

// An endpoint that was created in the Azure portal is adopted by its resource ID.
func ExampleEndpointService_Endpoint() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := service.CreateEndpoint(ctx, spec, nil); err != nil { // stands for the portal
		log.Fatal(err)
	}
	ep, err := service.Endpoint(ctx, spec.EndpointID.String(), nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Accept(ctx, nil), ep.WaitUntilActive(ctx, nil))
	// Output: <nil> <nil>
}

func ExampleEndpointService_NewListEndpointsPager() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	ep, err := client.Connect(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	pager := service.NewListEndpointsPager(nil)
	for pager.More() {
		page, err := pager.NextPage(ctx)
		if err != nil {
			log.Fatal(err)
		}
		for _, connection := range page.Connections {
			fmt.Println(connection.EndpointID == ep.Snapshot().ID.String(), connection.Status)
		}
	}
	// Output: true Active
}

func ExampleEndpoint_Delete() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	ep, err := client.Connect(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Delete(ctx, nil))
	fmt.Println(ep.Status())
	// Output:
	// <nil>
	// Not registered
}

// The log of a Connect. The handler leaves out times and the beginnings of IDs, and the function
// leaves out intermediate states, because they differ from run to run.
func ExampleLogProgress() {
	handler := slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{ReplaceAttr: withoutTime})
	progress := endpoint.LogProgress(slog.New(handler))
	client, spec := exampleClient(&endpoint.ClientOptions{Progress: func(e endpoint.Event) {
		if e.State != "Updating" && (e.Step != endpoint.StepActive || e.State != "Pending") {
			progress(e)
		}
	}})
	if _, err := client.Connect(context.Background(), spec, nil); err != nil {
		log.Fatal(err)
	}
	// Output:
	// level=INFO msg="private endpoint progress" step=create resource=.../tidb state=creating attempt=1
	// level=INFO msg="private endpoint progress" step=create resource=.../tidb state=Succeeded attempt=1
	// level=INFO msg="private endpoint progress" step=accept resource=.../tidb state=Pending attempt=1
	// level=INFO msg="private endpoint progress" step=active resource=.../tidb state=Active attempt=1
}

// A remedy tells Go programmers what to call. A program with a page, a bot or a command of its own
// says what people find there. What they do not find is left out.
func ExampleTerm() {
	client, spec := exampleClient(nil)
	report, err := client.Inspect(context.Background(), spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	var failed *endpoint.Error
	if !errors.As(report.Err(), &failed) {
		return // the endpoint works
	}
	names := map[endpoint.Term]string{endpoint.TermConnect: "the button Connect"}
	fmt.Println("Go:    ", failed.Remedy)
	fmt.Println("page:  ", failed.RemedyIn(names))
	fmt.Println("anyone:", failed.RemedyIn(nil))
	// Output:
	// Go:     create the private endpoint with Client.Connect or, if it already exists, copy the Resource ID from its Properties page again
	// page:   create the private endpoint with the button Connect or, if it already exists, copy the Resource ID from its Properties page again
	// anyone: create the private endpoint or, if it already exists, copy the Resource ID from its Properties page again
}

// Somebody created a private endpoint that nobody has accepted. A program leaves the interval at
// its default of a minute; here it is short.
func ExampleClient_Audit() {
	ctx := context.Background()
	client, spec := exampleClient(nil)
	if _, err := client.Connect(ctx, spec, nil); err != nil {
		log.Fatal(err)
	}
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	forgotten := spec
	forgotten.EndpointID.Name = "forgotten"
	if _, err := service.CreateEndpoint(ctx, forgotten, nil); err != nil {
		log.Fatal(err)
	}
	audit, err := client.Audit(ctx, endpoint.AuditScope{
		SubscriptionIDs: []string{spec.EndpointID.SubscriptionID},
		ClusterIDs:      []string{spec.NodeGroup.Cluster},
	}, &endpoint.AuditOptions{Interval: time.Millisecond})
	if err != nil {
		log.Fatal(err)
	}
	for _, finding := range audit.Findings {
		fmt.Println(finding.Kind, finding.SafeToDelete)
		fmt.Println("  " + finding.Remedy)
	}
	// Output:
	// Duplicate [azure]
	//   delete it with Client.Disconnect: it carries no traffic
	// NotRegistered [azure]
	//   if it is needed, accept the endpoint with Endpoint.Accept. Otherwise, delete it with Client.Disconnect. The endpoint carries no traffic until it is accepted
}

// withoutTime is a handler option that leaves out what differs from run to run.
func withoutTime(_ []string, a slog.Attr) slog.Attr {
	switch a.Key {
	case slog.TimeKey:
		return slog.Attr{}
	case "resource": // it begins with the ID of a subscription or a cluster
		a.Value = slog.StringValue("..." + a.Value.String()[strings.LastIndexByte(a.Value.String(), '/'):])
	}
	return a
}
