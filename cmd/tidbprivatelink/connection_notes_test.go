package main

import (
	"context"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// TestConnectionNotes checks that the --ca file appears in the connection string or the notes, and
// that the notes mention the installed client.
func TestConnectionNotes(t *testing.T) {
	t.Parallel()
	for _, format := range slugs() {
		r := invoke(t, nil, "", "connection-string", "connected", "--simulator", "--format", format, "--ca", "/certs/tidb.pem")
		if r.code != exitDone || !strings.Contains(r.out+r.log, "/certs/tidb.pem") {
			t.Errorf("%s: %+v, want the CA's file", format, r)
		}
		if quiet := invoke(t, nil, "", "connection-string", "connected", "--simulator", "--format", format, "-q"); strings.Count(quiet.log, "\n") != 1 { // the note about the simulator
			t.Errorf("%s -q: %s", format, quiet.log)
		}
	}
	for format, want := range map[endpoint.Format]string{endpoint.FormatMyCLI: "--format mysql-cli or mariadb-cli", endpoint.FormatPyMySQL: "1.2.0"} {
		if got := (machine{}).connectionNotes(t.Context(), format, "host", ""); !strings.Contains(got, "TLS") || !strings.Contains(got, "read your password") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want what may be sent in clear text, and %q", format, got, want)
		}
	}
	const oracle, maria = "mysql  Ver 8.4.0 for Linux on x86_64 (MySQL Community Server - GPL)", "mysql  Ver 15.1 Distrib 10.11.19-MariaDB, for debian-linux-gnu"
	for name, test := range map[string]struct {
		versions map[string]string
		want     map[endpoint.Format]string
		client   string // in the note of inspect
	}{
		"Oracle":       {map[string]string{"mysql": oracle}, map[endpoint.Format]string{endpoint.FormatMySQLCLI: "", endpoint.FormatMariaDBCLI: "Oracle's MySQL client is installed"}, "--format mysql-cli"},
		"Debian":       {map[string]string{"mysql": maria, "mariadb": maria}, map[endpoint.Format]string{endpoint.FormatMySQLCLI: "The MariaDB client is installed", endpoint.FormatMariaDBCLI: ""}, "--format mariadb-cli"},
		"mariadb only": {map[string]string{"mariadb": maria}, map[endpoint.Format]string{endpoint.FormatMySQLCLI: "The MariaDB client is installed", endpoint.FormatMariaDBCLI: ""}, "--format mariadb-cli"},
		"none":         {nil, map[endpoint.Format]string{endpoint.FormatMySQLCLI: "is for Oracle's MySQL client", endpoint.FormatMariaDBCLI: ""}, ""},
	} {
		m := machine{version: func(_ context.Context, program string) string { return test.versions[program] }}
		if got := m.clientNote(t.Context()); !strings.Contains(got, test.client) || test.client == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, test.client)
		}
		for format, want := range test.want {
			if got := m.connectionNotes(t.Context(), format, "host", ""); !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("%s, %s: %q, want %q", name, format, got, want)
			}
		}
	}
}
