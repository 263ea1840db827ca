package remote_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestListEndpoints(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		want := map[string]endpoint.Status{}
		service := w.Service(t)
		for i := range 5 {
			w.Spec.EndpointID.Name = fmt.Sprintf("tidb-%d", i)
			ep := w.Create(t)
			want[w.Spec.EndpointID.String()] = endpoint.StatusDiscovered
			if i%2 == 0 {
				if err := ep.Accept(t.Context(), nil); err != nil {
					t.Fatal(err)
				}
				want[w.Spec.EndpointID.String()] = endpoint.StatusActive
			}
		}
		time.Sleep(time.Hour)
		got := map[string]endpoint.Status{}
		pages := 0
		pager := service.NewListEndpointsPager(&endpoint.ListEndpointsOptions{PageSize: 2})
		for pager.More() {
			page, err := pager.NextPage(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			pages++
			for _, connection := range page.Connections {
				got[connection.EndpointID] = connection.Status
				if connection.NodeGroup != service.Snapshot().NodeGroup || connection.ID == "" {
					t.Errorf("connection %+v", connection)
				}
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || pages != 3 {
			t.Errorf("%d pages, want 3; connections (-want +got):\n%s", pages, diff)
		}
	})
}

func TestListEndpointsErrors(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		service := fixture.New(t, fixture.Options{}).Service(t)
		_, err := service.NewListEndpointsPager(&endpoint.ListEndpointsOptions{PageSize: -1}).NextPage(t.Context())
		if !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("error %v, want ErrInvalidArgument", err)
		}
	})
}

// crowd puts pages of other people's connections before those that the simulator lists.
func crowd(pages int) func(*simulator.Simulator) policy.Transporter {
	return func(sim *simulator.Simulator) policy.Transporter {
		var mu sync.Mutex
		own := map[string][]byte{} // the simulator's page by the number of the list
		return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			resp, err := sim.Do(r)
			if err != nil || pages == 0 || r.Method != http.MethodGet || path.Base(r.URL.Path) != "privateEndpointConnections" || resp.StatusCode == http.StatusUnauthorized {
				return resp, err
			}
			mu.Lock()
			defer mu.Unlock()
			list, page, _ := strings.Cut(r.URL.Query().Get("pageToken"), "-")
			if list == "" {
				list, page = strconv.Itoa(len(own)), "0"
				if own[list], err = io.ReadAll(resp.Body); err != nil {
					return nil, err
				}
			}
			n, err := strconv.Atoi(page)
			if err != nil {
				return nil, err
			}
			body := own[list]
			if n < pages {
				body = fmt.Appendf(nil, `{"privateEndpointConnections":[{"privateEndpointConnectionId":"%d","endpointId":"/of/others/%d","endpointState":"ACTIVE"}],"nextPageToken":"%s-%d"}`, 1_000_000+n, n, list, n+1)
			}
			resp.StatusCode, resp.Status = http.StatusOK, "OK"
			resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
			resp.Header.Del("Content-Length")
			return resp, nil
		})
	}
}

// A verb lists connections once at most, however many others there are, and then reads its own.
func TestRequestsAmongManyOthers(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	const pages = 10
	all := fixture.Connectors()
	all["Inspect"] = func(ctx context.Context, w *fixture.Clouds) error {
		_, err := w.Client.Inspect(ctx, w.Spec, fixture.NearMachine().Options())
		return err
	}
	all["Disconnect"] = func(ctx context.Context, w *fixture.Clouds) error {
		return w.Client.Disconnect(ctx, w.MinimalSpec(), nil)
	}
	for verb, act := range all {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			requests := func(pages int) (n int) {
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Transport: crowd(pages)})
					if verb == "Inspect" || verb == "Disconnect" {
						w.Connect(t)
					}
					time.Sleep(time.Hour)
					before := len(w.Sim.Journal())
					if err := act(t.Context(), w); err != nil {
						t.Fatal(err)
					}
					for _, e := range w.Sim.Journal()[before:] {
						if e.Cloud == "tidbcloud" && e.Method != "" {
							n++
						}
					}
				})
				return n
			}
			alone, crowded := requests(0), requests(pages)
			t.Logf("%d requests alone, %d with %d pages of others", alone, crowded, pages)
			if crowded > alone+pages+2 {
				t.Errorf("%d requests alone, %d with %d pages of others", alone, crowded, pages)
			}
		})
	}
}
