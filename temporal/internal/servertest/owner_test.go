package servertest

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// ownedBy checks the owner that Azure records for a spec's endpoint.
func (w *world) ownedBy(ctx context.Context, spec endpoint.Spec, want string) {
	w.t.Helper()
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim})
	w.must(err)
	found, err := clouds.Azure.GetPrivateEndpoint(ctx, spec.ID(), nil)
	w.must(err)
	if got := ownertag.In(found.Tags); got != want {
		w.t.Errorf("the owner is %q, want %q", got, want)
	}
}

// mismatched waits until the only member of a fleet has failed because the endpoint is not its own.
func (w *world) mismatched(ctx context.Context, key string) {
	w.t.Helper()
	w.untilOf(ctx, key, func(s temporal.Status) bool { return s.Failed == 1 && s.Pending == 0 })
	members, err := w.fleets.Members(ctx, key, nil)
	w.must(err)
	if len(members) != 1 || !errors.Is(members[0].Err(), endpoint.ErrMismatch) {
		w.t.Fatalf("got %+v, want one member with ErrMismatch", members)
	}
}

// undisturbed checks that nothing has been deleted in either cloud, and that one endpoint is connected.
func (w *world) undisturbed() {
	w.t.Helper()
	for _, entry := range w.sim.Journal().Requests() {
		if entry.Method == http.MethodDelete {
			w.t.Errorf("a request deleted %s", entry.Path)
		}
	}
	w.check(1)
}

func TestOwnersAndHandovers(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	w.here()
	nobody := w.specs(1, 1)[0]
	payments, orders := nobody, nobody
	payments.Owner, orders.Owner = "portal/payments", "portal/orders"
	settle := func(key string, spec endpoint.Spec) {
		t.Helper()
		w.must(w.fleets.Set(ctx, key, spec))
		w.untilOf(ctx, key, ready(1))
		w.ownedBy(ctx, spec, spec.Owner)
	}

	// A new endpoint has the spec's owner, and its fleet rejects another owner's spec.
	settle("payments", payments)
	if err := w.fleets.Set(ctx, "payments", orders); !errors.Is(err, endpoint.ErrMismatch) {
		t.Errorf("Set with another owner returned %v, want ErrMismatch", err)
	}

	// Another fleet can neither manage nor delete the endpoint.
	w.must(w.fleets.Set(ctx, "orders", orders))
	w.mismatched(ctx, "orders")
	w.must(w.fleets.Remove(ctx, "orders", orders.ID()))
	w.mismatched(ctx, "orders")
	w.must(w.fleets.Release(ctx, "orders", orders.ID()))

	// A handover that is pending when the workflow closes takes place after the restart.
	orders.AdoptFrom = payments.Owner
	w.must(w.fleets.Pause(ctx, "orders"))
	w.must(w.fleets.Set(ctx, "orders", orders))
	w.terminate(ctx, "orders")
	w.must(w.restartAndResume(ctx, "orders"))
	w.untilOf(ctx, "orders", ready(1))
	w.ownedBy(ctx, orders, orders.Owner)

	// The former owner cannot delete the endpoint.
	w.must(w.fleets.Remove(ctx, "payments", payments.ID()))
	w.mismatched(ctx, "payments")
	w.must(w.fleets.Release(ctx, "payments", payments.ID()))

	// It takes the endpoint back. The other fleet still has AdoptFrom, but hands over only once, even in a new run.
	payments.AdoptFrom = orders.Owner
	settle("payments", payments)
	w.terminate(ctx, "orders")
	w.must(w.fleets.Restart(ctx, "orders"))
	w.mismatched(ctx, "orders")
	w.ownedBy(ctx, payments, payments.Owner)
	w.must(w.fleets.Release(ctx, "orders", orders.ID()))

	// Within one fleet, the owner gives up the endpoint, and another owner adopts and deletes it.
	nobody.AdoptFrom = payments.Owner
	settle("payments", nobody)
	orders.Adopt, orders.AdoptFrom = true, ""
	settle("payments", orders)
	w.undisturbed()
	w.must(w.fleets.Remove(ctx, "payments", orders.ID()))
	w.untilOf(ctx, "payments", ready(0))
	w.check(0)
}
