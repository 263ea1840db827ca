package endpoint_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestApproverWithoutAccessIsPointedToAClientWithoutAzure(t *testing.T) {
	t.Parallel()
	const advice = "use NewClientWithoutAzure"
	for code, status := range map[string]int{"AuthorizationFailed": http.StatusForbidden, "InvalidAuthenticationTokenTenant": http.StatusUnauthorized} {
		t.Run(code, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, c := t.Context(), endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered})
				noError(t, c.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Status: status, Code: code, Times: -1}))
				service, err := c.Client.Service(ctx, c.Spec.NodeGroup, nil)
				noError(t, err)
				_, readErr := service.Endpoint(ctx, c.Spec.ID().String(), nil)
				_, listErr := c.Client.List(ctx, nil)
				found, getErr := c.Client.Get(ctx, c.Spec, nil)
				for call, err := range map[string]error{"Endpoint": readErr, "List": listErr, "Get": getErr, "Accept": found.Endpoint.Accept(ctx, nil)} {
					if strings.Count(fmt.Sprint(err), advice) != 1 || endpoint.CodeOf(err) != endpoint.CodeOf(readErr) || errors.Is(err, endpoint.ErrTemporary) {
						t.Errorf("%s: got %v, want the denial with %q once", call, err, advice)
					}
				}
				if _, err := c.Client.Connect(ctx, c.Spec, nil); err == nil || strings.Contains(err.Error(), advice) {
					t.Errorf("Connect: got %v, want a denial without that advice, because it needs Azure", err)
				}

				approver, err := endpoint.NewClientWithoutAzure(c.Client.TiDB(), nil)
				noError(t, err)
				found, err = approver.Get(ctx, c.Spec, nil)
				noError(t, err)
				noError(t, found.Endpoint.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"}))
			})
		})
	}
}
