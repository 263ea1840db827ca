package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// unregister deletes an endpoint's registration in TiDB Cloud, and waits until it is gone.
func (w *world) unregister(name string) {
	w.Helper()
	c := w.registration(name)
	w.send("DELETE", "/v1beta1/clusters/"+c.ClusterID+"/tidbNodeGroups/"+c.NodeGroupID+"/privateEndpointConnections/"+c.ID, "null")
	w.settle()
}

// TestAnotherClientIsFaster holds one request of the tab while another client makes the same change.
func TestAnotherClientIsFaster(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	const (
		planning      = `url.endsWith('/snapshot')`
		unregistering = deletes + ` && init.body.includes('/v1beta1')`
		accepting     = `init?.body?.includes('"POST"')`
	)
	unregister := func(w *world) { w.unregister("pe") }
	remove := func(w *world) {
		w.deletes("pe")
		w.unregister("pe")
	}
	accept := func(w *world) { w.accept("pe", w.cluster, w.address("pe")) }
	for name, test := range map[string]struct {
		state               simulator.EndpointState
		panel, button, held string
		other               func(*world)
		message, status     string
	}{
		"clean up, before the plan":     {simulator.EndpointStateRejected, "#/clean", "Delete pe", planning, remove, "pe was already deleted.", ""},
		"clean up, after the plan":      {simulator.EndpointStateRejected, "#/clean", "Delete pe", secondSnapshot, remove, "pe was already deleted.", ""},
		"clean up, during the request":  {simulator.EndpointStateGone, "#/clean", "Delete pe", unregistering, unregister, "pe was already deleted.", ""},
		"re-create, before the plan":    {simulator.EndpointStateRejected, "#/endpoints/pe", "Delete and re-create", planning, remove, "pe was already deleted.", ""},
		"re-create, during the request": {simulator.EndpointStateWrongAddress, "#/endpoints/pe", "Delete and re-create", unregistering, unregister, "Re-created pe.", "ACTIVE"},
		"re-create, during acceptance":  {simulator.EndpointStateRejected, "#/endpoints/pe", "Delete and re-create", accepting, accept, "Re-created pe.", "ACTIVE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(test.state, "pe")
			b := open(t, w.page(test.panel))
			shown, release := b.recordMessages(), b.hold(test.held)
			b.click(test.button)
			b.settleUntil(w, `window.held.length`)
			test.other(w)
			if test.held == planning {
				b.sees("No endpoints yet")
			}
			release()
			b.settleUntil(w, `messages.has(`+quoted(test.message)+`) || document.querySelector('.message .bad')`)
			shown(test.message)
			if got := w.status("pe"); got != test.status {
				t.Errorf("the registration is %q, want %q", got, test.status)
			}
			b.quiet()
		})
	}
}

// TestRepeatedRequestLeavesANamesakeAlone replaces the endpoint between two attempts of a request. The page
// itself throttles the first attempt, so that the test decides when the second can begin.
func TestRepeatedRequestLeavesANamesakeAlone(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		method  string
		buttons []string
	}{
		"accept":    {"POST", []string{"Accept…", "Accept pe"}},
		"accepted":  {"POST", []string{"Accept…", "Accept pe"}},
		"repair":    {"POST", []string{"pe", "Repair and accept"}},
		"wizard":    {"POST", []string{"pe", "Verify and accept", "Accept endpoint"}},
		"delete":    {"DELETE", []string{"pe", "Delete…", "Delete pe"}},
		"re-create": {"DELETE", []string{"Select pe", "Re-create…", "Re-create pe"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, &simulator.Options{Clock: simulator.Speed(60), Seed: 1}) // the wizard tries again only if the clock runs
			if name == "repair" {
				w.command("FailNextOperation", "resourceId", w.endpointID("pe"))
			}
			w.create("pe", w.cluster.ServiceID)
			w.settle()
			b := open(t, w.page(""))
			b.eval(`window.real = fetch, void (window.fetch = (url, init) => {
				if (window.release || !init?.body?.includes('"`+test.method+`"') || init.body.includes('validateOnly')) return real(url, init);
				return new Promise(done => { window.release = () => done(Response.json({status: 429, body: {}})); });
			})`, nil)
			for _, button := range test.buttons {
				b.click(button)
			}
			b.settleUntil(w, `window.release`)
			w.deletes("pe")
			w.settle()
			want, taken := "DISCOVERED", rowStates+` === 'Active'`
			if name == "accepted" { // by the other client
				want, taken = "ACTIVE", `document.querySelector('.message').innerText.includes('Accepted pe')`
				w.connect("pe", w.cluster, "")
			} else {
				w.create("pe", w.cluster.ServiceID) // equal settings do not make it the job's
			}
			w.settle()
			b.eval(`release()`, nil)
			b.until(`document.querySelector('.message.bad') || ` + taken)
			b.wantText(`document.querySelector('.message').innerText.split('. ').at(-1)`, "Another endpoint now has its name.")
			if got := w.status("pe"); got != want {
				t.Errorf("the registration is %q, want %s", got, want)
			}
		})
	}
}

// TestRecreationContinuesWithAnotherTabsEndpoint hides from the tab that the old endpoint was ever missing.
func TestRecreationContinuesWithAnotherTabsEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.connect("pe", w.cluster, "10.0.0.99")
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(firstJob + `.steps[0] === 'WaitForEndpoint'`)
	shown, release := b.recordMessages(), b.hold(`url.endsWith('/snapshot')`)
	w.post("clock/advance", `{"duration":"1ms"}`)
	b.until(`window.held.length`)
	w.unregister("pe")
	w.create("pe", w.cluster.ServiceID)
	release()
	b.settleUntil(w, isIdle)
	shown("Re-created pe.")
	w.wantDeleted("pe")
	b.quiet()
}
