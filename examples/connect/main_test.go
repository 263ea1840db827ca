package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestConnect runs the program twice: the second run finds what the first one made.
func TestConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		setCredentials(t, clouds.Simulator.Account())
		if first, second := output(t, clouds), output(t, clouds); !strings.HasPrefix(first, "mysql ") || second != first {
			t.Errorf("got %q, then %q, want the same mysql command", first, second)
		}
		if n := len(clouds.Simulator.Snapshot().PrivateEndpoints); n != 1 {
			t.Errorf("%d private endpoints, want 1", n)
		}
	})
}

func TestConnectTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Durations: simulator.Durations{Acceptance: 24 * time.Hour}}})
		setCredentials(t, clouds.Simulator.Account())
		start := time.Now()
		err := run(t.Context(), clouds.Spec.NodeGroup.Cluster, clouds.Spec.SubnetID.String(), &endpoint.ClientOptions{ClientOptions: clouds.ClientOptions})
		if took := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || took != time.Hour {
			t.Errorf("got %v after %v, want a timeout after an hour", err, took)
		}
	})
}

func setCredentials(t *testing.T, account simulator.Account) {
	for name, value := range map[string]string{
		"AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential", "AZURE_AUTHORITY_HOST": "",
		"ARM_ENDPOINT": "", "TIDBCLOUD_DEDICATED_ENDPOINT": "", "TIDBCLOUD_PRIVATE_KEY_FILE": "",
		"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
		"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
	} {
		t.Setenv(name, value)
	}
}

// output returns what the program prints.
func output(t *testing.T, clouds *endpointtest.Clouds) string {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	stdout := os.Stdout
	os.Stdout = out
	err = run(t.Context(), clouds.Spec.NodeGroup.Cluster, clouds.Spec.SubnetID.String(), &endpoint.ClientOptions{ClientOptions: clouds.ClientOptions})
	os.Stdout = stdout
	if err := errors.Join(err, out.Close()); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
