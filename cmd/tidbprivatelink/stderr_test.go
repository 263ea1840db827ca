package main

import (
	"encoding/json"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func TestErrorsAsJSON(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]endpoint.Code{
		"status nowhere --simulator":                  endpoint.CodeNotFound,
		"connect connected --simulator --ip 10.0.0.9": endpoint.CodeMismatch,
		"connect orders --simulator --timeout 1m":     endpoint.CodeTimeout,
		"connect orders --no-such-flag":               endpoint.CodeInvalidArgument,
		"connect orders":                              endpoint.CodeInvalidArgument,
		"nonsense":                                    endpoint.CodeInvalidArgument,
		"config get cluster":                          endpoint.CodeNotFound,
	} {
		r := invoke(t, nil, "", append(strings.Fields(line), "-q", "-o", "json")...)
		var last struct{ Error errorView }
		for text := range strings.Lines(r.log) {
			if err := json.Unmarshal([]byte(text), &last); err != nil {
				t.Errorf("%s: %q is not JSON", line, text)
			}
		}
		if last.Error.Code != want || last.Error.Message == "" || last.Error.ExitCode != r.code || r.out != "" {
			t.Errorf("%s: got %+v, want code %s", line, r, want)
		}
	}
}

// goIdentifier matches qualified names, names in CamelCase, and the messages of Go's own packages.
var goIdentifier = regexp.MustCompile(`\b(strconv|time|endpoint|privatelink|tidbcloud|Spec|Client|main|yaml)\.[A-Z]|\b(Get|List|Create|Delete|Validate)[A-Z]|\b[A-Za-z][a-zG]+(ID|Name|Address|Message|Replacements)\b|\bConcurrency|context (deadline|canceled)|time: |clusters clusters`)

func TestMessagesHaveNoGoIdentifiers(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"status --timeout soon", "status --quiet=maybe", "connect a --max-replacements many", "connect a --max-replacements -1", "connect a --ip nonsense",
		"connect a --nic a/b", "connect a --tag <=1", "connect a --message " + strings.Repeat("x", 200), "connect a --timeout 1m", "connect a --subnet x/y",
		"connect a --subscription nonsense", "connect a --resource-group a/b", "connect a --cluster 1", "status --node-group 1", "status --node-group a/b",
		"clusters --project 1", "clusters --project a/b", "audit --subscription nonsense", "audit --cluster 1", "audit --timeout 1ns", "status --timeout 1ns",
		"status forgotten --wait", "connection-string forgotten", "connection-string connected --user a:b --format go", "connection-string connected --database a/b",
		"inspect connected --ca main.go", "verify forgotten --ip nonsense", "disconnect connected --yes --subnet vnet/other", "disconnect connected --yes --timeout 1s",
	} {
		r := invoke(t, nil, "", append(strings.Fields(line), "--simulator")...)
		if found := goIdentifier.FindString(r.log); found != "" {
			t.Errorf("%s mentions %q:\n%s", line, found, r.log)
		}
	}
}

func TestDebugLogsRequestsWithoutSecrets(t *testing.T) {
	t.Parallel()
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	out, err := process(t, environmentOf(sim, server.URL), "status", "--debug").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{`POST \S+/token -> 200`, `GET \S+/v1beta1/clusters/\S+ -> 200`, `GET \S+/privateEndpoints\?api-version=\S+ -> 200`, "Note: this run is simulated"} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("no line matches %q:\n%s", want, out)
		}
	}
	for _, secret := range []string{string(sim.Account().ClientSecret), string(sim.Account().APIKey.Private), "Bearer", "Digest"} {
		if strings.Contains(string(out), secret) {
			t.Errorf("the log contains %q", secret)
		}
	}
	signed := &url.URL{Scheme: "https", User: url.UserPassword("u", "secret"), Host: "h", RawQuery: "api-version=1&s=secret"}
	if got := redacted(signed); got != "https://h?api-version=1&s=REDACTED" {
		t.Errorf("a signed URL is logged as %s", got)
	}
}

// TestTenantAppliesToTheAzureTools replaces az and azd with scripts that record their arguments.
func TestTenantAppliesToTheAzureTools(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the replacements are shell scripts")
	}
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	for tool, credential := range map[string]string{"az": "AzureCLICredential", "azd": "AzureDeveloperCLICredential"} {
		directory := t.TempDir()
		if err := os.WriteFile(filepath.Join(directory, tool), []byte("#!/bin/sh\necho \"$*\" >\"$0.arguments\"\nexit 1\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		out, _ := process(t, append(environmentOf(sim, server.URL), "AZURE_TOKEN_CREDENTIALS="+credential, "PATH="+directory), "status").CombinedOutput()
		arguments, err := os.ReadFile(filepath.Join(directory, tool+".arguments"))
		if err != nil || !strings.Contains(string(arguments), " "+sim.Account().TenantID) {
			t.Errorf("%s was called with %q: %v\n%s", tool, arguments, err, out)
		}
	}
}

func TestAuditLogsOnlyJSON(t *testing.T) {
	t.Parallel()
	r := invoke(t, nil, "", "audit", "--simulator", "-o", "json")
	if r.code != exitPending || r.log == "" {
		t.Fatalf("got %+v, want findings and a note on stderr", r)
	}
	for line := range strings.Lines(r.log) {
		if !json.Valid([]byte(line)) {
			t.Errorf("%q is not JSON", line)
		}
	}
}
