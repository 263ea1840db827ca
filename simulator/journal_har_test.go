package simulator_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/redact"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// archive is what the tests look at in an HTTP Archive.
type archive struct {
	Log struct {
		Entries []struct {
			Time    float64
			Timings struct{ Wait float64 }
			Request struct {
				Headers     []simulator.HeaderField
				QueryString []simulator.HeaderField
				PostData    *struct{ MimeType, Text string }
				BodySize    int
			}
			Response struct {
				Status  int
				Headers []simulator.HeaderField
				Content struct {
					Size                    int
					MimeType, Text, Comment string
				}
			}
			Comment string
		}
	}
}

func archiveOf(t *testing.T, sim *simulator.Simulator) (a archive, text string) {
	t.Helper()
	var b bytes.Buffer
	if err := sim.Journal().WriteHAR(&b); err != nil {
		t.Fatal(err)
	}
	testhar.Check(t, b.String())
	if err := json.Unmarshal(b.Bytes(), &a); err != nil {
		t.Fatal(err)
	}
	return a, b.String()
}

func exchange(t *testing.T, sim *simulator.Simulator, method, target, body string, header http.Header) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header = header
	resp, err := sim.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	got, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(got)
}

// TestArchiveHoldsExchanges: headers, bodies and the time that a fault took.
func TestArchiveHoldsExchanges(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Speed(1e6)})
	if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: 90 * time.Second, Method: "POST"}); err != nil {
		t.Fatal(err)
	}
	reply := exchange(t, sim, "POST", "https://dedicated.tidbapi.com/v1beta1/clusters?a=b+c&d", `{"displayName":"x"}`, http.Header{"Content-Type": {"application/json"}, "User-Agent": {"test"}})
	a, _ := archiveOf(t, sim)
	e := a.Log.Entries[0]
	if e.Time != 90_000 || e.Timings.Wait != 90_000 {
		t.Errorf("it took %v ms, waited %v, want 90,000", e.Time, e.Timings.Wait)
	}
	if got := fmt.Sprint(e.Request.Headers, e.Request.QueryString, *e.Request.PostData, e.Request.BodySize); got != `[{Content-Type application/json} {User-Agent test}] [{a b c} {d }] {application/json {"displayName":"x"}} 19` {
		t.Errorf("the request is %s", got)
	}
	if c := e.Response.Content; c.Text != reply || c.Size != len(reply) || c.MimeType != "application/json" || len(e.Response.Headers) == 0 {
		t.Errorf("the reply is %+v, want the text %s", c, reply)
	}
}

// TestArchiveIsOneDocument: an archive that is written piece by piece is one indented
// JSON document with every request, also when there is none and when some are forgotten.
func TestArchiveIsOneDocument(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), JournalLimit: 3})
	for want := range 5 {
		var text, compact, indented bytes.Buffer
		if err := sim.Journal().WriteHAR(&text); err != nil {
			t.Fatal(err)
		}
		testhar.Check(t, text.String())
		if err := json.Compact(&compact, text.Bytes()); err != nil {
			t.Fatalf("%v in\n%s", err, text.String())
		}
		if err := json.Indent(&indented, compact.Bytes(), "", "  "); err != nil {
			t.Fatal(err)
		}
		if indented.String()+"\n" != text.String() {
			t.Errorf("the archive is not indented like one document:\n%s", text.String())
		}
		var a struct{ Log struct{ Entries []any } }
		if err := json.Unmarshal(text.Bytes(), &a); err != nil || len(a.Log.Entries) != min(want, 3) || a.Log.Entries == nil {
			t.Errorf("%d entries (%v), want %d", len(a.Log.Entries), err, min(want, 3))
		}
		exchange(t, sim, "GET", "https://management.azure.com/subscriptions/<&>?api-version=2022-12-01", "", nil)
	}
}

