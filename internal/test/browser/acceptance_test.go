package browser

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestFailedAcceptanceIsReportedAsAFailure(t *testing.T) {
	t.Parallel()
	const cause = "TiDB Cloud could not accept it. Reason: no capacity"
	for name, test := range map[string]struct {
		state        simulator.EndpointState
		endpoints    []string
		offer, start string
		want         string
	}{
		"re-create": {simulator.EndpointStateRejected, []string{"one"}, "Re-create…", "Re-create one", "Could not re-create one. " + cause},
		"accept":    {simulator.EndpointStateDiscovered, []string{"one", "two"}, "Accept…", "Accept 2", "Accepted two. 1 of 2 failed: one. " + cause},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(test.state, test.endpoints...)
			w.must(w.sim.FailNextAcceptance(w.cluster.ClusterID, "no capacity"))
			b := open(t, w.page(""))
			b.click(test.offer)
			b.click(test.start)
			b.settleUntil(w, `document.querySelector('.message').innerText === `+quoted(test.want))
			b.review("failed-acceptance-" + name)
			b.quiet()
		})
	}
}

func TestCancelingDuringActivationLeavesNothingUnfinished(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "pe")
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	for began := time.Now(); w.status("pe") != "PENDING" && time.Since(began) < patience; {
		w.post("clock/advance", `{"duration":"10s"}`)
		b.eval(`new Promise(requestAnimationFrame)`, nil)
	}
	b.verdict("pe is being activated")
	b.until(firstJob + `.accepted`)
	b.review("activation")
	b.click("Cancel the remaining steps")
	b.until(`!document.querySelector('.progress') && !` + warnsBeforeClosing)
	b.settleUntil(w, isReady)
	b.quiet()
}
