package fleetfile_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Each request in turn gets a wrong 404.
func TestExportOmitsNoEndpointAfterOneWrongResponse(t *testing.T) {
	t.Parallel()
	for skip, reached := 0, true; reached; skip++ {
		synctest.Test(t, func(t *testing.T) {
			f := fixture{t, endpointtest.ForTest(t, nil)}
			for _, name := range []string{"billing", "orders"} {
				_, err := f.AddEndpoint(name, simulator.EndpointStateActive)
				f.check(err)
			}
			before := len(f.Simulator.Journal())
			f.check(f.Simulator.InjectFault(simulator.Fault{Method: http.MethodGet, Status: http.StatusNotFound, Code: "ResourceNotFound", Skip: skip, MayMiss: true}))
			file, err := fleetfile.Export(f.Context(), f.Client, nil)
			if err == nil && len(file.Endpoints) != 2 {
				f.Errorf("request %d: the export succeeded with %d of 2 endpoints", skip, len(file.Endpoints))
			}
			reached = len(f.Simulator.Journal())-before > skip
		})
	}
}

func TestExportReadsAMissingEndpointAgain(t *testing.T) {
	for name, c := range map[string]struct {
		deleted bool
		fault   simulator.Fault
		want    endpoint.Code
	}{
		"wrong response":     {false, simulator.Fault{Status: http.StatusNotFound, Code: "ResourceNotFound"}, ""},
		"second read denied": {true, simulator.Fault{Status: http.StatusForbidden, Code: "AuthorizationFailed", Skip: 1, Times: -1}, endpoint.CodePermissionDenied},
		"no third read":      {true, simulator.Fault{Status: http.StatusForbidden, Code: "AuthorizationFailed", Skip: 2, Times: -1, MayMiss: true}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				spec, err := f.AddEndpoint("orders", simulator.EndpointStateActive)
				f.check(err)
				if c.deleted {
					_, err = f.Azure.BeginDeletePrivateEndpoint(f.Context(), spec.ID(), nil)
					f.check(err)
					synctest.Sleep(time.Hour)
				}
				c.fault.Method, c.fault.Path = http.MethodGet, "privateEndpoints/orders"
				f.check(f.Simulator.InjectFault(c.fault))
				omitted := false
				_, err = fleetfile.Export(f.Context(), f.Client, &fleetfile.ExportOptions{Omitted: func(privatelink.PrivateEndpointID) { omitted = true }})
				f.equal(c.want, endpoint.CodeOf(err))
				f.equal(c.deleted && c.want == "", omitted)
				if err != nil && !strings.Contains(err.Error(), "orders") {
					f.Errorf("the error does not name the endpoint: %v", err)
				}
			})
		})
	}
}
