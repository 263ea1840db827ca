package runner_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// errorForm is a response that TiDB Cloud or a proxy might send.
type errorForm struct {
	status int
	body   string
}

const internalDetail = `"details":[{"@type":"type.tidbapi.com/tidb.rpc.ErrorInfo","reason":"INTERNAL"}]}`

func notFoundForms() map[string]errorForm {
	return map[string]errorForm{
		"404 with a code": {404, `{"code":404,"message":"m","details":[{"servingData":"49900004"}]}`},
		"plain 404":       {404, `{"code":404,"message":"m","details":[]}`},
		"500 with a code": {500, `{"code":500,"message":"code=49900004, record not found",` + internalDetail},
	}
}

// respondTo returns clouds in which the matching requests get this response.
func (f errorForm) respondTo(t *testing.T, match func(*http.Request) bool) *fixture.Clouds {
	return fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
		return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			if !match(r) {
				return sim.Do(r)
			}
			return &http.Response{StatusCode: f.status, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(f.body))}, nil
		})
	}})
}

func isRoleCheck(r *http.Request) bool { return r.URL.Query().Has("validateOnly") }

func TestRoleCheckAcceptsEachFormOfRejection(t *testing.T) {
	t.Parallel()
	forms := notFoundForms()
	forms["500 for a duplicate"] = errorForm{500, `{"code":500,"message":"exists",` + internalDetail}
	cases := testsize.Table(t)
	for name, form := range forms {
		cases.Add(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for caller, connect := range fixture.Connectors() {
					w := form.respondTo(t, isRoleCheck)
					fixture.Check(t, connect(t.Context(), w))
					if caller != "Plan" {
						w.WantConnected(t)
					}
				}
				for _, remove := range fixture.Removers() {
					w := form.respondTo(t, isRoleCheck)
					w.Connect(t)
					fixture.Check(t, remove(t.Context(), w))
					w.WantDisconnected(t)
				}
			})
		})
	}
	cases.Run()
}

func TestRoleCheckStopsOnlyForARefusalOfTheKey(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for form, want := range map[errorForm]endpoint.Code{
		{403, `{"code":49900003,"message":"m"}`}:                                   endpoint.CodePermissionDenied,
		{403, `{"code":403,"message":"m","details":[{"servingData":"49900003"}]}`}: endpoint.CodePermissionDenied,
		{401, `{"code":49900001,"message":"m"}`}:                                   endpoint.CodeAuthenticationFailed,
		{403, `{"code":403,"message":"m"}`}:                                        "",
		{403, `{"code":7,"message":"m"}`}:                                          "",
		{400, `{"code":8,"message":"m"}`}:                                          "",
		{500, `{"code":500,"message":"m"}`}:                                        "",
		{501, `{}`}:                                                                "",
		{503, `{"code":503,"message":"m",` + internalDetail}:                       "",
		{500, `<html>Proxy error</html>`}:                                          "",
		{404, `<html>Not found</html>`}:                                            "",
	} {
		for caller, connect := range creators() {
			if caller == "four steps" && want != "" {
				continue // another team may accept the endpoint, so they create it anyway
			}
			synctest.Test(t, func(t *testing.T) {
				var created atomic.Bool
				w := form.respondTo(t, func(r *http.Request) bool {
					created.CompareAndSwap(false, r.Method == http.MethodPut)
					return isRoleCheck(r) && !created.Load()
				})
				err := connect(t.Context(), w)
				if endpoint.CodeOf(err) != want || (w.Writes(0) == 0) != (want != "") {
					t.Errorf("%s, %v: got %v after %d writes, want code %q", caller, form, err, w.Writes(0), want)
				}
			})
		}
	}
}

func TestDeletionHasARemedyIfTheRoleCheckAlwaysFails(t *testing.T) {
	t.Parallel()
	for form, advised := range map[errorForm]bool{
		{500, `{"code":500,"message":"m"}`}:      true,
		{501, `{"code":12,"message":"m"}`}:       true,
		{403, `{"code":403,"message":"m"}`}:      true,
		{502, `<html>Proxy error</html>`}:        true,
		{403, `{"code":49900003,"message":"m"}`}: false,
	} {
		for caller, remove := range fixture.Removers() {
			synctest.Test(t, func(t *testing.T) {
				var connected atomic.Bool
				w := form.respondTo(t, func(r *http.Request) bool { return connected.Load() && isRoleCheck(r) })
				w.Connect(t)
				connected.Store(true)
				err := remove(t.Context(), w)
				if err == nil || strings.Contains(err.Error(), "delete the private endpoint in Azure, then") != advised {
					t.Fatalf("%s, %v: got %v, want an error that advises a manual deletion: %t", caller, form, err, advised)
				}
				w.WantConnected(t)
				if advised {
					w.DeleteInAzure(t, true)
					fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
					w.WantDisconnected(t)
				}
			})
		}
	}
}

func TestFleetSharesAnUnexplainedRoleCheck(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var checks atomic.Int32
		w := errorForm{500, `{}`}.respondTo(t, func(r *http.Request) bool { return isRoleCheck(r) && checks.Add(1) > 0 })
		specs := slices.Repeat([]endpoint.Spec{w.Spec}, 40)
		for i := range specs {
			specs[i].EndpointID.Name += strconv.Itoa(i)
		}
		for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
			fixture.Check(t, result.Err)
		}
		if n := checks.Load(); n > 4 {
			t.Errorf("%d validations for %d endpoints, want at most 4", n, len(specs))
		}
	})
}

func TestServiceOfANewClusterIsNotFoundAtFirst(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, form := range notFoundForms() {
		for caller, connect := range fixture.Connectors() {
			for _, hidden := range [][]string{{"privateLinkService"}, {"privateLinkService", "privateEndpointConnections"}} {
				cases.Add(name+"/"+caller+"/"+strings.Join(hidden, "+"), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						start := time.Now()
						w := form.respondTo(t, func(r *http.Request) bool {
							return time.Since(start) < 4*time.Minute && slices.Contains(hidden, path.Base(r.URL.Path))
						})
						if got := w.Service(t).Snapshot(); got.Status != endpoint.ServiceStatusCreating || got.Region != "eastus2" {
							t.Errorf("got service %+v, want Creating in eastus2", got)
						}
						ctx, cancel := context.WithTimeout(t.Context(), 12*time.Minute)
						defer cancel()
						fixture.Check(t, connect(ctx, w))
						if caller != "Plan" {
							w.WantConnected(t)
						}
					})
				})
			}
		}
	}
	cases.Run()
}

func TestServiceOfAMissingNodeGroupIsNotAwaited(t *testing.T) {
	t.Parallel()
	for name, form := range notFoundForms() {
		synctest.Test(t, func(t *testing.T) {
			w := form.respondTo(t, func(r *http.Request) bool { return path.Base(r.URL.Path) == "privateLinkService" })
			w.Spec.NodeGroup.ID = "1"
			ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
			defer cancel()
			if _, err := w.Client.Connect(ctx, w.Spec, nil); !errors.Is(err, endpoint.ErrNotFound) {
				t.Errorf("%s: got %v, want ErrNotFound", name, err)
			}
		})
	}
}
