package browser

import "testing"

// holdEvents makes every event repeat the current status until release is called.
const holdEvents = `new Promise(done => {
	const stream = new EventSource('/_sim/events'), real = Object.getOwnPropertyDescriptor(MessageEvent.prototype, 'data');
	stream.onmessage = ({data}) => {
		stream.close();
		Object.defineProperty(MessageEvent.prototype, 'data', {get: () => data});
		window.release = () => { Object.defineProperty(MessageEvent.prototype, 'data', real); };
		done();
	};
})`

func TestJobsDoNotContinueInAResetStateBeforeItsEventArrives(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	w.connect("pe", w.cluster, "")
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete…")
	b.click("Delete pe")
	b.until(isDeleting)
	b.click("Reset…")
	b.eval(holdEvents, nil)
	b.click("Reset simulator")
	b.lacks("Reset simulator")
	// A job would finish within these round trips.
	b.eval(`(async () => { for (let i = 0; i < 30; i++) await fetch('/_sim/snapshot'); release(); })()`, nil)
	w.post("clock/advance", `{"duration":"1s"}`)
	b.sees("The simulator state was replaced, which canceled the changes to pe.")
	b.quiet()
}
