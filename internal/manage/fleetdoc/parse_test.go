package fleetdoc

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tidb-azure/tidbprivatelink/internal/common/yamlfile"
)

func TestParseFleet(t *testing.T) {
	t.Parallel()
	two := &File{
		Name: "shop", UpdateTags: new(true),
		Defaults:  Entry{Cluster: "cluster-1", Subscription: "ce878267-642e-47c6-944f-0e6cd467d573", ResourceGroup: "network", Tags: map[string]string{"owner": "platform"}},
		Endpoints: []Entry{{Endpoint: "orders", Subnet: "orders-vnet/default"}, {Endpoint: "billing", Subnet: "billing-vnet/default", Tags: map[string]string{"team": "billing"}}},
	}
	for name, test := range map[string]struct {
		text string
		want *File
		err  string
	}{
		"example": {Example, two, ""},
		"JSON":    {`{"name":"shop","updateTags":true,"defaults":{"cluster":"cluster-1","subscription":"ce878267-642e-47c6-944f-0e6cd467d573","resourceGroup":"network","tags":{"owner":"platform"}},"endpoints":[{"endpoint":"orders","subnet":"orders-vnet\/default"},{"endpoint":"billing","subnet":"billing-vnet/default","tags":{"team":"billing"}}]}`, two, ""},
		"IDs as numbers": {
			"endpoints:\n- {endpoint: 007, cluster: 10770867138685000000123, nodeGroup: 1_000, maxReplacements: 2}\n",
			&File{Endpoints: []Entry{{Endpoint: "007", Cluster: "10770867138685000000123", NodeGroup: "1_000", MaxReplacements: 2}}}, "",
		},
		"JSON escapes, nulls and tabs": {
			"\ufeff{\r\n\t\"endpoints\": [{\"endpoint\"\n:\"null\", \"ip\": null, \"cluster\": 10770867138685000000123, \"tags\": {\"<<\": \"\\ud83d\\ude80\", \"on\": true}}]}",
			&File{Endpoints: []Entry{{Endpoint: "null", Cluster: "10770867138685000000123", Tags: map[string]string{"<<": "🚀", "on": "true"}}}}, "",
		},
		"merges": {
			"endpoints:\n- &a {endpoint: a, subnet: v/s}\n- {<<: [*a], endpoint: b}\n",
			&File{Endpoints: []Entry{{Endpoint: "a", Subnet: "v/s"}, {Endpoint: "b", Subnet: "v/s"}}}, "",
		},
		"UTF-16":               {"\xff\xfen\x00a\x00m\x00e\x00:\x00 \x00a\x00", &File{Name: "a"}, ""},
		"JSON in Windows-1252": {"{\"name\":\n\"M\xfcnchen\"}", nil, "line 2 is not UTF-8 text; save the file as UTF-8"},
		"YAML in Windows-1252": {"name: M\xfcnchen", nil, "line 1 is not UTF-8 text; save the file as UTF-8"},
		"nothing":              {"", &File{}, ""},
		"line in JSON":         {"{\"endpoints\": [\n{\"endpoint\": \"a\",\n\"size\": 1}]}", nil, `("a") at line 3: unknown field "size"`},
		"empty entries":        {"endpoints:\n- # endpoint: a\n- endpoint: b\n- null\n", &File{Endpoints: []Entry{{Endpoint: "b"}}}, ""},
		"empty documents":      {"---\n---\n" + Example + "---\n# end\n", two, ""},
		"other spellings and quoted values": {
			"Update_Tags: 'true'\nEndpoints:\n- {ENDPOINT: a, resource-group: g, maxReplacements: '2', tags: {IP: x}}\n",
			&File{UpdateTags: new(true), Endpoints: []Entry{{Endpoint: "a", ResourceGroup: "g", MaxReplacements: 2, Tags: map[string]string{"IP": "x"}}}}, "",
		},
		"empty updateTags":   {"updateTags:\n", &File{}, ""},
		"false updateTags":   {"updateTags: false\n", &File{UpdateTags: new(false)}, ""},
		"clusters":           {"Clusters: [10770867138685000000123, ' prod ']", &File{Clusters: []string{"10770867138685000000123", "prod"}}, ""},
		"empty cluster":      {"clusters: [a, '']", nil, "at line 1: item 2 is empty"},
		"one cluster":        {"clusters: prod", nil, "must be a list"},
		"cluster mapping":    {"clusters: [{id: 1}]", nil, "a cluster must be a string"},
		"two spellings":      {"endpoints:\n- endpoint: a\n  Endpoint: b\n", nil, `at line 3: "Endpoint" is already defined`},
		"name in an entry":   {"endpoints: [{name: a}]", nil, `use "endpoint"`},
		"list of names":      {"endpoints: [a, b]", nil, `but this one is "a"`},
		"tab":                {"endpoints:\n\t- endpoint: a\n", nil, "line 2 is indented with a tab"},
		"merge conflict":     {"<<<<<<< HEAD\nname: a\n=======\nname: b\n", nil, "line 1 is a merge conflict marker"},
		"code fence":         {"```yaml\nname: a\n```\n", nil, "line 1 is a Markdown code fence"},
		"JSON comment":       {"// shop\n{\"name\": \"a\"}", nil, "line 1 is a // comment"},
		"non-breaking space": {"name:\u00a0a\nendpoints: []\n", nil, "line 1 contains a non-breaking space"},
		"truncated JSON":     {`{"endpoints": [{"endpoint": "a"`, nil, "truncated"},
		"merge cycle":        {"endpoints:\n- &a {<<: *a}\n", nil, "a mapping cannot be merged into itself"},
		"empty name":         {"name:\n", nil, "invalid name"},
		"empty default":      {"defaults:\n  cluster:\n", nil, "line 2: cluster is empty"},
		"default address":    {"defaults: {ip: 10.0.0.9}\n", nil, "cannot have a default"},
		"default at top":     {"cluster: prod\n", nil, `inside "defaults"`},
		"reserved tag":       {"endpoints: [{endpoint: a, tags: {TiDBPrivateLink-Fleet: x}}]", nil, "reserved"},
		"too many endpoints": {"endpoints: [" + strings.Repeat("{},", maxEntries+1) + "]", nil, "the maximum is 50000"},
		"too many values":    {"endpoints: [" + strings.Repeat("{},", yamlfile.MaxValues) + "]", nil, "keys and values"},
		"misspelt":           {"endpoints:\n- {endpoint: a, subnetID: b}\n", nil, "subnetID"},
		"misspelt at top":    {"endpoint:\n- {endpoint: a}\n", nil, "endpoint"},
		"two documents":      {Example + "---\n" + Example, nil, "only one"},
		"not YAML":           {"endpoints: [", nil, "line"},
		"twice":              {"endpoints: []\nendpoints: []\n", nil, "already defined"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := Parse(strings.NewReader(test.text))
			if test.err != "" {
				if err == nil || !strings.Contains(err.Error(), test.err) {
					t.Errorf("%v, want an error with %q", err, test.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got, cmpopts.IgnoreFields(File{}, "Sources", "defaultsLine", "clustersLine")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestEachEntryCanMergeThePreviousOne(t *testing.T) {
	t.Parallel()
	const entries = 10_002 // more than merge keys may be nested
	var text strings.Builder
	text.WriteString("endpoints:\n- &e0 {endpoint: e0, subnet: v/s}\n")
	for i := 1; i < entries; i++ {
		fmt.Fprintf(&text, "- &e%d {<<: *e%d, endpoint: e%[1]d}\n", i, i-1)
	}
	fleet, err := Parse(strings.NewReader(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(Entry{Endpoint: fmt.Sprint("e", entries-1), Subnet: "v/s"}, fleet.Endpoints[entries-1]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func FuzzParseFleet(f *testing.F) {
	f.Add(Example)
	f.Add("endpoints: &a\n- {endpoint: *a, <<: *a}\n")
	f.Add(`{"endpoints": [{"endpoint": "a", "tags": {"b": "\ud83d"}}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		fleet, err := Parse(strings.NewReader(text))
		if err != nil {
			return
		}
		encoded, err := json.Marshal(fleet)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := Parse(bytes.NewReader(encoded)); err != nil || len(again.Endpoints) != len(fleet.Endpoints) {
			t.Errorf("the fleet does not survive encoding as JSON: %v\n%s", err, encoded)
		}
	})
}
