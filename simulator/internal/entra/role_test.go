package entra

import "testing"

// TestMatches: * stands for any text, slashes included.
func TestMatches(t *testing.T) {
	t.Parallel()
	const action = "microsoft.network/privateendpoints/delete"
	for pattern, want := range map[string]bool{
		"*": true, action: true, "microsoft.network/*": true, "*/delete": true, "microsoft.network/*/delete": true, "*privateendpoints*": true, "microsoft.network/**": true,
		"": false, "microsoft.network": false, "*/read": false, "microsoft.network/privateendpoints": false, "microsoft.network/*/delete/*": false,
		"*/delete*e": false, "microsoft.network/privateendpoints/delete/*": false, "*te*te": true, "*delete*delete": false,
	} {
		if got := matches(pattern, action); got != want {
			t.Errorf("%q matches %q: %t, want %t", pattern, action, got, want)
		}
	}
}

// TestAllows: what a role does not have, and what it takes away.
func TestAllows(t *testing.T) {
	t.Parallel()
	builtIn := map[AzureRole]Permission{}
	for _, r := range predefinedRoles {
		builtIn[r.name] = r.Permission
	}
	keeper := Permission{[]string{"Microsoft.Network/*"}, []string{"*/DELETE"}}
	for _, test := range []struct {
		granted   Permission
		typ, verb string
		want      bool
	}{
		{keeper, "Microsoft.Network/privateEndpoints", "write", true}, {keeper, "Microsoft.Network/privateEndpoints", "delete", false},
		{keeper, "Microsoft.Storage/storageAccounts", "read", false}, {builtIn[Reader], "Microsoft.Storage/storageAccounts", "read", true},
		{builtIn[Reader], "Microsoft.Storage/storageAccounts", "write", false}, {builtIn[Owner], "Microsoft.Authorization/locks", "write", true},
		{builtIn[Contributor], "Microsoft.Authorization/locks", "write", false}, {Permission{}, "Microsoft.Storage/storageAccounts", "read", false},
	} {
		if got := test.granted.Allows(test.typ, test.verb); got != test.want {
			t.Errorf("%v allows %s/%s: %t, want %t", test.granted, test.typ, test.verb, got, test.want)
		}
	}
}
