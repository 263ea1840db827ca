package browser

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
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
	eventually(t, "pe to be PENDING", func() bool {
		if w.status("pe") == "PENDING" {
			return true
		}
		w.post("clock/advance", `{"duration":"10s"}`)
		b.eval(`new Promise(requestAnimationFrame)`, nil)
		return false
	})
	b.verdict("pe is being activated")
	b.until(firstJob + `.accepted`)
	b.review("activation")
	b.click("Cancel the remaining steps")
	b.until(`!document.querySelector('.progress') && !` + warnsBeforeClosing)
	b.settleUntil(w, isReady)
	b.quiet()
}

func TestRestartStopsNoJobThatOnlyWaits(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateDiscovered, "old", "pe")
	address := testport.Reserve(t)
	server := serveAt(t, address, w.sim)
	t.Cleanup(func() { stop(server) })
	b := open(t, server.URL+"/_sim/#/endpoints/old")
	b.click("Delete…")
	b.click("Delete old")
	b.until(isDeleting + ` && !` + firstJob + `.definition`)
	b.click("Accept…")
	b.click("Accept pe")
	b.until(savedJobs + `.some(job => job.accepted)`)
	stop(server)
	b.sees("Connection lost")
	restarted, err := simulator.Load(w.save(), &simulator.Options{Clock: simulator.Manual()})
	w.must(err)
	restarted.Advance(10 * time.Minute)
	server = serveAt(t, address, restarted)
	b.lacks("Connection lost")
	b.verdict("All endpoints are working")
	b.wantText(`document.querySelector('.message.bad, .progress')?.innerText ?? ''`, "")
}

func TestProgressCountsResultsDuringASlowRequest(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		state                simulator.EndpointState
		offer, start, during string
		after                string
	}{
		"accept":    {simulator.EndpointStateDiscovered, "Accept…", "Accept 2", "Pending", "1 of 2 done"},
		"delete":    {simulator.EndpointStateDiscovered, "Select all", "Delete 2", "Deleting", "1 of 2 done"},
		"re-create": {simulator.EndpointStateActive, "Select all", "Re-create 2", "Deleting", "0 of 2 done"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(test.state, "fast", "slow")
			b := open(t, w.page(""))
			b.click(test.offer)
			if name == "re-create" {
				b.click("Re-create…")
			}
			b.hold(`init?.body?.includes('privateEndpoints/slow')`)
			b.click(test.start)
			b.until(`window.held.length && document.querySelector('.rows').innerText.includes(` + quoted(test.during) + `)`)
			b.wantText(`document.querySelector('.progress [role=status]').innerText`, "0 of 2 done")
			w.settle()
			b.sees(test.after)
			b.lacks("this tab is trying to accept")
			b.quiet()
		})
	}
}
