package inspect_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestInspectRegistrationWithoutAnAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Create(t)
		_, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), w.Cluster.ClusterID, w.Cluster.NodeGroupID,
			tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: w.Spec.EndpointID.String()}, nil)
		fixture.Check(t, err)
		time.Sleep(time.Hour)
		check := func(r *endpoint.Report, name endpoint.CheckName) endpoint.Check {
			return r.Checks[slices.IndexFunc(r.Checks, func(c endpoint.Check) bool { return c.Name == name })]
		}
		const cause = "registered without an IP address"

		ownRecord := inspectFrom(t, w, fixture.NearMachine())
		if active := check(ownRecord, endpoint.CheckNameActive); !ownRecord.OK() || !strings.Contains(active.Found, cause) {
			t.Errorf("with the user's own DNS record, got OK %t and %+v, want a passed check that reports the cause", ownRecord.OK(), active)
		}
		if host := check(inspectFrom(t, w, &fixture.Machine{}), endpoint.CheckNameHostName); !strings.Contains(host.Remedy, cause) {
			t.Errorf("without a DNS record, got %+v, want a remedy that reports the cause", host)
		}
	})
}