// TestArchiveHoldsNoSecret: nothing that signs anybody in is in a journal, in any of
// its forms.
func TestArchiveHoldsNoSecret(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	account := sim.Account()
	form := url.Values{"grant_type": {"client_credentials"}, "client_id": {account.ClientID}, "client_secret": {string(account.ClientSecret)}, "scope": {"https://management.azure.com/.default"}}
	signIn := "https://login.microsoftonline.com/" + account.TenantID + "/oauth2/v2.0/token"
	text := exchange(t, sim, "POST", signIn, form.Encode(), http.Header{"Content-Type": {"application/x-www-form-urlencoded"}})
	var token struct {
		Value string `json:"access_token"`
	}
	if err := json.Unmarshal([]byte(text), &token); err != nil || token.Value == "" {
		t.Fatalf("no token: %s", text)
	}
	if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503, Path: "token"}); err != nil {
		t.Fatal(err)
	}
	exchange(t, sim, "POST", signIn, form.Encode(), nil)
	exchange(t, sim, "POST", signIn, "{not JSON client_secret="+string(account.ClientSecret), nil)
	exchange(t, sim, "POST", signIn, "client_secret=%zz"+string(account.ClientSecret), nil)
	exchange(t, sim, "GET", "https://management.azure.com/subscriptions?api-version=2022-12-01", "", http.Header{
		"Authorization": {"Bearer " + token.Value}, "X-Ms-Authorization-Auxiliary": {"Bearer " + token.Value}, "Cookie": {"s=" + token.Value}, "X-Unheard-Of": {token.Value},
	})
	exchange(t, sim, "GET", "https://management.azure.com/subscriptions?api-version=2022-12-01", "", http.Header{"Authorization": {token.Value}})
	const password = "open sesame 123"
	exchange(t, sim, "POST", "https://dedicated.tidbapi.com/v1beta1/clusters", `{"rootPassword":"`+password+`","r\u006fotPassword":"`+password+`"}`, nil)
	exchange(t, sim, "POST", "https://dedicated.tidbapi.com/v1beta1/clusters", `{"rootPaſſword":"`+password+`"}`, nil)

	_, har := archiveOf(t, sim)
	journal := sim.Journal()
	var exchanges strings.Builder
	for _, e := range journal {
		if e.Exchange != nil {
			fmt.Fprintf(&exchanges, "%v %s %s\n", *e.Exchange, e.Exchange.RequestBody, e.Exchange.ResponseBody)
		}
	}
	handler := &paged{T: t, sim: sim, handler: sim.Handler(&simulator.HandlerOptions{Page: true})}
	for i := range journal {
		_, entry := handler.call("GET", fmt.Sprintf("journal/%d", i+1), "")
		exchanges.WriteString(entry)
	}
	for where, text := range map[string]string{"archive": har, "exchanges": exchanges.String(), "text": journal.String()} {
		for what, secret := range map[string]string{"client secret": string(account.ClientSecret), "token": token.Value, "password": password} {
			if strings.Contains(text, secret) || strings.Contains(text, url.QueryEscape(secret)) {
				t.Errorf("the %s holds the %s:\n%s", where, what, text)
			}
		}
	}
	for _, want := range []string{"Bearer REDACTED", "client_secret=REDACTED", `\"access_token\":\"REDACTED\"`, "grant_type=client_credentials"} {
		if !strings.Contains(har, want) {
			t.Errorf("the archive misses %s", want)
		}
	}
}

// TestJournalDropsBodiesFirst: what was asked outlives what the messages held.
func TestJournalDropsBodiesFirst(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{JournalBytes: 200_000, JournalLimit: 150})
	const calls = 100
	for i := range calls {
		exchange(t, sim, "POST", fmt.Sprintf("https://dedicated.tidbapi.com/v1beta1/clusters?n=%d", i), strings.Repeat("x", 10_000), nil)
	}
	journal := sim.Journal()
	kept := 0
	for i, e := range journal {
		if e.Exchange != nil {
			kept++
		} else if kept > 0 {
			t.Fatalf("entry %d has lost what older ones have", i)
		}
	}
	if len(journal) != calls || kept < 6 || kept > 12 {
		t.Errorf("%d entries, %d with bodies, want %d and about 9", len(journal), kept, calls)
	}
	a, text := archiveOf(t, sim)
	if len(a.Log.Entries) != calls || !strings.Contains(a.Log.Entries[0].Comment, "dropped") || strings.Contains(a.Log.Entries[calls-1].Comment, "dropped") {
		t.Errorf("the archive does not say what it misses:\n%.2000s", text)
	}
	for i := range 2 * calls {
		exchange(t, sim, "POST", fmt.Sprintf("https://dedicated.tidbapi.com/v1beta1/clusters?m=%d", i), strings.Repeat("x", 10_000), nil)
	}
	if journal := sim.Journal(); len(journal) != 150 || journal[149].Exchange == nil || journal[0].Forgotten != 150 {
		t.Errorf("%d entries after %d, %d forgotten", len(journal), 3*calls, journal[0].Forgotten)
	}
}

