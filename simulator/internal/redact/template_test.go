package redact_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/redact"
)

// typedRequest returns a deployment of a template with user-defined types and the parameter "p".
func typedRequest(declaration, value string) string {
	var chain strings.Builder
	for i := range 300 {
		fmt.Fprintf(&chain, `"t%d":{"$ref":"#/definitions/t%d"},`, i, i+1)
	}
	return `{"parameters":{"p":{"value":` + value + `}},"template":{"definitions":{` + chain.String() + `"t300":{"$ref":"#/definitions/login"},
		"login":{"properties":{"user":{"type":"string"},"pin":{"type":"securestring"},"a/b c":{"type":"string"},"pins":{"items":{"type":"securestring"}}}},
		"map":{"properties":{"user":{"type":"string"},"kind":{},"form":{}},"additionalProperties":{"type":"securestring"}},
		"tuple":{"prefixItems":[{"type":"string"},{"type":"securestring"},{"$ref":"#/definitions/login"}]},
		"union":{"discriminator":{"propertyName":"kind","mapping":{"a":{"$ref":"#/definitions/login"},"b":{"properties":{"pin":{"type":"string"}}},
			"c":{"discriminator":{"propertyName":"form","mapping":{"d":{"$ref":"#/definitions/map"},"e":{"$ref":"#/definitions/union"}}}}}}}},
		"parameters":{"p":{` + declaration + `}}}}`
}

// In each case, "hush" must be redacted and everything else must be kept.
func TestSecretsOfUserDefinedTypes(t *testing.T) {
	t.Parallel()
	ref := func(path string) string { return `"$ref":"#/definitions/` + path + `"` }
	const login = `{"user":"kept","pin":"hush"}`
	for name, test := range map[string]struct{ declaration, value string }{
		"secure property":             {ref("login/properties/pin"), `"hush"`},
		"public property":             {ref("login/properties/user"), `"kept"`},
		"escaped name":                {ref("login/properties/a~1b%20c"), `"kept"`},
		"secure element":              {ref("tuple/prefix%49tems/1"), `"hush"`},
		"public element":              {ref("tuple/prefixItems/0"), `"kept"`},
		"part of a variant":           {ref("union/discriminator/mapping/b/properties/pin"), `"kept"`},
		"long chain":                  {ref("t0"), login},
		"letter case":                 {ref("LOGIN"), `{"User":"kept","PIN":"hush"}`},
		"dictionary":                  {ref("map"), `{"user":"kept","other":"hush"}`},
		"tuple":                       {ref("tuple"), `[ "kept" , /* ] */ "hush",` + login + `,"kept",]`},
		"list that is no list":        {ref("login/properties/pins"), `"hush"`},
		"variant with a secret":       {ref("union"), `{"kind":"a","user":"kept","pin":"hush"}`},
		"variant without a secret":    {ref("union"), `{"kind":"b","pin":"kept"}`},
		"variant of a variant":        {ref("union"), `{"kind":"c","form":"d","user":"kept","pin":"hush"}`},
		"cycle of unions":             {ref("union"), `{"kind":"c","form":"e","pin":"kept"}`},
		"secure union":                {`"type":"secureObject","discriminator":{"propertyName":"k","mapping":{"a":{"type":"object"}}}`, `{"pin":"hush"}`},
		"union with its own property": {`"properties":{"own":{"type":"securestring"}},"discriminator":{"propertyName":"k","mapping":{"a":{` + ref("login") + `}}}`, `{"k":"a","own":"hush","pin":"hush","user":"kept"}`},
		"variant by an expression":    {`"discriminator":{"propertyName":"k","mapping":{"a":{},"b":{` + ref("login") + `}}},"defaultValue":{"k":"[variables('k')]","user":"kept","pin":"hush"}`, `null`},
		"loop in a property":          {ref("login") + `,"defaultValue":{"copy":[{"name":"pins","count":2,"input":"hush"},{"name":"user","count":2,"input":"kept"}]}`, `null`},
		"allowed objects":             {ref("login") + `,"allowedValues":[` + login + `]`, login},
		"allowed tuples":              {ref("tuple") + `,"allowedValues":[["kept","hush"],["kept","hush"]]`, `["kept","hush"]`},
		"allowed elements":            {ref("login/properties/pins") + `,"allowedValues":["hush"]`, `["hush"]`},
	} {
		body := typedRequest(test.declaration, test.value)
		want := strings.ReplaceAll(body, `"hush"`, `"REDACTED"`)
		if got := redact.Body(kernel.Azure, deployments, body, new(kernel.Secrets)); got != want {
			value, _, _ := strings.Cut(got, `"template"`)
			t.Errorf("%s: the request became %s...%s", name, value, got[strings.LastIndex(got, `"parameters"`):])
		}
	}
}

func TestLoopOfASecureOutput(t *testing.T) {
	t.Parallel()
	const body = `{"template":{"outputs":{"a":{"items":{"type":"securestring"},"copy":{"count":1,"input":"hush"}},
		"b":{"items":{"type":"string"},"copy":{"count":1,"input":"kept"}}}}}`
	if got, want := redact.Body(kernel.Azure, deployments, body, new(kernel.Secrets)), strings.ReplaceAll(body, "hush", "REDACTED"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNestedTuplesAreScannedOnce(t *testing.T) {
	alloctest.Linear(t, 500, func(depth int) uint64 {
		body := typedRequest(`"prefixItems":[{"type":"securestring"},{},{"$ref":"#/parameters/p"}]`, strings.Repeat(`["hush",{"a":1},`, depth)+`[]`+strings.Repeat(`]`, depth))
		return alloctest.Bytes(func() { redact.Body(kernel.Azure, deployments, body, new(kernel.Secrets)) })
	})
}
