package lock_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/lock"
)

// TestRefusing lists requests and the scopes whose locks block them.
func TestRefusing(t *testing.T) {
	t.Parallel()
	var locks lock.Set
	for scope, level := range map[string]lock.Level{
		"/subscriptions/a/resourceGroups/Kept": lock.CanNotDelete, "/subscriptions/a/resourceGroups/kept/providers/N/nets/frozen": lock.ReadOnly,
		"/subscriptions/b": lock.ReadOnly,
	} {
		l, fault := lock.New(scope, "l", lock.Settings{Level: level})
		if fault != "" {
			t.Fatal(fault)
		}
		locks.Put(l)
	}
	for request, want := range map[string]string{
		"DELETE /subscriptions/a/resourcegroups/kept":                           "/subscriptions/a/resourceGroups/Kept /subscriptions/a/resourceGroups/kept/providers/N/nets/frozen",
		"DELETE /subscriptions/a/resourcegroups/kept/providers/n/nets/other":    "/subscriptions/a/resourceGroups/Kept",
		"PUT /subscriptions/a/resourcegroups/kept/providers/n/nets/other":       "",
		"PUT /subscriptions/a/resourcegroups/kept/providers/n/nets/frozen/x/y":  "/subscriptions/a/resourceGroups/kept/providers/N/nets/frozen",
		"POST /subscriptions/a/resourcegroups/kept/providers/n/nets/frozen":     "/subscriptions/a/resourceGroups/kept/providers/N/nets/frozen",
		"GET /subscriptions/a/resourcegroups/kept/providers/n/nets/frozen":      "",
		"DELETE /subscriptions/a/resourcegroups/kept2":                          "",
		"PUT /subscriptions/a/resourcegroups/kept/providers/n/nets/frozen-less": "",
		"PATCH /subscriptions/b/resourcegroups/g":                               "/subscriptions/b",
		"PATCH /subscriptions/bb/resourcegroups/g":                              "",
	} {
		method, scope, _ := strings.Cut(request, " ")
		if diff := cmp.Diff(want, strings.Join(locks.Refusing(method, scope), " ")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", request, diff)
		}
	}
}

// TestNew checks that invalid locks are rejected.
func TestNew(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		settings lock.Settings
		want     string // part of the error message
	}{
		{"keep", lock.Settings{Level: "readonly"}, ""},
		{"keep", lock.Settings{Level: "Frozen"}, `"Frozen" is not one of`},
		{"keep", lock.Settings{}, `"" is not one of`},
		{"a&b", lock.Settings{Level: lock.ReadOnly}, "the name"},
		{strings.Repeat("a", 261), lock.Settings{Level: lock.ReadOnly}, "the name"},
		{strings.Repeat("ä", 260), lock.Settings{Level: lock.ReadOnly, Notes: strings.Repeat("ä", 512)}, ""},
		{"keep", lock.Settings{Level: lock.ReadOnly, Notes: strings.Repeat("a", 513)}, "the notes"},
	} {
		l, fault := lock.New("/subscriptions/a", test.name, test.settings)
		if (fault == "") != (test.want == "") || !strings.Contains(fault, test.want) || (l == nil) == (fault == "") {
			t.Errorf("%.10s %+v: %v %q, want %q", test.name, test.settings, l, fault, test.want)
		}
	}
}
