package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestEverydayFailuresHaveCodes(t *testing.T) {
	t.Parallel()
	lock := func(level simulator.LockLevel) func(*testing.T, *endpointtest.Clouds) error {
		return func(t *testing.T, clouds *endpointtest.Clouds) error {
			connect(t, clouds)
			_, err := clouds.Simulator.AddLock(clouds.Spec.EndpointID.String(), level)
			check(t, err)
			return clouds.Client.Disconnect(t.Context(), clouds.Spec, nil)
		}
	}
	connectAfter := func(prepare func(*testing.T, *endpointtest.Clouds)) func(*testing.T, *endpointtest.Clouds) error {
		return func(t *testing.T, clouds *endpointtest.Clouds) error {
			prepare(t, clouds)
			_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
			return err
		}
	}
	for name, test := range map[string]struct {
		fail     func(*testing.T, *endpointtest.Clouds) error
		code     endpoint.Code
		sentinel error
	}{
		"CanNotDelete lock": {lock(simulator.LockLevelCanNotDelete), endpoint.CodeLocked, endpoint.ErrLocked},
		"ReadOnly lock":     {lock(simulator.LockLevelReadOnly), endpoint.CodeLocked, endpoint.ErrLocked},
		"taken address": {connectAfter(func(t *testing.T, clouds *endpointtest.Clouds) {
			clouds.Spec.PrivateIPAddress = connect(t, clouds).Snapshot().PrivateIPAddress
			clouds.Spec.EndpointID.Name = "second"
		}), endpoint.CodeAddressInUse, endpoint.ErrInUse},
		"quota": {connectAfter(func(t *testing.T, clouds *endpointtest.Clouds) {
			clouds.Simulator.LimitPrivateEndpoints(1)
			connect(t, clouds)
			clouds.Spec.EndpointID.Name = "second"
		}), endpoint.CodeQuotaExceeded, endpoint.ErrExhausted},
		"paused cluster": {connectAfter(func(t *testing.T, clouds *endpointtest.Clouds) {
			_, err := clouds.TiDB.BeginPauseCluster(t.Context(), clouds.Spec.NodeGroup.Cluster, nil)
			check(t, err)
		}), endpoint.CodeClusterPaused, endpoint.ErrInvalidState},
		"failed service": {connectAfter(func(t *testing.T, clouds *endpointtest.Clouds) {
			cluster := clouds.Simulator.AddCluster(simulator.Cluster{JustCreated: true}).ClusterID
			check(t, clouds.Simulator.FailService(cluster))
			clouds.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: cluster}
		}), endpoint.CodeServiceFailed, endpoint.ErrInvalidState},
		"revoked key": {connectAfter(func(t *testing.T, clouds *endpointtest.Clouds) {
			check(t, clouds.Simulator.RevokeAPIKey(clouds.Simulator.Account().APIKey.Public))
		}), endpoint.CodeAuthenticationFailed, endpoint.ErrAuthentication},
		"deadline": {func(t *testing.T, clouds *endpointtest.Clouds) error {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second)
			defer cancel()
			_, err := clouds.Client.Connect(ctx, clouds.Spec, nil)
			return err
		}, endpoint.CodeTimeout, endpoint.ErrInterrupted},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				err := test.fail(t, cloudsWith(t, simulator.TiDBCloudBehavior{ErrorFormat: simulator.ErrorFormatDetails}))
				checkCode(t, err, test.code, test.sentinel)
			})
		})
	}
}

func checkCode(t *testing.T, err error, code endpoint.Code, sentinel error) {
	t.Helper()
	if endpoint.CodeOf(err) != code || !errors.Is(err, code) || !errors.Is(err, sentinel) {
		t.Errorf("got code %q: %v; want %s and %q", endpoint.CodeOf(err), err, code, sentinel)
	}
}

// TestEveryCodeHasASentinelAndSurvivesEncoding uses a fleet member, which is encoded like the errors
// of fleets and reconciliations.
func TestEveryCodeHasASentinelAndSurvivesEncoding(t *testing.T) {
	t.Parallel()
	sentinels := []error{
		endpoint.ErrInvalidArgument, endpoint.ErrNotFound, endpoint.ErrAuthentication, endpoint.ErrPermission, endpoint.ErrTemporary,
		endpoint.ErrMismatch, endpoint.ErrUnusable, endpoint.ErrNotVerified, endpoint.ErrRateLimited, endpoint.ErrConflict, endpoint.ErrFailed,
		endpoint.ErrInvalidState, endpoint.ErrLocked, endpoint.ErrInUse, endpoint.ErrExhausted, endpoint.ErrRejected, endpoint.ErrInterrupted,
		endpoint.ErrUnexpected,
	}
	for _, code := range endpoint.PossibleCodeValues() {
		original := fmt.Errorf("wrapped: %w", &endpoint.Error{Op: "test", Err: code})
		data, err := json.Marshal(endpoint.FleetMember{Err: original})
		check(t, err)
		var decoded endpoint.FleetMember
		check(t, json.Unmarshal(data, &decoded))
		matches := 0
		for _, sentinel := range sentinels {
			if errors.Is(original, sentinel) {
				matches++
				checkCode(t, decoded.Err, code, sentinel)
			}
		}
		want := 1
		if code == endpoint.CodeRateLimited {
			want = 2 // it is also temporary
		}
		if matches != want {
			t.Errorf("%s matches %d sentinels, want %d", code, matches, want)
		}
	}
	checkCode(t, &endpoint.Error{Op: "test"}, endpoint.CodeUnexpected, endpoint.ErrUnexpected)
}
