package large

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// region is a project whose clusters have their endpoints in one resource group.
type region struct {
	project   string
	clusters  []string
	endpoints []string
}

// addRegion adds a region with Active endpoints. Its cluster IDs begin with the prefix.
func (o *organization) addRegion(name, prefix string, clusters, endpoints int) region {
	r := region{project: o.Simulator.AddProject(name)}
	subnet := o.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: name, ResourceGroup: name})
	for i := range clusters {
		r.clusters = append(r.clusters, fmt.Sprint(prefix, i))
		o.Simulator.AddCluster(simulator.Cluster{ID: r.clusters[i], DisplayName: name + r.clusters[i], ProjectID: r.project})
	}
	for i := range endpoints {
		name := fmt.Sprint(name, "-", i)
		_, err := o.Simulator.AddEndpoint(simulator.Endpoint{Name: name, SubnetID: subnet, ClusterID: r.clusters[i%clusters]})
		fixture.Check(o.t, err)
		group, _, _ := strings.Cut(subnet, "/virtualNetworks/")
		r.endpoints = append(r.endpoints, group+"/privateEndpoints/"+name)
	}
	return r
}

// sickParts contains, for each kind of part, the number of clusters in the sick region and a text that is in the URL
// of every sick request.
var sickParts = map[string]struct {
	clusters int
	text     func(region) string
}{
	"cluster":        {1, func(region) string { return "/clusters/1100" }},
	"ten clusters":   {10, func(region) string { return "/clusters/1100" }},
	"project":        {1, func(r region) string { return "projectId=" + r.project }},
	"resource group": {1, func(region) string { return "/ailing/" }},
}

// eachOutage runs a test for each sick part, symptom and size. The sick region comes first in every order. The timeout
// is what the rate limit needs for the projects, plus two minutes, plus the longest first try of each further cluster.
func eachOutage(t *testing.T, test func(ctx context.Context, o *organization, part string, sick, healthy region)) {
	cases := testsize.Table(t)
	for name, part := range sickParts {
		for symptom := range symptoms {
			for _, projects := range sizes {
				add(cases, fmt.Sprint(name, "/", symptom, "/", projects), simulator.Options{}, func(_ *testing.T, o *organization) {
					sick, healthy := o.addRegion("ailing", "1100", part.clusters, 20), o.addRegion("healthy", "5500", 2, 12)
					o.addProjects(projects - 3)
					o.sicken(part.text(sick), symptom)
					minutes := projects/100 + 2 + part.clusters/2
					test(o.within(time.Duration(minutes)*time.Minute), o, name, sick, healthy)
				})
			}
		}
	}
	cases.Run()
}

func TestListBesideAnOutage(t *testing.T) {
	t.Parallel()
	eachOutage(t, func(ctx context.Context, o *organization, _ string, _, healthy region) {
		all, err := o.Client.List(ctx, nil)
		wantPartialList(o.t, all, err, len(healthy.endpoints))
	})
}

func TestListOfSelectedClustersBesideAnOutage(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for symptom := range symptoms {
		add(cases, symptom, simulator.Options{}, func(t *testing.T, o *organization) {
			sick, healthy := o.addRegion("ailing", "1100", 10, 20), o.addRegion("healthy", "5500", 2, 12)
			o.sicken("/clusters/1100", symptom)
			all, err := o.Client.List(o.within(2*time.Minute), &endpoint.ListOptions{ClusterIDs: append(sick.clusters, healthy.clusters...)})
			wantPartialList(t, all, err, len(healthy.endpoints))
		})
	}
	cases.Run()
}

func wantPartialList(t *testing.T, all []endpoint.Listed, err error, healthy int) {
	t.Helper()
	active := 0
	for _, e := range all {
		if strings.HasPrefix(e.ClusterName, "healthy") && e.State == endpoint.StateActive {
			active++
		} else if e.State != endpoint.StateUnknown {
			t.Errorf("an endpoint that was not read is %s", e.State)
		}
	}
	if active != healthy || err == nil {
		t.Errorf("got %d Active endpoints and %.300v, want %d and an error", active, err, healthy)
	}
}

