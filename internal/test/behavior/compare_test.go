package main

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCompareCommands(t *testing.T) {
	printed := func(stdout string) output { return output{stdout: stdout} }
	failed := func(fields string) output {
		return output{exitCode: 1, stderr: "progress\n{\"note\":\"simulated\"}\n{\"error\":{" + fields + "}}\n"}
	}
	for _, c := range []struct {
		name, format     string
		earlier, current output
		want             string // the only change, if there is one
	}{
		{"exit code", "json", output{exitCode: 4}, output{exitCode: 1}, `exit: 4 -> 1`},
		{"error code", "json", failed(`"code":"Timeout"`), failed(`"code":"RateLimited"`), `error.code: "Timeout" -> "RateLimited"`},
		{"error in plain text", "json", failed(`"code":"Timeout"`), output{exitCode: 1, stderr: "Timeout\n"}, `error: removed`},
		{"suggested command", "json", failed(`"command":"a b c d"`), failed(`"command":"a b c e"`), `error.command: "a b c d" -> "a b c e"`},
		{"value", "json", printed(`{"a":[{"state":"Active"}]}`), printed(`{"a":[{"state":"ACTIVE"}]}`), `stdout.a[0].state: "Active" -> "ACTIVE"`},
		{"type", "json", printed(`{"port":4000}`), printed(`{"port":"4000"}`), `stdout.port: 4000 -> "4000"`},
		{"large number", "json", printed(`10770867138685000000`), printed(`10770867138685000001`), `stdout: 10770867138685000000 -> 10770867138685000001`},
		{"null array", "json", printed(`{"a":[]}`), printed(`{"a":null}`), `stdout.a: [] -> null`},
		{"added element", "json", printed(`[1]`), printed(`[1,2]`), `stdout: [1] -> [1,2]`},
		{"text after the JSON", "json", printed(`{}`), printed(`{} done`), `stdout: {} -> "{} done"`},
		{"removed field", "json", printed(`{"host":"","port":0}`), printed(`{"port":0}`), `stdout.host: removed`},
		{"removed prose", "json", printed(`{"reason":"a"}`), printed(`{}`), `stdout.reason: removed`},
		{"removed check", "json", printed(`{"checks":[{"name":"A"},{"name":"B"}]}`), printed(`{"checks":[{"name":"B"}]}`), `stdout.checks.A: removed`},
		{"entry that now fails", "json", printed(`{"error":""}`), printed(`{"error":"no"}`), `stdout.error: "" -> "no"`},
		{"message of a cloud", "json", printed(`{"message":"a"}`), printed(`{"message":"b"}`), `stdout.message: "a" -> "b"`},
		{"YAML value", "yaml", printed("ok: true\n"), printed("ok: false\nnew: 1\n"), `stdout.ok: true -> false`},
		{"column", "tsv", printed("a\tActive\n"), printed("a\tnot ready\n"), `stdout[0][1]: "Active" -> "not ready"`},
		{"first column", "tsv", printed("in Azure\ta\n"), printed("on Azure\ta\n"), `stdout[0][0]: "in Azure" -> "on Azure"`},
		{"command in a column", "tsv", printed("a\ttidbprivatelink b\n"), printed("a\ttidbprivatelink c\n"), `stdout[0][1]: "tidbprivatelink b" -> "tidbprivatelink c"`},
		{"removed column", "tsv", printed("a\tb\n"), printed("a\n"), `stdout[0]: ["a","b"] -> ["a"]`},
		{"removed line", "name", printed("a\n"), printed(""), `stdout: [["a"]] -> []`},

		{"added fields", "json", printed(`{"a":[{"b":1}]}`), printed(`{"a":[{"b":1,"c":2}],"d":3}`), ""},
		{"added error field", "json", failed(`"code":"A"`), failed(`"code":"A","command":"b"`), ""},
		{"added check", "json", printed(`{"checks":[{"name":"B"}]}`), printed(`{"checks":[{"name":"A"},{"name":"B"}]}`), ""},
		{"added column", "tsv", printed("a\n"), printed("a\tb\n"), ""},
		{"reworded error", "json", failed(`"message":"a","details":[{"message":"b"}]`), failed(`"message":"c","details":[{"message":"d"}]`), ""},
		{"reworded entry", "json", printed(`{"error":"a","remedy":"","warnings":["b"]}`), printed(`{"error":"c","remedy":"d"}`), ""},
		{"reworded column", "tsv", printed("a\twait for it\n"), printed("a\twait for Azure\n"), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			var want []string
			if c.want != "" {
				want = []string{c.want}
			}
			if diff := cmp.Diff(want, compare("", c.earlier.observation(c.format), c.current.observation(c.format))); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCompareResponses(t *testing.T) {
	earlier := observeResponse(404, "application/json", `{"error":{"code":"NotFound","message":"a"}}`)
	current := observeResponse(400, "application/json", `{"error":{"code":"Invalid","message":"b"},"warning":"c"}`)
	want := []string{`body.error.code: "NotFound" -> "Invalid"`, `status: 404 -> 400`}
	if diff := cmp.Diff(want, compare("", earlier, current)); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

func TestCompareVariables(t *testing.T) {
	earlier := parseVariables(mask("export URL='http://127.0.0.1:1'\nexport CA=/a/ca.pem\nexport ID=1\n", "/a"))
	current := parseVariables(mask("export URL='http://127.0.0.1:2'\nexport CA=/b/ca.pem\nexport NEW=1\n", "/b"))
	if diff := cmp.Diff([]string{"env.ID: removed"}, compare("env", earlier, current)); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

func TestCorrections(t *testing.T) {
	results := []result{
		{"throttled: connect", observation{"exit": 1, "code": "A"}, observation{"exit": 4, "code": "B"}},
		{"healthy: connect", observation{"exit": 0}, observation{"exit": 0}},
	}
	const (
		file   = "internal/test/behavior/corrections.yaml"
		code   = "\n\tcode: \"A\" -> \"B\""
		exit   = "\n\texit: 1 -> 4"
		advice = "\nthe cases above have changed; restore their results, or add a correction to " + file
		unused = "\nthe correction of [%q] has no reason or matches no change; fix it or remove it from " + file
	)
	for _, c := range []struct{ name, corrections, want string }{
		{"none", `[]`, "throttled: connect" + code + exit + advice},
		{"all changes", `[{reason: r, cases: ['throttled: *'], changes: ['exit: 1 -> 4', 'code: *']}]`, "<nil>"},
		{"one change", `[{reason: r, cases: ['*'], changes: ['exit: 1 -> 4']}]`, "throttled: connect" + code + advice},
		{"another case", `[{reason: r, cases: [throttled], changes: ['*']}]`, "throttled: connect" + code + exit + advice + fmt.Sprintf(unused, "throttled")},
		{"no reason", `[{cases: ['*'], changes: ['*']}]`, "throttled: connect" + code + exit + advice + fmt.Sprintf(unused, "*")},
	} {
		t.Run(c.name, func(t *testing.T) {
			var corrections []correction
			if err := decode([]byte(c.corrections), &corrections); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, fmt.Sprint(judge(results, corrections).err())); diff != "" {
				t.Errorf("error (-want +got):\n%s", diff)
			}
		})
	}
}

func TestFilesDecode(t *testing.T) {
	if err := decode(casesFile, new(cases)); err != nil {
		t.Errorf("cases.yaml: %v", err)
	}
	if err := decode(correctionsFile, new([]correction)); err != nil {
		t.Errorf("corrections.yaml: %v", err)
	}
}
