package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Reconcile accepts an endpoint that somebody has re-created. The object is renamed before the endpoint is ready.
func TestFinalizerDeletesAnAdoptedEndpointThatIsNotReady(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		state := w.reconciled(w.Spec, "")
		w.disconnect(w.Spec)
		time.Sleep(time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		_, state = w.callUntil((*endpoint.Client).Reconcile, w.Spec, state, endpoint.ActionAccept)

		w.finalize(withAnotherName(w.Spec), state)
		w.wantNothingLeft()
	})
}

// Reconcile has seen its own registration only as PENDING. A neighbor then reuses the name, and leaves a registration.
func TestFinalizerSparesASuccessorOfAPendingRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionWaitUntilActive)
		time.Sleep(time.Hour)
		w.disconnect(w.Spec)
		theirs := w.connect(w.inAnotherNetwork())
		w.deleteInAzure(theirs.ID)
		time.Sleep(time.Hour)

		w.finalizeWithWarning(withAnotherName(w.Spec), state, warnRegisteredAgain)
		w.wantActive(theirs.Connection.ID)
	})
}
