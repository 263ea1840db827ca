package owner

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// shown returns a read in which a working endpoint differs in the ways that words lists.
func shown(words string) decide.Situation {
	now := step{spec: specAt("g1", "a"), subnet: "a", nic: "n1", registration: "r1"}.evidence().Now
	e := &now.Endpoint
	changes := map[string]func(){
		"absent":       func() { *e = model.EndpointSnapshot{Connection: e.Connection} },
		"unlisted":     func() { e.Connection = model.Connection{} },
		"reregistered": func() { e.Connection.ID = "r2" },
		"recorded":     func() { now.Recorded = "r1" },
		"recreated":    func() { e.NetworkInterfaceID = "/interfaces/n2" },
		"outdated":     func() { now.Pair(model.Pairing{Registration: e.Connection.ID, Gone: true}) },
		"deleted":      func() { now.Begin(model.ActionDeleteEndpoint) },
		"otherSubnet":  func() { e.SubnetID.Name = "b" },
		"otherService": func() { e.ServiceID = "/services/g2" },
		"otherRegion": func() {
			e.Region = "eastus2"
			now.Service.Region = "japaneast"
		},
		"noServiceID": func() { now.Service.ResourceID = "" },
		"Pending":     func() { e.ConnectionStatus = privatelink.ConnectionStatusPending },
		"Rejected":    func() { e.ConnectionStatus = privatelink.ConnectionStatusRejected },
		"PENDING":     func() { e.Connection.Status = model.StatusPending },
		"DISCOVERED":  func() { e.Connection.Status = model.StatusDiscovered },
	}
	for word := range strings.FieldsSeq(words) {
		changes[word]()
	}
	return now
}

func identityOf(reads ...string) (id Identity) {
	for _, words := range reads {
		now := shown(words)
		id = id.After(now.Endpoint, now.Service)
	}
	return id
}

// checkDecision compares a decision with the name of an action, or with a part of a mismatch error.
func checkDecision(t *testing.T, name string, action model.Action, err error, want string) {
	t.Helper()
	matches := string(action) == want
	if err != nil {
		matches = action == model.ActionNone && errors.Is(err, failure.ErrMismatch) && strings.Contains(err.Error(), want)
	}
	if !matches {
		t.Errorf("%s: got %s, %v; want %q", name, string(action), err, want)
	}
}

