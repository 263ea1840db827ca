package servertest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// TestCloudNamespace uses a namespace that is named like one of Temporal Cloud, so that the worker
// finds the search attributes with queries. It also checks the codes of errors from a real server.
func TestCloudNamespace(t *testing.T) {
	t.Parallel()
	const cloud = "fleets.a2dd6"
	config := quick()
	config.SearchAttributes = true
	w := newWorld(t, config, "--namespace", cloud)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	connection, err := client.NewLazyClient(client.Options{HostPort: w.server.address, Namespace: cloud, Logger: quiet{}})
	w.must(err)
	defer connection.Close()
	w.fleets = temporal.NewClient(connection, queue, &temporal.ClientOptions{Config: config})
	create := func(name string) {
		w.run(ctx, strings.Fields("temporal operator search-attribute create --type Int --namespace "+cloud+" --name "+name))
	}
	create("FleetReady")
	create("FleetWorking")
	w.work("-namespace", cloud)

	spec := w.specs(1, 1)[0]
	spec.NodeGroup.Cluster = "404"
	w.must(w.fleets.Set(ctx, key, spec))
	w.until(ctx, func(s temporal.Status) bool {
		return s.Failed == 1 && strings.HasSuffix(s.Message, "--namespace "+cloud+" --search-attribute FleetFailed=Int")
	})
	members, err := w.fleets.Members(ctx, key, nil)
	w.must(err)
	if err := members[0].Err(); !errors.Is(err, endpoint.ErrNotFound) || endpoint.CodeOf(err) != endpoint.CodeNotFound {
		t.Errorf("the member's error is %v with code %s, want NotFound", err, endpoint.CodeOf(err))
	}
	spec.PrivateIPAddress = "no address"
	if err := w.fleets.Set(ctx, key, spec); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("Set returned %v, want ErrInvalidArgument", err)
	}

	create("FleetFailed")
	w.until(ctx, func(temporal.Status) bool {
		w.must(w.fleets.LookNow(ctx, key))
		found, err := connection.CountWorkflow(ctx, &workflowservice.CountWorkflowExecutionsRequest{Query: "FleetReady = 0 AND FleetFailed >= 0"})
		return err == nil && found.GetCount() == 1
	})
}
