package fleetfile_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	shared "github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// cloudsToPrune returns clouds in which the fleet shop owns the endpoints orders and tidb, and another team owns a third.
// The function prunes tidb within a timeout.
func cloudsToPrune(t *testing.T) (*shared.Clouds, func(time.Duration) error) {
	w := shared.New(t, shared.Options{Record: true})
	owned := map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: w.Cluster.ClusterID}
	for name, tags := range map[string]map[string]string{"orders": owned, "tidb": owned, "theirs": nil} {
		_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: name, SubnetID: w.Spec.SubnetID.String(), Tags: tags})
		shared.Check(t, err)
	}
	text := fmt.Sprintf("{name: shop, endpoints: [{endpoint: orders, cluster: %q, subnet: %s}]}", w.Cluster.ClusterID, w.Spec.SubnetID)
	return w, func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		file, err := fleetfile.Read(strings.NewReader(text))
		shared.Check(t, err)
		plan, err := fleetfile.NewPlan(ctx, w.Client, file, &fleetfile.PlanOptions{Prune: true})
		shared.Check(t, err)
		_, err = plan.Apply(ctx, nil)
		return err
	}
}

func TestShortDeadlineStillWaitsForStaleReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, prune := cloudsToPrune(t)
		shared.Check(t, w.Sim.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		w.RemoveTags(t, ownertag.Fleet, ownertag.Cluster)
		if err := prune(3 * time.Minute); !errors.Is(err, endpoint.ErrMismatch) || w.Active(t) != 3 {
			t.Errorf("got the error %v and %d active endpoints, want ErrMismatch and 3", err, w.Active(t))
		}
	})
}

func TestDeadlineBeforeTheDeletionsIsRejectedAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, prune := cloudsToPrune(t)
		start, from := time.Now(), len(w.Sim.Journal())
		err := prune(2 * time.Minute)
		var rejection *endpoint.Error
		if !errors.Is(err, endpoint.ErrInvalidArgument) || !errors.As(err, &rejection) || time.Since(start) > time.Minute || w.ChangesSince(from) != nil {
			t.Fatalf("got the error %v after %s and the changes %v, want only a rejection", err, time.Since(start), w.ChangesSince(from))
		}
		var minutes time.Duration
		_, err = fmt.Sscanf(rejection.Remedy, "raise the context's timeout to %d minutes", &minutes)
		shared.Check(t, err)
		if err := prune(minutes * time.Minute); err != nil || w.Active(t) != 2 {
			t.Errorf("got the error %v and %d active endpoints after the remedy, want 2", err, w.Active(t))
		}
	})
}
