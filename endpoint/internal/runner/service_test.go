package runner_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestUnknownServiceStatusIsWaitedOut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"ACTIVE","regionId"`, `"RESTING","regionId"`)})
		service := w.Service(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		err := service.WaitUntilActive(ctx, nil)
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "while the endpoint service was RESTING") || !strings.Contains(err.Error(), "support ticket") {
			t.Errorf("error %v, want DeadlineExceeded that names the state", err)
		}
	})
}

func TestReplyThatSaysWhenToComeBackIsObeyed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		looks := 0
		w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}, Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err == nil && strings.HasSuffix(r.URL.Path, "/privateLinkService") && resp.StatusCode == http.StatusOK {
					looks++
					resp.Header.Set("Retry-After", "120")
				}
				return resp, err
			})
		}})
		service := w.Service(t)
		looks = 0
		if err := service.WaitUntilActive(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if looks != 3 { // at 0, 2 and 4 minutes
			t.Errorf("looked %d times, want 3", looks)
		}
	})
}

// Readings that overtake each other, as they do when several endpoints share a service,
// end with the one that began last.
func TestReadingsOfAServiceThatOvertakeEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var late atomic.Int64 // how long a reply takes
		w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}, Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if strings.HasSuffix(r.URL.Path, "/privateLinkService") {
					time.Sleep(time.Duration(late.Load()))
				}
				return resp, err
			})
		}})
		service, read := w.Service(t), make(chan error)
		late.Store(int64(10 * time.Minute))
		go func() { read <- service.Refresh(t.Context(), nil) }()
		time.Sleep(9 * time.Minute) // the service becomes ACTIVE meanwhile
		late.Store(0)
		if err := service.Refresh(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		want := service.Snapshot()
		if want.Status != endpoint.ServiceStatusActive {
			t.Fatalf("the service is %v", want.Status)
		}
		if err := <-read; err != nil {
			t.Fatal(err)
		}
		if got := service.Snapshot(); got != want {
			t.Errorf("the late reply made the service %+v, want %+v", got, want)
		}
	})
}

func TestServiceThatIsGoingAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"ACTIVE","regionId"`, `"DELETING","regionId"`)})
		w.Spec.MaxReplacements = 1
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if err == nil || errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), "the endpoint service is Deleting; use another cluster") {
			t.Errorf("error %v", err)
		}
		if _, err := w.Service(t).CreateEndpoint(t.Context(), w.Spec, nil); err == nil || !strings.Contains(err.Error(), "Deleting") {
			t.Errorf("creating: %v", err)
		}
	})
}

func TestClusterWithoutDefaultNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"isDefaultGroup":true`, `"isDefaultGroup":false`)})
		if _, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil); !errors.Is(err, endpoint.ErrNotFound) || !strings.Contains(err.Error(), "specify a node group with Spec.NodeGroup") {
			t.Errorf("error %v, want ErrNotFound with a remedy", err)
		}
		w.Spec.NodeGroup.ID = w.Cluster.NodeGroupID
		w.Connect(t)
	})
}

func TestCreateEndpointRefusesAnotherNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		service := w.Service(t)
		w.Spec.NodeGroup.ID = "other"
		before := len(w.Sim.Journal())
		if _, err := service.CreateEndpoint(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrInvalidArgument) || len(w.Sim.Journal()) != before {
			t.Errorf("error %v, want ErrInvalidArgument before any request", err)
		}
		w.Spec.NodeGroup = endpoint.NodeGroupID{}
		if _, err := service.CreateEndpoint(t.Context(), w.Spec, nil); err != nil {
			t.Error(err)
		}
	})
}
