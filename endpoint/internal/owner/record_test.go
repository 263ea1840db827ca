package owner

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func renamed(spec model.Spec) model.Spec {
	spec.EndpointID.Name = "billing"
	return spec
}

func TestFormer(t *testing.T) {
	t.Parallel()
	spec := specAt("g1", "a")
	for name, test := range map[string]struct {
		current model.Spec
		want    bool
	}{
		"unchanged":          {spec, false},
		"renamed":            {renamed(spec), true},
		"another subnet":     {specAt("g1", "b"), true},
		"another node group": {specAt("g2", "a"), true},
	} {
		if got := NewRecord(spec, spec.NodeGroup).Former(test.current); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestRecordOfALostCreation(t *testing.T) {
	t.Parallel()
	a := specAt("g1", "a")
	moved := specAt("g2", "a")
	for name, test := range map[string]struct {
		reads []step
		want  string
	}{
		"missing":                           {[]step{{spec: a}}, "g1/a//, missing"},
		"shown late":                        {[]step{{spec: a}, {spec: a, subnet: "a", nic: "n1"}}, "g1/a/n1/"},
		"another name is read":              {[]step{{spec: renamed(a), subnet: "a", nic: "n1"}}, "g1/a//"},
		"another service has the name":      {[]step{{spec: moved, subnet: "a", nic: "n1"}}, "g1/a//, missing"},
		"somebody else's registration":      {[]step{{spec: a, subnet: "b", nic: "n1", registration: "r1"}}, "g1/a//, missing"},
		"another node group's registration": {[]step{{spec: moved, registration: "r1"}}, "g1/a//, missing"},
		"a successor after it expired":      {[]step{{spec: a, registration: "r1"}, {spec: a, at: time.Hour}, {spec: a, subnet: "a", nic: "n2"}}, "g1/a//r1 cleanup, missing"},
	} {
		l := Ledger{}.Update(step{spec: a, created: true}.evidence())
		for _, read := range test.reads {
			l = l.ResolveCreations(read.evidence())
		}
		got := summary(l)
		if !l[0].Missing.IsZero() {
			got += ", missing"
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestClaimSuccessor(t *testing.T) {
	t.Parallel()
	const recorded = "g1/a/n1/r1"
	spec := specAt("g1", "a")
	edited := specAt("g1", "b")
	for name, test := range map[string]struct {
		current   model.Spec
		now, want string
	}{
		"the edited spec's endpoint": {edited, "otherSubnet recreated reregistered", recorded + ", g1/b/n2/r2"},
		"already recorded":           {spec, "", recorded},
		"somebody else's endpoint":   {edited, "recreated", recorded},
		"another name":               {renamed(edited), "otherSubnet recreated", recorded},
		"another node group":         {specAt("g2", "b"), "otherSubnet recreated", recorded},
	} {
		l := Ledger{Evidence{Now: shown("")}.Record(spec)}
		if got := summary(l.ClaimSuccessor(Evidence{Now: shown(test.now)}, test.current)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestCleanupRecordDoesNotHideASuccessor(t *testing.T) {
	t.Parallel()
	spec := specAt("g1", "a")
	l := Ledger{Evidence{Now: shown("")}.Record(spec)}
	l[0].Cleanup = true
	const want = "g1/a/n1/r1 cleanup, g1/a/n2/r2"
	if got := summary(l.ClaimSuccessor(Evidence{Now: shown("recreated reregistered")}, spec)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestClaimWithIncompleteEvidence(t *testing.T) {
	t.Parallel()
	spec := specAt("g1", "a")
	static := spec
	static.PrivateIPAddress = "10.0.0.9"
	adopted := Evidence{Now: shown("")}.Record(spec)
	cleanup := adopted
	cleanup.Cleanup = true
	for name, test := range map[string]struct {
		before Ledger
		read   step
		want   string
	}{
		"a lost creation shows somebody else's endpoint": {nil, step{spec: spec, subnet: "b", nic: "n2", registration: "r2", created: true}, "g1/a//"},
		"a lost creation follows a cleanup":              {Ledger{cleanup}, step{spec: spec, created: true}, "g1/a/n1/r1"},
		"the spec's new address is not shown":            {Ledger{adopted}, step{spec: static, subnet: "a", nic: "n2"}, "g1/a/n1/r1"},
	} {
		if got := summary(test.before.Update(test.read.evidence())); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAnotherLostCreationRestartsTheExpiry(t *testing.T) {
	t.Parallel()
	spec := specAt("g1", "a")
	var l Ledger
	for _, s := range []step{{created: true}, {}, {created: true, at: time.Minute}, {at: 2 * time.Minute}} {
		s.spec = spec
		l = l.Update(s.evidence())
	}
	if got, want := summary(l), "g1/a//"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRecordKnowsTheDefaultNodeGroup(t *testing.T) {
	t.Parallel()
	for _, isDefault := range []bool{false, true} {
		record := Evidence{Now: shown(""), IsDefault: isDefault}.Record(specAt("g1", "a"))
		if got := record.AtGroupOf(specAt("", "a")); got != isDefault {
			t.Errorf("got %t, want %t", got, isDefault)
		}
	}
}
