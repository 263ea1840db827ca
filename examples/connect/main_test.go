package main

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

// TestConnect runs the program twice: the second run finds what the first one made.
func TestConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		account := clouds.Simulator.Account()
		options.ClientOptions = clouds.ClientOptions
		for name, value := range map[string]string{
			"AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential", "AZURE_AUTHORITY_HOST": "",
			"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
			"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
		} {
			t.Setenv(name, value)
		}
		args := []string{"connect", "-cluster", clouds.Spec.NodeGroup.Cluster, "-subnet", clouds.Spec.SubnetID.String()}
		if first, second := run(t, args), run(t, args); !strings.HasPrefix(first, "mysql ") || second != first {
			t.Errorf("got %q, then %q, want the same command of mysql", first, second)
		}
		if n := len(clouds.Simulator.Snapshot().PrivateEndpoints); n != 1 {
			t.Errorf("%d private endpoints, want 1", n)
		}
	})
}

// run returns what main prints.
func run(t *testing.T, args []string) string {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	given, flags, stdout := os.Args, flag.CommandLine, os.Stdout
	os.Args, flag.CommandLine, os.Stdout = args, flag.NewFlagSet(args[0], flag.PanicOnError), out
	main()
	os.Args, flag.CommandLine, os.Stdout = given, flags, stdout
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