func TestListReportsItsUnreadProjects(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for n, format := range map[int]string{1: "project %s was not read", 2: "2 projects were not read, including %s"} {
		add(cases, fmt.Sprint(n), simulator.Options{}, func(t *testing.T, o *organization) {
			first, second := o.Simulator.AddProject("first"), o.Simulator.AddProject("second")
			o.symptom, o.sick = symptoms["unavailable"], func(r *http.Request) bool {
				project := r.URL.Query().Get("projectId")
				return project == first || n == 2 && project == second
			}
			if _, err := o.Client.List(t.Context(), nil); err == nil || !strings.Contains(err.Error(), fmt.Sprintf(format, first)) {
				t.Errorf("got %v, want the note %q", err, format)
			}
		})
	}
	cases.Run()
}

// The healthy region has one rejected endpoint, and one that was deleted only in Azure.
func TestAuditBesideAnOutage(t *testing.T) {
	t.Parallel()
	eachOutage(t, func(ctx context.Context, o *organization, part string, sick, healthy region) {
		t, dead, gone := o.t, healthy.endpoints[0], healthy.endpoints[1]
		fixture.Check(t, o.Simulator.RejectConnection(dead, ""))
		o.deleteInAzure(gone)
		if part == "resource group" { // the audit reads by ID only what the subscription's list omits
			for _, id := range sick.endpoints {
				o.deleteInAzure(id)
			}
		}
		time.Sleep(10 * time.Second)
		scope := endpoint.AuditScope{ClusterIDs: append(sick.clusters, healthy.clusters...), SubscriptionIDs: []string{o.Spec.EndpointID.SubscriptionID}}
		audit, err := o.Client.Audit(ctx, scope, nil)
		if audit == nil || err == nil {
			t.Fatalf("got %v and %.300v, want findings and an error", audit, err)
		}
		kinds := map[string]endpoint.FindingKind{}
		for _, f := range audit.Findings {
			if f.Kind != endpoint.FindingKindDuplicate { // a region's endpoints share a subnet
				kinds[f.EndpointID] = f.Kind
			}
		}
		if len(kinds) != 2 || kinds[dead] != endpoint.FindingKindDead || kinds[gone] != endpoint.FindingKindNoPrivateEndpoint {
			t.Errorf("got the findings %v, want those of the healthy region", kinds)
		}
	})
}

// deleteInAzure starts to delete a private endpoint.
func (o *organization) deleteInAzure(id string) {
	parsed, err := privatelink.ParsePrivateEndpointID(id)
	fixture.Check(o.t, err)
	_, err = o.Azure.BeginDeletePrivateEndpoint(o.t.Context(), parsed, nil)
	fixture.Check(o.t, err)
}

func TestHealthyListRepeatsNoRequest(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, projects := range sizes {
		add(cases, fmt.Sprint(projects), simulator.Options{}, func(t *testing.T, o *organization) {
			o.addRegion("east", "1100", 10, 20)
			o.addRegion("west", "5500", 2, 12)
			o.addProjects(projects - 3)
			start := time.Now()
			all, err := o.Client.List(o.within(5*time.Minute), nil)
			t.Logf("%.1f s, %d requests to TiDB Cloud and %d to Azure", time.Since(start).Seconds(), o.tidb.Load(), o.azure.Load())
			// Each project's connections, the clusters of two projects, twelve services, and the list of projects.
			want := projects + 2 + 12 + 1
			if projects == 300 {
				want += 5 // a list with three pages is read twice
			}
			if err != nil || len(all) != 32 || int(o.tidb.Load()) != want {
				t.Errorf("got %d endpoints and %v after %d requests to TiDB Cloud, want 32 after %d", len(all), err, o.tidb.Load(), want)
			}
		})
	}
	cases.Run()
}

func TestOutageOfEveryProjectEndsTheWalk(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	add(cases, "unavailable", simulator.Options{}, func(t *testing.T, o *organization) {
		o.addProjects(59)
		o.sicken("projectId=", "unavailable")
		_, err := o.Client.List(t.Context(), nil)
		// The list of projects, three first tries, and four tries of the first project.
		if endpoint.CodeOf(err) != endpoint.CodeUnavailable || o.tidb.Load() != 1+3+4 {
			t.Errorf("got %v after %d requests, want the outage after 8", err, o.tidb.Load())
		}
	})
	cases.Run()
}