// TestLongBodiesAreCut: no reply of any length is kept whole.
func TestLongBodiesAreCut(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	exchange(t, sim, "POST", "https://dedicated.tidbapi.com/v1beta1/clusters", strings.Repeat("é", 1<<20), nil)
	x := sim.Journal()[0].Exchange
	if len(x.RequestBody) > 64<<10+3 || x.RequestSize != 2<<20 {
		t.Errorf("%d bytes of %d are kept", len(x.RequestBody), x.RequestSize)
	}
}

// TestSecretsInQueries: what a program sends as a secret in a query is in no journal, archive,
// report or saved world; the rest of the query is.
func TestSecretsInQueries(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Record: true})
	token, group := simtest.Bearer(t, sim), "/subscriptions/"+sim.Account().SubscriptionID+"/resourceGroups/g"
	for _, query := range []string{
		"Client_Secret=hunter2&api-version=2021-04-01", "api-version=2021-04-01&%61ccess_token=hunter2", "api-version=2021-04-01&sig=hunter2&SIG=hunter2&&x",
	} {
		for _, path := range []string{group, "/subscriptions/" + sim.Account().SubscriptionID + "/nowhere", "/v1beta1/clusters"} {
			r, err := http.NewRequest("PUT", "https://management.azure.com"+path+"?"+query, strings.NewReader(`{"location":"eastus2"}`))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+token)
			resp, err := sim.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			_ = resp.Body.Close()
			if path == group && resp.StatusCode >= 300 {
				t.Errorf("%s: status %d", query, resp.StatusCode)
			}
		}
	}
	var archive, world bytes.Buffer
	if err := sim.Journal().WriteHAR(&archive); err != nil {
		t.Fatal(err)
	}
	testhar.Check(t, archive.String())
	if err := sim.Save(&world); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"journal": sim.Journal().String(), "archive": archive.String(), "saved world": world.String()} {
		if strings.Contains(text, "hunter2") {
			t.Errorf("the %s holds a secret:\n%s", name, text)
		}
		if !strings.Contains(text, "2021-04-01") || !strings.Contains(text, "REDACTED") {
			t.Errorf("the %s holds less than it may:\n%s", name, text)
		}
	}
}

// planter sends secrets, each of which is another.
type planter struct {
	*paged
	token   string
	planted map[string]string // where each secret was
}

func newPlanter(t *testing.T) *planter {
	t.Helper()
	p := newPaged(t, &simulator.Options{Record: true, Clock: simulator.Manual(), JournalBytes: -1})
	p.sim.AddResourceGroup("g", "eastus2")
	return &planter{p, simtest.Bearer(t, p.sim), map[string]string{}}
}

// plant returns a new secret.
func (p *planter) plant(where string) string {
	secret := fmt.Sprintf("planted\"<%d>", len(p.planted))
	p.planted[secret] = where
	return secret
}

// arm sends a request for something in the group to Azure.
func (p *planter) arm(sim *simulator.Simulator, method, path string, body any) (int, string) {
	p.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		p.Fatal(err)
	}
	r, err := http.NewRequest(method, "https://management.azure.com/subscriptions/"+sim.Account().SubscriptionID+"/resourceGroups/g/providers/"+path, bytes.NewReader(text))
	if err != nil {
		p.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+p.token)
	return send(p, sim, r)
}

