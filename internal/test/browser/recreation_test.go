package browser

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const (
	isReady      = heading + ` === 'pe is ready for connections' && !document.querySelector('.panel').innerText.includes('when this tab has finished')`
	isUnfinished = heading + ` === 'The re-creation of pe did not finish'`
)

// addRejectedWithSettings adds the rejected endpoint pe, which has tags, a static IP address, a network
// interface name and a private DNS zone group. The returned function checks that pe has these settings.
func (w *world) addRejectedWithSettings() (wantSettings func()) {
	w.Helper()
	id, version := w.endpointID("pe"), "?api-version=2025-09-01"
	zone := strings.Replace(id, "privateEndpoints/pe", "privateDnsZones/example.internal", 1)
	w.send("PUT", zone+"?api-version=2024-06-01", `{"location":"global"}`)
	w.send("PUT", id+version, fmt.Sprintf(`{"location":"eastus2","tags":{"team":"orders"},"properties":{"subnet":{"id":%q},"customNetworkInterfaceName":"nic-orders",
			"ipConfigurations":[{"name":"static","properties":{"privateIPAddress":"10.0.0.50"}}],
			"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}`, w.subnet, w.cluster.ServiceID))
	w.settle()
	w.send("PUT", id+"/privateDnsZoneGroups/default"+version, fmt.Sprintf(`{"properties":{"privateDnsZoneConfigs":[{"name":"z","properties":{"privateDnsZoneId":%q}}]}}`, zone))
	w.accept("pe", w.cluster, "10.0.0.50")
	w.settle()
	w.command("RejectConnection", "endpointId", id)

	return func() {
		w.Helper()
		if got := w.address("pe"); got != "10.0.0.50" {
			w.Errorf("the IP address is %s, want 10.0.0.50", got)
		}
		for path, wanted := range map[string][]string{id: {`"team":"orders"`, `/networkInterfaces/nic-orders"`}, id + "/privateDnsZoneGroups/default": {zone, `"properties":{"provisioningState":"Succeeded","privateDnsZoneConfigs"`}} {
			var document struct{ Body json.RawMessage }
			w.get("documents?path="+url.QueryEscape(path+version), &document)
			for _, want := range wanted {
				if !strings.Contains(string(document.Body), want) {
					w.Errorf("%s is missing in %s", want, document.Body)
				}
			}
		}
	}
}

func TestRecreationKeepsSettings(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		wantSettings := w.addRejectedWithSettings()
		b := open(t, w.page("#/endpoints/pe"))
		release := b.hold(deletes + ` && init.body.includes('/privateEndpoints/')`)
		b.click("Delete and re-create")
		b.settleUntil(w, `window.held.length`)
		b.wantText(`String(`+firstJob+`.definition?.body.tags.team)`, "orders") // a reload must find the settings
		release()
		b.settleUntil(w, isReady)
		wantSettings()
		b.quiet()
	})
}

// TestFailedRecreationCanBeRetried lets each attempt get one step further.
func TestFailedRecreationCanBeRetried(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		wantSettings := w.addRejectedWithSettings()
		b := open(t, w.page("#/endpoints/pe"))
		b.click("Delete and re-create")
		b.until(isDeleting)
		w.post("commands/LimitPrivateEndpoints", `{"most":0,"full":true}`)
		b.settleUntil(w, isUnfinished)
		b.run(chromedp.Reload())
		b.until(isUnfinished + ` && ` + warnsBeforeClosing)
		b.sees(`"team": "orders"`)

		w.post("commands/LimitPrivateEndpoints", `{"most":0}`)
		release := b.hold(stateReads) // the list misses the endpoint that the second attempt leaves
		for _, attempt := range []struct{ fault, cause string }{
			{`{"method":"PUT","status":409}`, "Azure returned an error: Conflict"},
			{`{"method":"PUT","later":true}`, "Azure failed to create the private endpoint."},
			{`{"method":"PUT","path":"privateDnsZoneGroups/*","status":403}`, "Azure returned an error: Forbidden"},
			{`{"method":"PUT","path":"privateDnsZoneGroups/*","later":true}`, "Azure failed to create the private DNS zone group."},
		} {
			w.post("faults", attempt.fault)
			b.click("Retry")
			b.settleUntil(w, `document.querySelector('.panel .cause').innerText.startsWith(`+quoted(attempt.cause)+`)`)
		}
		release()
		b.click("Retry")
		b.settleUntil(w, isReady+` && !`+warnsBeforeClosing)
		wantSettings()
		if got := w.deletions(); len(got) != 2 {
			t.Errorf("the deletions are %q, want one in each cloud", got)
		}
		b.quiet()
	})
}

// restartable serves the simulator at a fixed address. The returned function restarts the server
// with a saved state, while the tab is re-creating pe.
func (w *world) restartable() (restart func(b *tab, state *bytes.Buffer)) {
	address := testport.Reserve(w.T)
	server := serveAt(w.T, address, w.sim)
	w.Cleanup(func() { stop(server) })
	w.base = server.URL
	return func(b *tab, state *bytes.Buffer) {
		w.Helper()
		stop(server)
		b.sees("Connection lost")
		restarted, err := simulator.Load(state, &simulator.Options{Clock: simulator.Manual()})
		w.must(err)
		server, w.sim = serveAt(w.T, address, restarted), restarted
		b.sees("The server restarted, which stopped the changes to pe.")
	}
}

