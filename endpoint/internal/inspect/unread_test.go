package inspect_test

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/sim/greeter"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// endings contains how the text of some checks must end.
type endings map[endpoint.CheckName]string

func (want endings) check(t *testing.T, report *endpoint.Report) {
	t.Helper()
	got := map[endpoint.CheckName]string{}
	for _, check := range report.Checks {
		got[check.Name] = check.Found
	}
	for name, ending := range want {
		if !strings.HasSuffix(got[name], ending) {
			t.Errorf("%s: got %q, want it to end with %q", name, got[name], ending)
		}
	}
}

func failAlways(t *testing.T, w *fixture.Clouds, cloud, path string) {
	t.Helper()
	fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: cloud, Path: path, Status: 503, Times: -1}))
}

func TestUnreadTiDBCloudHidesTheTarget(t *testing.T) {
	t.Parallel()
	const noService, noRegistration = "the endpoint service could not be read", "the registration could not be read"
	for path, reason := range map[string]string{
		"":                           noService,
		"privateEndpointConnections": noRegistration + ", so the alias could not be matched to this service",
	} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.CreateByAlias(t)
			ep := w.Connect(t)
			failAlways(t, w, "tidbcloud", path)
			want := endings{endpoint.CheckNameTarget: reason, endpoint.CheckNameConnection: reason}
			verified, err := ep.Verify(t.Context(), nil)
			fixture.Check(t, err)
			want.check(t, verified)
			want[endpoint.CheckNameHostName] = noRegistration
			inspected := inspectFrom(t, w, fixture.NearMachine())
			want.check(t, inspected)
			if !strings.Contains(inspected.String(), "report ready: unknown\n") {
				t.Errorf("want an unknown readiness in:\n%s", inspected)
			}

			w.Sim.ClearFaults()
			fixture.Check(t, inspectFrom(t, w, fixture.NearMachine()).Err())
		})
	}
}

func TestUnreadRegistrationBlamesNoAlias(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.CreateByAlias(t)
		w.Connect(t)
		updating := fixture.Rewrite("management.azure.com", `"Succeeded"`, `"Updating"`)
		w.UseTransport(t, updating(w.Sim), w.Sim.Account().APIKey, policy.RetryOptions{})
		found, err := w.Client.Get(t.Context(), w.Spec, nil)
		fixture.Check(t, err)
		failAlways(t, w, "tidbcloud", "privateEndpointConnections")
		report, err := found.Endpoint.Verify(t.Context(), nil)
		fixture.Check(t, err)
		provisioned := report.Checks[slices.IndexFunc(report.Checks, func(c endpoint.Check) bool { return c.Name == endpoint.CheckNameProvisioned })]
		if want := "check the endpoint again when TiDB Cloud can be read"; provisioned.Remedy != want {
			t.Errorf("got the remedy %q, want %q", provisioned.Remedy, want)
		}

		w.Sim.ClearFaults()
		report, err = found.Endpoint.Verify(t.Context(), nil)
		fixture.Check(t, err)
		fixture.Check(t, report.Err())
	})
}

func TestUnreadOtherClustersMakeReadinessUnknown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		failAlways(t, w, "tidbcloud", "clusters/-/tidbNodeGroups/-/privateEndpointConnections")
		if report := inspectFrom(t, w, fixture.NearMachine()); !strings.Contains(report.String(), "report ready: unknown\n") {
			t.Errorf("want an unknown readiness in:\n%s", report)
		}

		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), ""))
		if report := inspectFrom(t, w, fixture.NearMachine()); !strings.Contains(report.String(), "report ready: no\n") {
			t.Errorf("want a Rejected endpoint not to be ready in:\n%s", report)
		}
	})
}

func TestUnreadClusterHidesItsProject(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		w.Spec.NodeGroup.ID = w.Cluster.NodeGroupID
		failAlways(t, w, "tidbcloud", "/v1beta1/clusters/"+w.Cluster.ClusterID)
		endings{endpoint.CheckNameElsewhere: "the cluster's project is not known"}.check(t, inspectFrom(t, w, fixture.NearMachine()))
	})
}

func TestUnreadAzureLeavesOnlyTheRegisteredAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		failAlways(t, w, "azure", "")
		for want, addresses := range map[string][]string{
			"but TiDB Cloud has registered 10.0.0.4":      {"10.0.0.9"},
			"only 10.0.0.4 is registered with TiDB Cloud": {"10.0.0.4", "10.0.0.9"},
		} {
			endings{endpoint.CheckNameHostName: want}.check(t, inspectFrom(t, w, &fixture.Machine{Addresses: addresses}))
		}
	})
}

func TestUnreadHostNameVerifiesNoCertificate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		failAlways(t, w, "tidbcloud", "")
		certificate, err := simulator.NewAuthority().Issue("example.com")
		fixture.Check(t, err)
		options := fixture.NearMachine().Options()
		options.Server = true
		options.DialContext = func(context.Context, string, string) (net.Conn, error) {
			return greeter.Dial(&tls.Config{Certificates: []tls.Certificate{*certificate}}), nil
		}
		report, err := w.Client.Inspect(t.Context(), w.Spec, options)
		fixture.Check(t, err)
		endings{endpoint.CheckNameServer: "its names are not verified, because the endpoint's host name is not known"}.check(t, report)
	})
}

func TestUnreadNodeGroupsDoNotBlameTheCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		w.Spec.NodeGroup.ID = ""
		withoutNodeGroups := fixture.Rewrite("dedicated.tidbapi.com", `"tidbNodeGroups"`, `"omitted"`)
		w.UseTransport(t, withoutNodeGroups(w.Sim), w.Sim.Account().APIKey, policy.RetryOptions{})
		failAlways(t, w, "tidbcloud", "tidbNodeGroups")
		want := endings{endpoint.CheckNameCluster: "ACTIVE", endpoint.CheckNameActive: "the node group is not known"}
		want.check(t, inspectFrom(t, w, fixture.NearMachine()))
	})
}