// kept returns everything that the simulator keeps or prints.
func (p *planter) kept() map[string]string {
	p.Helper()
	journal := p.sim.Journal()
	texts := map[string]string{"journal": journal.String(), "saved world": saved(p.T, p.sim)}
	var mermaid, archive, exchanges strings.Builder
	if err := journal.WriteMermaid(&mermaid); err != nil {
		p.Fatal(err)
	}
	if err := journal.WriteHAR(&archive); err != nil {
		p.Fatal(err)
	}
	testhar.Check(p.T, archive.String())
	for i := range journal {
		_, entry := p.call("GET", fmt.Sprintf("journal/%d", i+1), "")
		exchanges.WriteString(entry)
	}
	texts["diagram"], texts["archive"], texts["exchanges"] = mermaid.String(), archive.String(), exchanges.String()
	_, texts["control API's journal"] = p.call("GET", "journal", "")
	_, texts["control API's state"] = p.call("GET", "state", "")
	f := &fakeT{failed: true}
	p.sim.ReportTo(f)
	f.end()
	texts["report of a failed test"] = strings.Join(append(f.logs, f.errors...), "\n")
	return texts
}

// check looks for the secrets in texts.
func (p *planter) check(texts map[string]string) {
	p.Helper()
	for name, text := range texts {
		if text == "" {
			p.Errorf("the %s is empty", name)
		}
		// Letters are alike however a text is escaped, and in an escaped text within another.
		text = strings.NewReplacer(`\`, "", "u003c", "<", "u003e", ">", "u0022", `"`).Replace(text)
		for secret, where := range p.planted {
			if strings.Contains(text, secret) {
				p.Errorf("the %s holds what was sent in %s", name, where)
			}
		}
	}
}

// TestDescribedSecrets sends a secret in each field that is described as one: in a request of its own,
// and in a template.
func TestDescribedSecrets(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	p := newPlanter(t)
	resources := []any{map[string]any{"type": "Microsoft.Network/routeTables", "name": "rt", "apiVersion": "2023-04-01", "location": "eastus2"}}
	for _, typ := range slices.Sorted(maps.Keys(redact.Described())) {
		fields := func(how string) map[string]any {
			all := map[string]any{}
			for _, name := range redact.Described()[typ] {
				all[name] = p.plant(how + " " + typ + " " + name)
			}
			return map[string]any{"location": "eastus2", "properties": map[string]any{"list": []any{all}}}
		}
		if typ == "tidbcloud" {
			for _, call := range []string{"POST /v1beta1/clusters", "POST /v1beta1/clusters/1/changefeeds", "PATCH /v1beta1/clusters/1"} {
				method, path, _ := strings.Cut(call, " ")
				body, err := json.Marshal(map[string]any{"method": method, "path": path, "body": fields(call)})
				if err != nil {
					t.Fatal(err)
				}
				if status, text := p.call("POST", "requests", string(body)); status != http.StatusOK {
					t.Fatalf("%s: %d %s", call, status, text)
				}
			}
			continue
		}
		namespace, types, _ := strings.Cut(typ, "/")
		path := namespace + "/" + strings.ReplaceAll(types, "/", "/name/") + "/name?api-version=2025-01-01"
		p.arm(p.sim, "PUT", path, fields("PUT"))
		if namespace == "microsoft.resources" {
			continue // a deployment in a template has to have one itself
		}
		resource := fields("template")
		resource["type"], resource["apiVersion"], resource["name"] = typ, "2025-01-01", "name"+strings.Repeat("/name", strings.Count(types, "/"))
		resources = append(resources, resource)
	}
	status, text := p.arm(p.sim, "PUT", "Microsoft.Resources/deployments/d?api-version=2022-09-01", map[string]any{
		"properties": map[string]any{"mode": "Incremental", "template": map[string]any{"resources": resources}},
	})
	if status != http.StatusCreated {
		t.Fatalf("the template: %d %.500s", status, text)
	}
	p.check(p.kept())
}

// TestSecretsOfTemplates: what a template declares as secure is kept nowhere, whatever the template does
// with it. The world goes on without it.
func TestSecretsOfTemplates(t *testing.T) {
	t.Parallel()
	p := newPlanter(t)
	const path, version = "Microsoft.Resources/deployments/", "?api-version=2022-09-01"
	secure := map[string]any{
		"color": map[string]any{"type": "secureString", "minLength": 9}, "bag": map[string]any{"type": "SECUREOBJECT"},
		"initial": map[string]any{"type": "securestring", "defaultValue": p.plant("a default")}, "plain": map[string]any{"type": "string"},
	}
	given := func() map[string]any {
		return map[string]any{
			"plain": map[string]any{"value": "shown"}, "Color": map[string]any{"value": p.plant("a parameter")},
			"bag": map[string]any{"value": map[string]any{"name": "table", "list": []any{p.plant("an object")}}},
		}
	}
	table := map[string]any{
		"type": "Microsoft.Network/routeTables", "name": "[parameters('bag').name]", "apiVersion": "2023-04-01", "location": "eastus2",
		"tags": map[string]any{"a": "[concat('x', parameters('color'))]", "b": "[parameters('bag').list[0]]", "c": "[parameters('initial')]", "d": "[parameters('plain')]"},
	}
	body := func(resources []any, outputs map[string]any) map[string]any {
		template := map[string]any{"parameters": secure, "resources": resources, "outputs": outputs}
		return map[string]any{"properties": map[string]any{"mode": "Incremental", "parameters": given(), "template": template}}
	}
	outputs := map[string]any{
		"open":   map[string]any{"type": "string", "value": "[parameters('color')]"},
		"closed": map[string]any{"type": "secureString", "value": p.plant("an output")},
	}
	if status, text := p.arm(p.sim, "PUT", path+"d"+version, body([]any{table}, outputs)); status != http.StatusCreated {
		t.Fatalf("%d %s", status, text)
	}
	p.arm(p.sim, "POST", path+"d/validate"+version, body([]any{table}, outputs))
	// Errors that quote what they refuse.
	secure["choice"] = map[string]any{"type": "securestring", "defaultValue": p.plant("a refused value"), "allowedValues": []any{p.plant("an allowed value")}}
	_, refused := p.arm(p.sim, "PUT", path+"refused"+version, body([]any{table}, nil))
	delete(secure, "choice")
	wrong := map[string]any{"type": "Microsoft.Network/routeTables/routes", "name": "table/r", "apiVersion": "2023-04-01", "properties": map[string]any{"nextHopType": "[parameters('color')]"}}
	p.arm(p.sim, "PUT", path+"wrong"+version, body([]any{wrong}, nil))
	p.sim.Advance(time.Minute)
	_, failed := p.arm(p.sim, "GET", path+"wrong"+version, nil)
	_, operations := p.arm(p.sim, "GET", path+"wrong/operations"+version, nil)
	if !strings.Contains(refused, "REDACTED") || !strings.Contains(failed, `"Failed"`) || !strings.Contains(operations, "REDACTED") {
		t.Errorf("no error quotes anything: %s\n%s\n%s", refused, failed, operations)
	}
	p.check(map[string]string{"refusal": refused, "failure": failed, "operations": operations})

	_, shown := p.arm(p.sim, "GET", path+"d"+version, nil)
	_, exported := p.arm(p.sim, "POST", path+"d/exportTemplate"+version, nil)
	_, tagged := p.arm(p.sim, "GET", "Microsoft.Network/routeTables/table?api-version=2023-04-01", nil)
	for _, text := range []string{shown, exported, tagged} {
		if !strings.Contains(text, "planted") {
			t.Errorf("the clouds show too little: %s", text)
		}
	}
	p.check(p.kept())

	loaded := saveAndLoad(t, p.sim)
	p.token = simtest.Bearer(t, loaded)
	_, after := p.arm(loaded, "GET", path+"d"+version, nil)
	const instead = "REDACTEDR" // as long as the template demands
	if !strings.Contains(after, `"open":{"type":"String","value":"`+instead+`"}`) {
		t.Errorf("the output has gone: %s", after)
	}
	_, same := p.arm(loaded, "GET", "Microsoft.Network/routeTables/table?api-version=2023-04-01", nil)
	if diff := cmp.Diff(withoutTags(t, tagged), withoutTags(t, same)); diff != "" {
		t.Errorf("the table differs (-saved +loaded):\n%s", diff)
	}
	world := saved(t, p.sim)
	if again := saved(t, loaded); again != world {
		t.Errorf("it is saved otherwise:\n%s", cmp.Diff(world, again))
	}

	// Earlier versions saved what was sent.
	earlier, err := simulator.Load(strings.NewReader(strings.ReplaceAll(world, instead, "hunter2hunter2")), &simulator.Options{Clock: simulator.Manual()})
	if err != nil {
		t.Fatal(err)
	}
	p.token = simtest.Bearer(t, earlier)
	if _, open := p.arm(earlier, "GET", path+"d"+version, nil); !strings.Contains(open, "hunter2hunter2") || strings.Contains(saved(t, earlier), "hunter2") {
		t.Errorf("a world with secrets is not opened whole, or saved with them: %s", open)
	}
}

// withoutTags returns a resource without its tags.
func withoutTags(t *testing.T, text string) map[string]any {
	t.Helper()
	var resource map[string]any
	if err := json.Unmarshal([]byte(text), &resource); err != nil {
		t.Fatal(err)
	}
	delete(resource, "tags")
	return resource
}

// TestKeysOfAccounts: the keys of storage accounts are in no journal, wherever a client puts them.
func TestKeysOfAccounts(t *testing.T) {
	t.Parallel()
	p := newPlanter(t)
	const account, version = "Microsoft.Storage/storageAccounts/data", "?api-version=2023-01-01"
	p.arm(p.sim, "PUT", account+version, map[string]any{"location": "eastus2", "kind": "StorageV2", "sku": map[string]any{"name": "Standard_LRS"}})
	p.sim.Advance(time.Minute)
	for call, body := range map[string]any{"listKeys": nil, "regenerateKey": map[string]any{"keyName": "key1"}} {
		_, text := p.arm(p.sim, "POST", account+"/"+call+version, body)
		var list struct{ Keys []struct{ Value string } }
		if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Keys) != 2 {
			t.Fatalf("%s: %s", call, text)
		}
		for _, key := range list.Keys {
			p.planted[key.Value] = call
			p.arm(p.sim, "PUT", "Microsoft.Network/routeTables/rt?api-version=2023-04-01", map[string]any{"location": "eastus2", "tags": map[string]any{"key": key.Value}})
		}
	}
	texts := p.kept()
	// A request that says a key where none belongs is played back as it was.
	delete(texts, "saved world")
	delete(texts, "control API's state")
	p.check(texts)
}