func (w *world) save() *bytes.Buffer {
	w.Helper()
	var state bytes.Buffer
	w.must(w.sim.Save(&state))
	return &state
}

// TestRecreationSurvivesARestart restarts the server while neither cloud has the endpoint.
func TestRecreationSurvivesARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	restart := w.restartable()
	wantSettings := w.addRejectedWithSettings()
	w.post("faults", `{"method":"PUT","status":503,"times":-1}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, `document.body.innerText.includes('Could not re-create pe yet')`)

	restart(b, w.save())
	b.until(isUnfinished)
	b.click("Retry")
	b.settleUntil(w, isReady)
	wantSettings()
}

func TestRetryReplacesARestoredEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	restart := w.restartable()
	w.connect("pe", w.cluster, "10.0.0.99")
	broken := w.save()
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(isDeleting)

	restart(b, broken)
	b.until(isUnfinished)
	b.click("Retry")
	b.settleUntil(w, isReady+` && !`+warnsBeforeClosing)
}

func TestRetryKeepsARestoredEndpointThatWorks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	restart := w.restartable()
	w.connect("pe", w.cluster, "")
	working := w.save()
	w.command("RejectConnection", "endpointId", w.endpointID("pe"))
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(isDeleting)

	restart(b, working)
	b.until(isReady)
	b.click("Retry")
	b.sees("Could not re-create pe. It was accepted or re-created after you selected it.")
	if w.settle(); !w.opens("pe") {
		t.Error("pe no longer works")
	}
}

const isNameTaken = `document.querySelector('.panel .cause').innerText.startsWith('Another endpoint now has its name.')`

func TestRecreationStopsIfItsNameIsTaken(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addRejectedWithSettings()
	w.post("faults", `{"method":"PUT","status":503,"times":-1}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, `document.body.innerText.includes('Could not re-create pe yet')`)
	release := b.hold(`url.endsWith('/snapshot')`)
	b.until(`window.held.length`)
	w.sim.ClearFaults()
	w.create("pe", w.cluster.ServiceID)
	release()
	b.settleUntil(w, isUnfinished+` && `+isNameTaken)
	b.wantText(`String(`+firstJob+`.definition.body.tags?.team)`, "orders")
	b.quiet()
}

func TestRetryLeavesAnotherEndpointAlone(t *testing.T) {
	t.Parallel()
	for name, rejected := range map[string]bool{"pending": false, "rejected": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			wantSettings := w.addRejectedWithSettings()
			w.post("faults", `{"method":"PUT","status":409}`)
			b := open(t, w.page("#/endpoints/pe"))
			b.click("Delete and re-create")
			b.settleUntil(w, isUnfinished)
			b.load(w.page("#/new/" + w.cluster.NodeGroupID))
			b.fill("#name", "pe")
			b.sees("An endpoint with this name already exists.")

			w.create("pe", w.cluster.ServiceID)
			w.settle()
			if rejected {
				w.command("RejectConnection", "endpointId", w.endpointID("pe"))
			}
			b.load(w.page("#/endpoints/pe"))
			b.click("Retry")
			b.until(isUnfinished + ` && ` + isNameTaken)

			w.deletes("pe")
			w.settle()
			b.click("Retry")
			b.settleUntil(w, isReady+` && !`+warnsBeforeClosing)
			wantSettings()
			b.quiet()
		})
	}
}

func TestRecreationNeedsRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "pe", "other")
	w.connect("replaced", w.cluster, "")
	w.deletes("replaced")
	w.settle()
	w.create("replaced", w.cluster.ServiceID)
	w.settle()
	b := open(t, w.page("#/endpoints/pe"))
	for _, limit := range []string{`{"most":2}`, `{"most":0,"full":true}`} {
		w.post("commands/LimitPrivateEndpoints", `{"most":3}`) // the deletion makes room
		b.sees("Delete and re-create")
		w.post("commands/LimitPrivateEndpoints", limit)
		b.sees("The endpoint cannot be re-created. Its virtual network is full.")
		b.lacks("Delete and re-create")
	}
	b.load(w.page(""))
	b.sees("2 cannot be re-created")
	b.click("Repair…")
	b.click("Repair replaced")
	b.settleUntil(w, heading+` === '1 of 3 endpoints works'`)
	b.quiet()
}

func TestUnfinishedRecreationsCanBeDiscarded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "one", "three", "two")
	w.must(w.sim.InjectFault(simulator.Fault{Method: "PUT", Status: 409, Times: 3}))
	b := open(t, w.page(""))
	b.click("Re-create…")
	b.click("Re-create 3")
	b.settleUntil(w, `document.querySelector('.progress').innerText.startsWith('3 re-creations did not finish')`)
	b.click("three")
	b.verdict("The re-creation of three did not finish")
	b.click("Discard settings…")
	b.verdict("Discard the settings of three?")
	b.click("Discard settings")
	b.sees("This tab keeps the settings of one, two.")
	b.click("Retry")
	b.settleUntil(w, heading+` === 'All endpoints are working' && !`+warnsBeforeClosing)
	b.until(names + `.join() === 'one,two'`)
	b.quiet()
}