func TestIdentityAfter(t *testing.T) {
	t.Parallel()
	subnet := specAt("g1", "a").SubnetID
	working := Identity{read: true, Subnet: subnet, Registration: "r1", Registered: true}
	for name, test := range map[string]struct {
		got, want Identity
	}{
		"nothing":                   {identityOf("absent unlisted"), Identity{}},
		"working":                   {identityOf(""), working},
		"a read that finds nothing": {identityOf("", "absent unlisted"), working},
		"registration gone":         {identityOf("", "Rejected unlisted"), Identity{read: true, Subnet: subnet, Registered: true, dead: true}},
		"only registered":           {identityOf("absent"), Identity{read: true, Registration: "r1", Registered: true}},
		"dead":                      {identityOf("Rejected DISCOVERED"), Identity{read: true, Subnet: subnet, Registration: "r1", Discovered: true, dead: true}},
		"another service":           {identityOf("otherService unlisted"), Identity{read: true, Registered: true, Target: "/services/g2", approved: true}},
		"service identified later":  {identityOf("Pending noServiceID", ""), working},
	} {
		if got := test.got; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestRestrict(t *testing.T) {
	t.Parallel()
	const (
		otherSubnet = "is in subnet"
		otherGroup  = "another node group may have one"
		reused      = "was not found when the endpoint was obtained"
	)
	await := decide.Awaiting()
	remove := decide.Disconnecting()
	unregister := decide.Unregistering()
	for name, test := range map[string]struct {
		goal      decide.Goal
		seen, now string
		want      string
	}{
		"same endpoint":  {await, "", "", "None"},
		"another subnet": {await, "", "otherSubnet", otherSubnet},
		"an Approved endpoint uses the registration": {await, "absent", "", "None"},
		"being accepted":                        {await, "absent", "Pending PENDING", "WaitUntilActive"},
		"successor with its own registration":   {await, "absent", "reregistered", reused},
		"successor in another region":           {await, "absent", "reregistered otherRegion", reused},
		"successor at another service":          {await, "absent", "reregistered otherService", "the target of"},
		"delete":                                {remove, "", "Pending unlisted", "DeleteEndpoint"},
		"delete leaves the subnet to the guard": {remove, "", "otherSubnet", "DeleteEndpoint"},
		"delete a leftover":                     {remove, "absent", "absent DISCOVERED", "Unregister"},
		"delete a Pending successor":            {remove, "absent", "Pending PENDING", "still has that registration"},
		"delete at another service":             {remove, "otherService unlisted", "absent unlisted", otherGroup},
		"deleted by the run":                    {remove, "otherService unlisted", "absent unlisted deleted", "None"},
		"service identified later":              {remove, "noServiceID", "absent unlisted", "None"},
		"unregister":                            {unregister, "", "", "Unregister"},
		"unregister nothing":                    {unregister, "", "otherSubnet unlisted", "None"},
		"a successor uses the registration":     {unregister, "", "otherSubnet", otherSubnet},
		"a successor does not use it":           {unregister, "", "otherSubnet Pending", "Unregister"},
		"a successor's registration":            {unregister, "absent", "reregistered", reused},
		"unknown service":                       {unregister, "absent", "reregistered noServiceID", reused},
		"outdated registration":                 {unregister, "absent", "reregistered Pending outdated", "Unregister"},
		"outdated, in another subnet":           {unregister, "", "reregistered Pending outdated otherSubnet", otherSubnet},
		"unused registration":                   {unregister, "", "otherSubnet otherService", "Unregister"},
		"also registered here":                  {unregister, "otherService", "otherService", "Unregister"},
		"no registration then or now":           {decide.Accepting(), "otherService unlisted", "unlisted", reused},
		"only discovered here":                  {unregister, "otherService", "otherService DISCOVERED", otherGroup},
	} {
		id := identityOf(test.seen)
		action, err := id.Restrict(test.goal).Rules(model.Spec{SubnetID: id.Subnet}, shown(test.now))
		checkDecision(t, name, action, err, test.want)
	}
}

func TestRestrictMarksAnEndpointThatWasNeverSeen(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		goal decide.Goal
		seen string
		want bool
	}{
		"seen":                  {decide.Disconnecting(), "", false},
		"nothing seen":          {decide.Disconnecting(), "absent unlisted", false},
		"only the registration": {decide.Disconnecting(), "absent", true},
		"Azure is left alone":   {decide.Unregistering(), "absent", false},
	} {
		if got := identityOf(test.seen).Restrict(test.goal).EndpointNeverSeen(); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestSparingLaterRegistrations(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		first, now, want string
	}{
		"unchanged":        {"", "", "Unregister"},
		"gone":             {"", "unlisted", "None"},
		"registered again": {"", "reregistered", "new registration r2"},
		"the caller's":     {"reregistered", "recorded", "Unregister"},
		"not the caller's": {"unlisted", "recorded reregistered", "new registration r2"},
		"only discovered":  {"", "DISCOVERED", "None"},
		"listed late":      {"DISCOVERED", "reregistered", "Unregister"},
		"shown late":       {"absent unlisted", "", "Unregister"},
		"endpoint gone":    {"unlisted", "absent", "Unregister"},
		"still dead":       {"Rejected unlisted", "Rejected", "Unregister"},
		"new interface":    {"unlisted", "recreated", "new registration r1"},
		"alive again":      {"Rejected unlisted", "", "new registration r1"},
	} {
		goal := SparingLaterRegistrations(decide.Unregistering(), shown(test.first).Endpoint)
		action, err := goal.Rules(model.Spec{}, shown(test.now))
		checkDecision(t, name, action, err, test.want)
	}
}
