package network_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

func TestGroupIDsAreShownAsTheyWereSent(t *testing.T) {
	t.Parallel()
	for field, shown := range map[string]bool{``: false, `"groupIds":null,`: false, `"groupIds":[],`: true} {
		w := simtest.New(t, simulator.Durations{})
		path := w.Net + "/privateEndpoints/e"
		body := strings.Replace(simtest.EndpointBody(w.Subnet, w.Cluster.ServiceID), `"privateLinkServiceId"`, field+`"privateLinkServiceId"`, 1)
		for _, request := range []string{"creation", "update"} {
			w.Must("PUT", path, body)
			w.Sim.Advance(time.Minute)
			got := string(kernel.Encode(w.Must("GET", path, "")))
			if strings.Contains(got, `"groupIds"`) != shown || strings.Contains(got, `"groupIds":[]`) != shown {
				t.Errorf("after the %s with {%s}, the endpoint is %s", request, field, got)
			}
		}
	}
}