func TestRecreationIsOfferedOnlyIfItCanSucceed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	paused, deleted := w.sim.AddCluster(simulator.Cluster{}), w.sim.AddCluster(simulator.Cluster{})
	w.connect("orphaned", deleted, "")
	w.connect("asleep", paused, "")
	w.command("RejectConnection", "endpointId", w.endpointID("asleep"))
	w.command("PauseCluster", "clusterId", paused.ClusterID)
	w.send("DELETE", "/v1beta1/clusters/"+deleted.ClusterID, "null")
	w.settle()
	b := open(t, w.page(""))
	wantButtons := func(want ...string) {
		t.Helper()
		var got []string
		b.eval(`[...document.querySelectorAll('.panel :is(.do, .todo) button')].map(e => e.innerText)`, &got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("buttons (-want +got):\n%s", diff)
		}
	}
	b.verdict("0 of 2 endpoints work")
	wantButtons("Delete…")
	b.click("orphaned")
	b.sees("The endpoint cannot be re-created. Its cluster or service was deleted.")
	wantButtons("Delete…")
	b.click("Select asleep")
	b.verdict("1 endpoint selected")
	wantButtons("Delete asleep")
	b.click("asleep")
	b.click("Resume the cluster")
	b.click("Skip the wait")
	b.sees("Delete and re-create")
	b.quiet()
}

func TestRetryKeepsSettingsThatAnEarlierAttemptLacks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	wantSettings := w.addRejectedWithSettings()
	w.post("faults", `{"method":"PUT","path":"privateDnsZoneGroups/*","status":403}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, isUnfinished)
	w.command("RejectConnection", "endpointId", w.endpointID("pe"))
	b.until(`/Rejected\s+TiDB Cloud\s+not accepted yet/.test(document.querySelector('.panel').innerText)`) // Retry acts on what the panel shows

	release := b.hold(secondSnapshot)
	b.click("Retry")
	b.until(`window.held.length`)
	w.mergeTags(`{"cost":"shared"}`) // the kept settings would undo this change
	w.settle()
	release()
	b.settleUntil(w, isReady)
	wantSettings()
	w.wantTags(map[string]string{"team": "orders", "cost": "shared"})
	b.quiet()
}

// TestRepairLeavesAnotherClientsWorkAlone lets another client repair or replace a failed endpoint first.
func TestRepairLeavesAnotherClientsWorkAlone(t *testing.T) {
	t.Parallel()
	fail := func(w *world) {
		w.command("FailNextOperation", "resourceId", w.endpointID("pe"))
		w.create("pe", w.cluster.ServiceID)
	}
	for name, test := range map[string]struct {
		other   func(*world)
		message string
	}{
		"repaired": {func(w *world) { w.create("pe", w.cluster.ServiceID) }, "Repaired pe."},
		"deleted":  {func(w *world) { w.deletes("pe") }, "The endpoint no longer exists."},
		"replaced": {func(w *world) { w.deletes("pe"); w.settle(); fail(w) }, "Another endpoint now has its name."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			fail(w)
			w.settle()
			b := open(t, w.page("#/endpoints/pe"))
			b.sees("Repair and accept")
			shown := b.recordMessages()
			release := b.hold(`url.endsWith('/snapshot') || ` + stateReads) // the list must not show the other client's changes
			b.click("Repair and accept")
			b.until(`window.held.length`)
			test.other(w)
			w.settle()
			w.post("faults", `{"method":"PUT","status":403,"times":-1}`) // the tab must not send one
			release()
			b.settleUntil(w, `messages.has(`+quoted(test.message)+`) || document.querySelector('.message .bad')`)
			shown(test.message)
			b.quiet()
		})
	}
}

// TestTabIsNeededWhileItHasTheOnlySettings re-creates an endpoint that TiDB Cloud does not have to accept.
func TestTabIsNeededWhileItHasTheOnlySettings(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	account := strings.Replace(w.endpointID("pe"), "Network/privateEndpoints/pe", "Storage/storageAccounts/data1", 1)
	w.send("PUT", account+"?api-version=2025-01-01", `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`)
	w.settle()
	w.send("PUT", w.endpointID("pe")+"?api-version=2025-09-01", strings.Replace(w.ownedBody("team"), strconv.Quote(w.cluster.ServiceID), strconv.Quote(account)+`,"groupIds":["blob"]`, 1))
	w.settle()
	w.post("faults", `{"method":"PUT","later":true}`)
	b := open(t, w.page("#/endpoints"))
	b.click("Select pe")
	b.click("Re-create…")
	b.click("Re-create pe")
	b.settleUntil(w, firstJob+`?.error`)
	b.wantText(`String(`+warnsBeforeClosing+`)`, "true")
}
