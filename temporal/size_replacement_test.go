package temporal

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// brokenFleet is a fleet whose endpoints have tags that their specs omit.
type brokenFleet struct {
	*drivenFleet
	random *rand.ChaCha8
	subnet privatelink.SubnetID
	tags   map[string]map[string]string // in Azure, by resource ID
	peak   int                          // the size of the largest result of a step
}

func newBrokenFleet(t *testing.T) *brokenFleet {
	return &brokenFleet{drivenFleet: drive(t), random: rand.NewChaCha8([32]byte{1}), tags: map[string]map[string]string{}}
}

// randomTags returns n tags that compress poorly.
func (b *brokenFleet) randomTags(prefix string, n, length int) map[string]string {
	tags := map[string]string{}
	for i := range n {
		text := make([]byte, length/2)
		_, _ = b.random.Read(text) // never fails
		tags[fmt.Sprint(prefix, i)] = hex.EncodeToString(text)
	}
	return tags
}

// adopt adds n connected endpoints, unless Set rejects them. Each spec has specTags long tags.
func (b *brokenFleet) adopt(n, specTags int) bool {
	specs := make([]endpoint.Spec, n)
	for i := range specs {
		number := len(b.tags) + i
		if number%500 == 0 || b.subnet.Name == "" {
			var err error
			network := simulator.VirtualNetwork{Name: fmt.Sprint("vnet-", b.random.Uint64()), AddressPrefix: "10.8.0.0/16"}
			b.subnet, err = privatelink.ParseSubnetID(b.clouds.Simulator.AddVirtualNetwork(network))
			b.must(err)
		}
		specs[i] = endpoint.Spec{NodeGroup: b.clouds.Spec.NodeGroup, SubnetID: b.subnet, Tags: b.randomTags("spec", specTags, 240), MaxReplacements: 1}
		specs[i].EndpointID.Name = fmt.Sprint("app-", number)
	}
	if b.checkSpecs(nil, specs) != nil {
		return false
	}
	for _, spec := range specs {
		tags := b.randomTags("policy", 10, 64)
		maps.Copy(tags, spec.Tags)
		_, err := b.clouds.Simulator.AddEndpoint(simulator.Endpoint{Name: spec.EndpointID.Name, SubnetID: spec.SubnetID.String(), Tags: tags})
		b.must(err)
		b.tags[spec.ID().String()] = tags
	}
	b.set(specs, Config{})
	b.work(time.Hour)
	return true
}

// work takes at most one step a minute, until the fleet is idle or the time has passed.
func (b *brokenFleet) work(limit time.Duration) {
	for end := time.Now().Add(limit); time.Now().Before(end); {
		out := b.attempt()
		data, err := json.Marshal(out)
		b.must(err)
		b.peak = max(b.peak, len(data))
		if b.end(out, false); out.Step.Working == 0 {
			return
		}
		time.Sleep(max(time.Minute, time.Until(out.Step.Next)))
	}
}

func (b *brokenFleet) rejectAll() {
	for id := range b.tags {
		b.must(b.clouds.Simulator.RejectConnection(id, "rejected"))
	}
	b.accept(change{LookAll: true})
}

// replaced counts the endpoints that work again, and checks their tags.
func (b *brokenFleet) replaced() (n int) {
	for _, e := range b.clouds.Simulator.Snapshot().PrivateEndpoints {
		if e.ConnectionStatus != "Approved" {
			continue
		}
		if n++; !maps.Equal(b.tagsOf(e.ID), b.tags[e.ID]) {
			b.t.Errorf("%s has lost tags", e.ID)
		}
	}
	return n
}

func TestDeferredReplacementsFinishWithTheirSettings(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newBrokenFleet(t)
		b.adopt(80, 0)
		idle := len(b.Fleet)
		b.rejectAll()
		step := b.stepOnce()
		if grown := len(b.Fleet) - idle; grown > maxGrowth || step.Working != 80 {
			t.Errorf("the first step has added %d bytes for %d working members, want at most %d for 80", grown, step.Working, maxGrowth)
		}
		members, err := b.members(MembersFilter{})
		b.must(err)
		if last := members[len(members)-1]; last.Ready || !strings.Contains(last.Message, "waits for other replacements") {
			t.Errorf("got %+v, want a member that waits and is not ready", last)
		}
		b.attemptUntilDeletion()
		b.lose()
		if b.work(time.Hour); b.replaced() != 80 {
			t.Errorf("%d of 80 endpoints were replaced", b.replaced())
		}
	})
}

func TestFullFleetThatBreaksAtOnceFitsIntoAPayload(t *testing.T) {
	t.Parallel()
	testsize.SkipUnlessAllCases(t)
	specTags, batch, span := 40, 128, 12*time.Minute
	if testsize.Full() {
		specTags, batch, span = 4, 1024, 30*time.Minute // each read of so many registrations takes over a minute
	}
	synctest.Test(t, func(t *testing.T) {
		b := newBrokenFleet(t)
		for batch > 1 {
			if !b.adopt(batch, specTags) {
				batch /= 8
			}
		}
		idle := b.peak
		b.rejectAll()
		b.work(span)
		t.Logf("%d members: %d bytes when idle, %d at the peak, %d replaced in %s", len(b.tags), idle, b.peak, b.replaced(), span)
		if b.peak > maxPayload || b.replaced() == 0 {
			t.Errorf("want replacements, and results of at most %d bytes", maxPayload)
		}
	})
}

func TestOnlyAMemberThatMayBeReplacedReservesRoom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		plain := d.clouds.Spec
		plain.EndpointID = plain.ID()
		replaceable := plain
		replaceable.MaxReplacements = 1
		want := func(size int, specs ...endpoint.Spec) {
			t.Helper()
			fleet, err := d.Fleet.unpack()
			d.must(err)
			if got := allowances(fleet, specs)[key(plain.EndpointID)]; got != size {
				t.Errorf("got %d reserved bytes, want %d", got, size)
			}
		}
		b := &brokenFleet{drivenFleet: d}
		d.set([]endpoint.Spec{plain}, Config{})
		b.work(time.Hour)
		want(0)
		want(repairSize, replaceable)
		d.set([]endpoint.Spec{replaceable}, Config{})
		b.work(time.Hour)
		want(repairSize)
	})
}
