package expression_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
)

// The expected results of errors in the tables below.
const (
	invalid      = "invalid"
	notSimulated = "not simulated"
	unknown      = "not known yet"
)

// result returns the JSON of an expression's value, or the kind of its error.
func result(t *testing.T, e *expression.Evaluator, text string) string {
	t.Helper()
	v, err := e.Text("[" + text + "]")
	var mistake *expression.Error
	var missing *expression.NotSimulatedError
	switch {
	case errors.As(err, &mistake):
		return invalid
	case errors.As(err, &missing):
		return notSimulated
	case errors.Is(err, expression.ErrLater):
		return unknown
	case err != nil:
		t.Fatalf("%s: %v", text, err)
	}
	encoded, err := json.Marshal(v)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return string(encoded)
}

// TestFunctions has values from Microsoft's function reference and from the template engine in
// Bicep 0.29.47.
func TestFunctions(t *testing.T) {
	t.Parallel()
	const byName = `lambda('a', 'b', less(lambdaVariables('a'), lambdaVariables('b')))`
	for _, test := range []struct{ text, want string }{
		{`and(true(), false(), fail('unreachable'))`, `false`},
		{`or(false(), true(), fail('unreachable'))`, `true`},
		{`and(true(), 'true')`, invalid},
		{`and(later(), fail('may be unreachable'))`, unknown},
		{`or(true(), later())`, `true`},
		{`bool(' TRUE ')`, `true`},
		{`bool('1')`, invalid},

		{`union(json('{"a":1}'), json('{"b":null}'))`, `{"a":1,"b":null}`},
		{`union(json('{"a":{"x":1}}'), json('{"A":{"X":null,"y":2}}'))`, `{"A":{"X":1,"y":2}}`},
		{`union(json('{"a":[1]}'), json('{"a":[2]}'))`, `{"a":[2]}`},
		{`union(json('{"a":{}}'), json('{"a":2}'))`, invalid},
		{`union(json('[{"a":1,"b":2}]'), json('[{"b":2,"a":1},{"A":1}]'))`, `[{"a":1,"b":2},{"A":1}]`},
		{`intersection(json('[{"a":1,"b":2}]'), json('[{"b":2,"a":1}]'))`, `[{"a":1,"b":2}]`},
		{`distinct(createArray('a', 'A', 1, 'a', createObject(), createObject()))`, `["a","A",1,{}]`},
		{`distinct('a')`, invalid},
		{`shallowMerge(json('[{"a":1},{"A":2}]'))`, `{"a":2}`},
		{`createObject('a', 1, 'a', 2)`, invalid},
		{`toObject(createArray('a', 'A'), lambda('x', lambdaVariables('x')))`, invalid},
		{`groupBy(createArray('a', 'A'), lambda('x', lambdaVariables('x')), lambda('x', 1))`, `{"a":[1,1]}`},
		{`filter(createArray(1), lambda('x', 1))`, invalid},
		{`equals(lambda('x', 1), lambda('x', 1))`, invalid},
		{`tryGet(json('{"a":null}'), 'a', 'b')`, `null`},
		{`tryGet(json('{"a":[1,2]}'), 'a', createObject('value', 1, 'fromEnd', true()))`, `2`},
		{`contains('a1', 1)`, invalid},
		{`join(createArray(null()), '-')`, invalid},

		{`sort(split('B,b,10,9,_,-,a-b,ab,A,a,é,f,E', ','), ` + byName + `)`, `["_","-","10","9","a","A","a-b","ab","b","B","E","é","f"]`},
		{`greater('A', 'a')`, `true`},
		{`objectKeys(json('{"b":1,"_x":1,"C":1,"A":1}'))`, `["A","b","C","_x"]`},
		{`less(json('1.5'), 2)`, `true`},
		{`equals(json('1.0'), 1)`, `true`},
		{`mul(9223372036854775807, 2)`, invalid},
		{`sub(-9223372036854775807, 2)`, invalid},
		{`float('3')`, `3.0`},
		{`float('three')`, invalid},

		{`json('{a: ''say "hi"'', /* c */ b: [.5, 0x10,],}')`, `{"a":"say \"hi\"","b":[0.5,16]}`},
		{`json('')`, invalid},
		{`json('True')`, invalid},
		{`base64ToJson(base64('{''port'': 4000}'))`, `{"port":4000}`},
		{`substring('a😀b', 3)`, `"b"`},
		{`like('Orders-DB', 'o*s*db')`, `true`},
		{`like('a', 'a*a')`, `false`},

		{`parseCidr('10.0.0.0/31')`, `{"network":"10.0.0.0","netmask":"255.255.255.254","broadcast":"10.0.0.1","firstUsable":"10.0.0.0","lastUsable":"10.0.0.0","cidr":31}`},
		{`parseCidr('255.255.255.255/32').firstUsable`, `"255.255.255.255"`},
		{`parseCidr('0.0.0.0/0').netmask`, `"0.0.0.0"`},
		{`parseCidr('fd00:7::/48')`, `{"network":"fd00:7::","netmask":"ffff:ffff:ffff::","firstUsable":"fd00:7::","lastUsable":"fd00:7:0:ffff:ffff:ffff:ffff:ffff","cidr":48}`},
		{`parseCidr(' 10.0.0.0/255.255.255.0 ').cidr`, `24`},
		{`parseCidr('172.16.3.1').cidr`, `16`},
		{`parseCidr('10.0.0.0/255.0.255.0')`, invalid},
		{`cidrHost('10.0.0.0/24', 253)`, `"10.0.0.254"`},
		{`cidrHost('10.0.0.0/31', 0)`, invalid},
		{`cidrHost('fd00::/126', 1)`, `"fd00::2"`},
		{`cidrHost('fd00::/126', 2)`, invalid},

		{`uri('https://example.com/a/main.json', 'b.json')`, `"https://example.com/a/b.json"`},
		{`uri('https://example.com/a/', '../b?c=d')`, `"https://example.com/b?c=d"`},
		{`uri('HTTP://Example.com:80', '')`, `"http://example.com/"`},
		{`uri('https://example.com/', 'a b/ü%20/100%')`, `"https://example.com/a%20b/%C3%BC%20/100%25"`},
		{`uri('http://contoso.org/firstpath', 'myscript.sh')`, `"http://contoso.org/myscript.sh"`},
		{`uri('http://contoso.org/firstpath/', 'myscript.sh')`, `"http://contoso.org/firstpath/myscript.sh"`},
		{`uri('http://contoso.org/firstpath/', '/myscript.sh')`, `"http://contoso.org/firstpath/myscript.sh"`},
		{`uri('http://contoso.org/firstpath', '/myscript.sh')`, `"http://contoso.org/myscript.sh"`},
		{`uri('http://contoso.org/firstpath/azuredeploy.json', 'myscript.sh')`, `"http://contoso.org/firstpath/myscript.sh"`},
		{`uri('http://contoso.org/firstpath/azuredeploy.json/', 'myscript.sh')`, `"http://contoso.org/firstpath/azuredeploy.json/myscript.sh"`},
		{`uri('http://contoso.org/resources/', 'nested/azuredeploy.json')`, `"http://contoso.org/resources/nested/azuredeploy.json"`},
		{`uri('a/b', 'c')`, invalid},
		{`uriComponentToString('a%2Fb+c%zz')`, `"a/b c%zz"`},
		{`dataUri('Hi')`, `"data:text/plain;charset=utf8;base64,SGk="`},
		{`dataUriToString(dataUri(createArray(1)))`, `"[1]"`},
		{`dataUriToString('data:,a%20b')`, `"a b"`},
		{`dataUriToString('a,b')`, invalid},

		{`format('{0:N0} {1:N} {2:n3}', 1234567, -1234, json('1234.5678'))`, `"1,234,567 -1,234.00 1,234.568"`},
		{`format('{0:F1} {0:D3} {1:X} {1:x4} {1:C0}', -7, 255)`, `"-7.0 -007 FF 00ff $255"`},
		{`format('{0:e2} {0:G2} {1:P0}', 12345, json('0.256'))`, `"1.23e+004 1.2E+04 26%"`},
		{`format('{0:#,##0} {0:00-00} {1:000} {1:vm0} {2:0.0#} {3:#.#}', 1234, 7, json('1.255'), json('0.5'))`, `"1,234 12-34 007 vm7 1.26 .5"`},
		{`format('{0:0;(0);none} {1:0;(0);none}', -1, 0)`, `"(1) none"`},
		{`format('{0,3}|{0,-3}|{1:D2}|{2}', 7, 'a', createArray('b'))`, `"  7|7  |a|['b']"`},
		{`format('{0:D2}', json('1.5'))`, invalid},
		{`format('{name}', 7)`, invalid},

		{`dateTimeAdd('2023-01-02T03:04:05.678Z', 'P0D', 'yyyyMMddHHmmssfff')`, `"20230102030405678"`},
		{`dateTimeAdd('2023-01-02T03:04:05Z', 'P0D', '''day 1'' H t K ss.FF')`, `"day 1 3 A +00:00 05"`},
		{`dateTimeAdd('2020-04-07T14:53:14+02:00', 'PT1.5S', 'o')`, `"2020-04-07T14:53:15.5000000+02:00"`},
		{`dateTimeAdd('4/7/2020 2:53:14 PM', '-P1D', 'D')`, `"Monday, 06 April 2020"`},
		{`dateTimeAdd('2023-01-01', 'P400Y')`, `"2422-09-26T00:00:00Z"`},
		{`dateTimeAdd('2023-01-01', 'P9000Y')`, invalid},
		{`dateTimeAdd('2023-01-01', 'P1D', 'x')`, invalid},
	} {
		if got := result(t, evaluator(), test.text); got != test.want {
			t.Errorf("%s = %s, want %s", test.text, got, test.want)
		}
	}
}

