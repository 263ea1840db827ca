package recipes

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// onEachClock runs a recipe on each clock on which operations finish without a call of Advance.
func onEachClock(t *testing.T, recipe func(*testing.T, *endpointtest.Clouds)) {
	t.Parallel()
	t.Run("synctest", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { recipe(t, endpointtest.ForTest(t, nil)) })
	})
	for name, options := range map[string]simulator.Options{
		"accelerated": {Clock: simulator.Speed(2000)},
		"instant":     {Clock: simulator.Manual(), Durations: simulator.NoDurations()},
	} {
		t.Run(name, func(t *testing.T) { recipe(t, endpointtest.ForTest(t, &endpointtest.Options{Simulator: options})) })
	}
}

func TestThrottling(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Kind:       simulator.FaultKindRefuse,
			Method:     http.MethodPut,
			Path:       "privateEndpoints/*",
			Status:     http.StatusTooManyRequests,
			RetryAfter: 20 * time.Second,
			Times:      2,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

func TestOutage(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Kind:   simulator.FaultKindRefuse,
			Cloud:  "tidbcloud",
			Status: http.StatusServiceUnavailable,
			Times:  -1,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatalf("got %v, want ErrTemporary", err)
		}
		clouds.Simulator.ClearFaults()
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

func TestLostResponse(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Kind:      simulator.FaultKindLoseReply,
			Operation: simulator.OperationRegistration,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		wantActive(t, clouds)
	})
}

func TestSlowResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Kind:   simulator.FaultKindDelayReply,
			Method: http.MethodPut,
			Path:   "privateEndpoints/*",
			Delay:  90 * time.Second,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

func TestPolicyDenial(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Kind:   simulator.FaultKindRefuse,
			Method: http.MethodPut,
			Path:   "privateEndpoints/*",
			Status: http.StatusForbidden,
			Code:   "RequestDisallowedByPolicy",
			Times:  -1,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrPermission) {
			t.Fatalf("got %v, want ErrPermission", err)
		}
	})
}

func TestNotFoundInTiDBCloud(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Cloud:  "tidbcloud",
			Status: http.StatusNotFound,
			Code:   "49900004",
			Times:  -1,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrNotFound) {
			t.Fatalf("got %v, want ErrNotFound", err)
		}
	})
}

func TestNotFoundInAzure(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusNotFound, Code: "ResourceNotFound", Times: -1})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrNotFound) {
			t.Fatalf("got %v, want ErrNotFound", err)
		}
	})
}

func TestPausedCluster(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		poller, err := clouds.TiDB.BeginPauseCluster(t.Context(), clouds.Spec.NodeGroup.Cluster, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrInvalidState) {
			t.Fatalf("got %v, want ErrInvalidState", err)
		}
		if _, err := clouds.TiDB.BeginResumeCluster(t.Context(), clouds.Spec.NodeGroup.Cluster, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

func TestMissingRole(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		if err := clouds.Simulator.AssignRole(clouds.Spec.SubnetID.SubscriptionID, simulator.AzureRoleReader); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrPermission) {
			t.Fatalf("got %v, want ErrPermission", err)
		}
	})
}

func TestFailedRegistration(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		if err := clouds.Simulator.FailNextAcceptance(clouds.Spec.NodeGroup.Cluster, "internal error"); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatalf("got %v, want ErrUnusable", err)
		}
	})
}

func TestSlowApproval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{
			Simulator: simulator.Options{Durations: simulator.Durations{Acceptance: 24 * time.Hour}},
		})
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
		defer cancel()
		if _, err := clouds.Client.Connect(ctx, clouds.Spec, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v, want a timeout", err)
		}
	})
}

func TestRejectedConnection(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		if err := clouds.Simulator.RejectConnection(clouds.Spec.ID().String(), "not allowed"); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatalf("got %v, want ErrUnusable", err)
		}
		clouds.Spec.MaxReplacements = 1
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

func TestLock(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Simulator.AddLock(clouds.Spec.ID().String(), simulator.LockLevelCanNotDelete); err != nil {
			t.Fatal(err)
		}
		if err := clouds.Client.Disconnect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrLocked) {
			t.Errorf("got %v, want ErrLocked", err)
		}
		wantActive(t, clouds)
	})
}

func TestStaleReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{
			Simulator: simulator.Options{
				ReadLag: simulator.ReadLag{Azure: 20 * time.Second, TiDBCloud: 20 * time.Second},
			},
		})
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		wantActive(t, clouds)
	})
}

func TestPolicyDeniesTheEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		err := clouds.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodPut,
			Path:   "privateEndpoints/*",
			Status: http.StatusForbidden,
			Code:   "RequestDisallowedByPolicy",
			Times:  -1, // every matching request
		})
		if err != nil {
			t.Fatal(err)
		}
		_, err = clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		if !errors.Is(err, endpoint.CodePolicyDenied) {
			t.Fatalf("got %v, want PolicyDenied", err)
		}
	})
}