// Secrets within types and of functions stay out of what is kept, and the template still plays back.
func TestSecretsOfTypesAndFunctions(t *testing.T) {
	t.Parallel()
	p := newPlanter(t)
	const deployment, table = "Microsoft.Resources/deployments/d?api-version=2022-09-01", "Microsoft.Network/routeTables/t?api-version=2023-04-01"
	body := json.RawMessage(`{"properties":{"mode":"Incremental","parameters":{"cards":{"value":[{"pin":` + strconv.Quote(p.plant("a property")) + `}]}},"template":{
		"definitions":{"card":{"type":"object","properties":{"pin":{"type":"securestring"}}}},
		"parameters":{"cards":{"type":"array","items":{"$ref":"#/definitions/card"}}},
		"functions":[{"namespace":"my","members":{
			"pin":{"output":{"type":"securestring","value":` + strconv.Quote(p.plant("a function")) + `}},
			"nameOfToken":{"parameters":[{"name":"of"}],"output":{"type":"string","value":"[parameters('of')]"}}}}],
		"resources":[{"type":"Microsoft.Network/routeTables","apiVersion":"2023-04-01","name":"[my.nameOfToken('t')]","location":"eastus2",
			"tags":{"a":"[my.pin()]","b":"[parameters('cards')[0].pin]"}}]}}}`)
	p.arm(p.sim, "PUT", deployment, body)
	p.sim.Advance(time.Minute)
	if _, text := p.arm(p.sim, "GET", table, nil); strings.Count(text, "planted") != 2 {
		t.Errorf("the table is %s", text)
	}
	p.check(p.kept())
	loaded := saveAndLoad(t, p.sim)
	p.token = simtest.Bearer(t, loaded)
	if status, text := p.arm(loaded, "GET", table, nil); status != http.StatusOK {
		t.Errorf("after loading: %d %s", status, text)
	}
}
