package regression

import (
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// wantCode fails the test unless err has the code. An empty code requires success.
func wantCode(t *testing.T, err error, want endpoint.Code) {
	t.Helper()
	if got := endpoint.CodeOf(err); got != want || (err == nil) != (want == "") {
		t.Errorf("got code %q, want %q; the error is: %v", got, want, err)
	}
}

// wantText fails the test unless the error's message contains a text.
func wantText(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one that contains %q", err, want)
	}
}

// wantWarning fails the test unless a finalizer's message contains a text. An empty text requires no message.
func wantWarning(t *testing.T, result endpoint.Reconciliation, want string) {
	t.Helper()
	if !strings.Contains(result.Message, want) || want == "" && result.Message != "" {
		t.Errorf("got warning %q, want %q", result.Message, want)
	}
}

// wantWorking fails the test unless the same connection is still ready in both clouds.
func (w testbed) wantWorking(seen endpoint.EndpointSnapshot) {
	w.t.Helper()
	if !w.works(seen) {
		w.t.Errorf("registration %q of endpoint %s does not work", seen.Connection.ID, seen.ID.Name)
	}
}

// wantClouds waits for operations in progress, and compares all private endpoints and registrations.
// Each name is followed by its connection status in Azure and by its states in TiDB Cloud, as in
// "orders: Approved ACTIVE; reports: FAILED".
func (w testbed) wantClouds(want string) {
	w.t.Helper()
	time.Sleep(time.Hour)
	now, states := w.Simulator.Snapshot(), map[string]string{}
	for _, pe := range now.PrivateEndpoints {
		states[path.Base(pe.ID)] += " " + pe.ConnectionStatus
	}
	for _, c := range now.Connections {
		states[path.Base(c.EndpointID)] += " " + c.State
	}
	var got []string
	for name, state := range states {
		got = append(got, name+":"+state)
	}
	wantList(w.t, "the clouds have", got, want)
}

// wantNothingLeft fails the test unless both clouds are empty now.
func (w testbed) wantNothingLeft() {
	w.t.Helper()
	if left := w.remains(); left != "" {
		w.t.Errorf("%s remain", left)
	}
}

// wantMembers compares all members of a fleet, as in "orders: ready; reports: removing Mismatch".
func wantMembers(t *testing.T, fleet *endpoint.Fleet, want string) {
	t.Helper()
	var got []string
	for _, m := range fleet.Members() {
		text := m.Spec.EndpointID.Name + ":"
		if m.Removing {
			text += " removing"
		}
		switch {
		case m.Err != nil:
			text += " " + string(endpoint.CodeOf(m.Err))
		case m.Ready:
			text += " ready"
		default:
			text += " in progress"
		}
		got = append(got, text)
	}
	wantList(t, "the fleet has", got, want)
}

func wantNoMembers(t *testing.T, fleet *endpoint.Fleet) {
	t.Helper()
	wantMembers(t, fleet, "")
}

// wantFindings compares all findings of an audit, and the clouds in which each is safe to delete, as in
// "orders: Dead, safe in azure; reports: NotRegistered".
func wantFindings(t *testing.T, audit *endpoint.Audit, want string) {
	t.Helper()
	if audit == nil {
		t.Fatal("the audit has no result")
	}
	var got []string
	for _, f := range audit.Findings {
		text := path.Base(f.EndpointID) + ": " + string(f.Kind)
		for _, cloud := range f.SafeToDelete {
			text += ", safe in " + string(cloud)
		}
		got = append(got, text)
	}
	wantList(t, "the audit found", got, want)
}

func wantList(t *testing.T, what string, items []string, want string) {
	t.Helper()
	slices.Sort(items)
	if got := strings.Join(items, "; "); got != want {
		t.Errorf("%s %q, want %q", what, got, want)
	}
}

// wantOnlyARegistration stops the test unless the private endpoint is gone and its registration remains.
func (w testbed) wantOnlyARegistration() {
	w.t.Helper()
	if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.registrations() != 1 {
		w.t.Fatalf("%q remain, want only a registration", w.remains())
	}
}

func (w testbed) wantNoRegistration(spec endpoint.Spec) {
	w.t.Helper()
	for _, c := range w.Simulator.Snapshot().Connections {
		if strings.EqualFold(c.EndpointID, spec.EndpointID.String()) {
			w.t.Errorf("no error was reported, but registration %s of %s is still %s", c.ID, spec.EndpointID.Name, c.State)
		}
	}
}

// wantDeletions compares the number of successful DELETE requests, including those of the test's setup.
func (w testbed) wantDeletions(want int) {
	w.t.Helper()
	if got := w.deletions(); got != want {
		w.t.Errorf("got %d deletions, want %d", got, want)
	}
}

// wantConnected requires that the testbed's endpoint is the fleet's only member and works, or, if
// connected is false, that the fleet and both clouds are empty.
func (w testbed) wantConnected(fleet *endpoint.Fleet, connected bool) {
	w.t.Helper()
	if !connected {
		wantNoMembers(w.t, fleet)
		w.wantNothingLeft()
		return
	}
	wantMembers(w.t, fleet, "tidb: ready")
	w.wantClouds("tidb: Approved ACTIVE")
}

// wantReleaseIgnored fails the test if Release drops the member.
func wantReleaseIgnored(t *testing.T, fleet *endpoint.Fleet, id privatelink.PrivateEndpointID) {
	t.Helper()
	if n := fleet.Release(id); n != 0 {
		t.Errorf("Release dropped %d members, want 0", n)
	}
}

// wantTag compares a tag of the testbed's private endpoint.
func (w testbed) wantTag(name, want string) {
	w.t.Helper()
	if got := w.privateEndpoint().Tags[name]; got != want {
		w.t.Errorf("the private endpoint has the tag %s=%q, want %q", name, got, want)
	}
}

// wantKept fails the test if the testbed's private endpoint has been re-created since an earlier read.
func (w testbed) wantKept(before privatelink.PrivateEndpoint) {
	w.t.Helper()
	if w.privateEndpoint().NetworkInterfaceID != before.NetworkInterfaceID {
		w.t.Error("the private endpoint was deleted and re-created")
	}
}
