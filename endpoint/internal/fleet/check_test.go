package fleet_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// tenants returns the specs tenant-0, tenant-1 and so on. Their static IP addresses begin at 10.0.1.10.
func tenants(tb testing.TB, n int, static bool) []endpoint.Spec {
	const subnet = "/subscriptions/11111111-1111-1111-1111-111111111111/resourceGroups/network/providers/Microsoft.Network/virtualNetworks/app/subnets/web"
	specs := make([]endpoint.Spec, n)
	for i := range specs {
		spec, err := endpoint.ParseSpec("1234", subnet, fmt.Sprint("tenant-", i))
		if err != nil {
			tb.Fatal(err)
		}
		if static {
			spec.PrivateIPAddress = fmt.Sprintf("10.0.%d.%d", 1+i/200, 10+i%200)
		}
		specs[i] = spec
	}
	return specs
}

func fleetWith(tb testing.TB, specs []endpoint.Spec) *endpoint.Fleet {
	fleet := new(endpoint.Fleet)
	if err := fleet.Set(specs...); err != nil {
		tb.Fatal(err)
	}
	return fleet
}

func TestAddressConflictsOfSet(t *testing.T) {
	t.Parallel()
	members := tenants(t, 20, true)
	spec := func(name, subnet, address string) endpoint.Spec {
		s := members[0]
		s.EndpointID.Name, s.SubnetID.Name, s.PrivateIPAddress = name, subnet, address
		return s
	}
	const inFleet = "endpoint tenant-7 (already in the fleet) has the same value"
	for name, test := range map[string]struct {
		specs []endpoint.Spec
		want  string // "" for no error
	}{
		"a member's address":  {[]endpoint.Spec{spec("a", "web", "10.0.1.17")}, inFleet},
		"another letter case": {[]endpoint.Spec{spec("a", "web", ""), spec("b", "WEB", "10.0.1.17")}, inFleet},
		"within the call":     {[]endpoint.Spec{spec("a", "web", "10.0.9.9"), spec("b", "web", "10.0.9.9")}, "endpoint b (index 1) has the same value"},
		"another subnet":      {[]endpoint.Spec{spec("a", "jobs", "10.0.1.17")}, ""},
		"the member itself":   {[]endpoint.Spec{spec("TENANT-7", "web", "10.0.1.17")}, ""},
		"freed by the call":   {[]endpoint.Spec{spec("a", "web", "10.0.1.17"), spec("tenant-7", "web", "")}, ""},
		"freed by a removal":  {[]endpoint.Spec{spec("a", "web", "10.0.1.10")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			fleet := fleetWith(t, members)
			fleet.Remove(members[0].ID())
			err := fleet.Set(test.specs...)
			if test.want == "" {
				fixture.Check(t, err)
			} else if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), test.want) || fleet.Len() != len(members) {
				t.Errorf("got %v and %d members, want %q and %d", err, fleet.Len(), test.want, len(members))
			}
		})
	}
}

func TestSetAllocatesNothingPerMember(t *testing.T) {
	for _, static := range []bool{false, true} {
		allocations := func(n int) float64 {
			specs := tenants(t, n, static)
			fleet := fleetWith(t, specs)
			return testing.AllocsPerRun(20, func() { fixture.Check(t, fleet.Set(specs[0])) })
		}
		if small, large := allocations(20), allocations(1000); large > 2*small {
			t.Errorf("static IP addresses: %t; Set makes %.0f allocations with 20 members, and %.0f with 1,000", static, small, large)
		}
	}
}

// BenchmarkOneAtATime reports the time of one call per spec, and its ratio to one call with all specs.
func BenchmarkOneAtATime(b *testing.B) {
	dynamic, static, changed := tenants(b, 1000, false), tenants(b, 1000, true), tenants(b, 1000, false)
	for i := range changed {
		changed[i].Tags = map[string]string{"team": "shop"}
	}
	set := func(f *endpoint.Fleet, specs []endpoint.Spec) bool { return f.Set(specs...) == nil }
	for _, test := range []struct {
		name           string
		members, specs []endpoint.Spec
		call           func(*endpoint.Fleet, []endpoint.Spec) (ok bool)
	}{
		{"Set new", nil, tenants(b, 2000, false), set},
		{"Set static", nil, static, set},
		{"Set unchanged", dynamic, dynamic, set},
		{"Set changed", dynamic, changed, set},
		{"Check static", static, static, func(f *endpoint.Fleet, s []endpoint.Spec) bool { return f.Check(s...) == nil }},
		{"Remove", dynamic, dynamic, func(f *endpoint.Fleet, s []endpoint.Spec) bool { return f.Remove(ids(s)...) == len(s) }},
		{"Release", dynamic, dynamic, func(f *endpoint.Fleet, s []endpoint.Spec) bool { return f.Release(ids(s)...) == len(s) }},
		{"LookNow", dynamic, dynamic, func(f *endpoint.Fleet, s []endpoint.Spec) bool { return f.LookNow(ids(s)...) == len(s) }},
		{"Member", dynamic, dynamic, func(f *endpoint.Fleet, s []endpoint.Spec) bool {
			if len(s) > 1 {
				return len(f.Members()) == len(s)
			}
			_, ok := f.Member(s[0].EndpointID)
			return ok
		}},
	} {
		b.Run(fmt.Sprint(test.name, " ", len(test.specs)), func(b *testing.B) {
			measure := func(specsPerCall int) time.Duration {
				fleet := fleetWith(b, test.members)
				start := time.Now()
				for specs := range slices.Chunk(test.specs, specsPerCall) {
					if !test.call(fleet, specs) {
						b.Fatal("the call failed or missed a member")
					}
				}
				return time.Since(start)
			}
			var separate, together time.Duration
			for b.Loop() {
				separate += measure(1)
				together += measure(len(test.specs))
			}
			b.ReportMetric(float64(separate)/float64(b.N), "ns/op")
			b.ReportMetric(float64(separate)/float64(together), "ratio")
		})
	}
}
