package runner

import (
	"strings"
	"testing"
)

func TestAddressProblem(t *testing.T) {
	t.Parallel()
	const first, last, outside = "first four", "last address", "outside the subnet"
	for _, test := range []struct {
		address  string
		prefixes string
		want     string
	}{
		{"", "10.0.0.0/24", ""},
		{"10.0.0.0", "10.0.0.0/24", first},
		{"10.0.0.3", "10.0.0.0/24", first},
		{"10.0.0.4", "10.0.0.0/24", ""},
		{"10.0.0.254", "10.0.0.0/24", ""},
		{"10.0.0.255", "10.0.0.0/24", last},
		{"10.0.1.0", "10.0.0.0/24", outside},
		{"10.0.0.3", "10.0.0.5/29", first}, // written with an address inside
		{"10.0.0.4", "10.0.0.0/29", ""},
		{"10.0.0.7", "10.0.0.0/29", last},
		{"255.255.255.255", "255.255.255.0/24", last},
		{"10.1.0.9", "10.0.0.0/24 10.1.0.0/24", ""},
		{"10.1.0.1", "10.0.0.0/24 10.1.0.0/24", first},
		{"10.0.0.9", "fd00::/64 10.0.0.0/24", ""},
		{"10.0.0.9", "fd00::/64", outside},
		{"10.0.0.9", "", ""}, // the network does not say
		{"10.0.0.9", "what", outside},
	} {
		got := addressProblem(test.address, strings.Fields(test.prefixes))
		if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("%q in %q: %q, want %q", test.address, test.prefixes, got, test.want)
		}
	}
}

// anyAddress returns the first address of a subnet that Azure does not reserve.
func TestAnyAddress(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		prefixes []string
		want     string
	}{
		{[]string{"10.9.0.0/24"}, "10.9.0.4"},
		{[]string{"10.9.0.77/24"}, "10.9.0.4"},
		{[]string{"fd00::/64", "10.9.1.0/28"}, "10.9.1.4"},
		{[]string{"none", "10.9.2.0/28", "10.9.3.0/28"}, "10.9.2.4"},
		{[]string{"fd00::/64"}, "10.0.0.4"},
		{nil, "10.0.0.4"},
	} {
		if got := anyAddress(test.prefixes); got != test.want {
			t.Errorf("%v: %s, want %s", test.prefixes, got, test.want)
		}
	}
}

func TestRemedyForAnAddressOffersOnlyIPv4(t *testing.T) {
	t.Parallel()
	const omit = ", or omit the address to let Azure choose"
	for prefixes, want := range map[string]string{
		"10.0.0.0/24":                       "specify a free IP address in 10.0.0.0/24" + omit,
		"fd00::/64 10.0.0.0/24 10.1.0.0/24": "specify a free IP address in 10.0.0.0/24 or 10.1.0.0/24" + omit,
		"fd00::/64":                         "specify a subnet that has an IPv4 range",
	} {
		if got := remedyForAddress(strings.Fields(prefixes)).In(nil); got != want {
			t.Errorf("%s: got %q, want %q", prefixes, got, want)
		}
	}
}
