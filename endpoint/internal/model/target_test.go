package model

import "testing"

func TestTargetsOther(t *testing.T) {
	t.Parallel()
	const (
		guid  = "7cc71712-a411-4ac1-a58c-4ee66195eae1"
		group = "/subscriptions/" + guid + "/resourceGroups/g/providers/"
		id    = group + "Microsoft.Network/privateLinkServices/one"
		alias = "one." + guid + ".eastus2.azure.privatelinkservice"
	)
	for _, test := range []struct {
		target, service string
		want            bool
	}{
		{id + "2", id, true},
		{group + "Microsoft.Storage/storageAccounts/one", id, true},
		{"x" + alias, id, true},
		{alias, id, false},
		{id + "/", id, false},
		{id + " ", id, false},
		{"one", id, false},
		{"", id, false},
		{id, alias, false},
		{id, "one", false},
		{id, "", false},
	} {
		if got := TargetsOther(test.target, ServiceSnapshot{ResourceID: test.service}); got != test.want {
			t.Errorf("target %q, service %q: got %t, want %t", test.target, test.service, got, test.want)
		}
	}
}