// TestLegacyResults checks that older state files are replayed with their original results.
func TestLegacyResults(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ text, legacy, current string }{
		{`and(false(), fail('no'))`, invalid, `false`},
		{`union(json('{"a":1}'), json('{"a":null}'))`, `{"a":null}`, `{"a":1}`},
		{`union(json('{"a":1}'), json('{"A":2}'))`, `{"a":1,"A":2}`, `{"A":2}`},
		{`union(createArray(1), null())`, `[1]`, invalid},
		{`concat(createArray(), createArray())`, `null`, `[]`},
		{`less('a', 'B')`, `false`, `true`},
		{`first(items(json('{"a":1,"B":2}'))).key`, `"B"`, `"a"`},
		{`tryGet(json('{"a":{}}'), 'a', 'b')`, `null`, invalid},
		{`json('{a:1}')`, invalid, `{"a":1}`},
		{`length('😀')`, `1`, `2`},
		{`add(9223372036854775807, 1)`, `-9223372036854775808`, invalid},
		{`cidrHost('10.0.0.0/24', 254)`, `"10.0.0.255"`, invalid},
		{`parseCidr('fd00::/64').firstUsable`, `"fd00::1"`, `"fd00::"`},
		{`format('{0:D2}', 1)`, `"01"`, `"01"`},
		{`format('{0:N0}', 1000)`, notSimulated, `"1,000"`},
		{`dateTimeAdd('2023-01-01', 'P12M')`, `"2023-12-27T00:00:00Z"`, `"2024-01-01T00:00:00Z"`},
		{`dateTimeAdd('2023-01-01', 'P1W')`, `"2023-01-08T00:00:00Z"`, invalid},
		{`distinct(createArray())`, notSimulated, `[]`},
		{`misspelled()`, notSimulated, invalid},
	} {
		for legacy, want := range map[bool]string{true: test.legacy, false: test.current} {
			e := evaluator()
			e.Legacy = legacy
			if got := result(t, e, test.text); got != want {
				t.Errorf("Legacy=%t: %s = %s, want %s", legacy, test.text, got, want)
			}
		}
	}
}
