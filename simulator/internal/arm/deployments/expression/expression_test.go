package expression_test

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
)

// evaluator knows an object, a variable that is its own, a text of 100 KB and a value to come.
func evaluator() *expression.Evaluator {
	e := &expression.Evaluator{}
	e.Host = map[string]expression.Function{
		"o": func(*expression.Evaluator, []any) (any, error) {
			return expression.Decode([]byte(`{"Name": "n", "list": [1, "b", {"c": null}], "f": 1.5}`))
		},
		"self": func(*expression.Evaluator, []any) (any, error) { return e.Text("[concat('a', self())]") },
		"big":  func(*expression.Evaluator, []any) (any, error) { return strings.Repeat("a", 100_000), nil },
		"wide": func(*expression.Evaluator, []any) (any, error) {
			o := expression.NewObject()
			for i := range 100_000 {
				o.Set(strconv.Itoa(i), i)
			}
			return o, nil
		},
		"later": func(*expression.Evaluator, []any) (any, error) { return nil, expression.ErrLater },
	}
	return e
}

func TestLanguage(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		// Texts.
		`plain`: `"plain"`, `[a] b`: `"[a] b"`, `[[a]`: `"[a]"`, `[[a] b`: `"[[a] b"`, ``: `""`,
		`['it''s']`: `"it's"`, `['']`: `""`, `['[x]']`: `"[x]"`, `[ - 1 ]`: `!'-'`, `[-12]`: `-12`,
		// Members.
		`[o().name]`: `"n"`, `[o().LIST[1]]`: `"b"`, `[O().list[add(1, 1)].c]`: `null`, `[o()['name']]`: `"n"`, `[ o( ) . list [ 0 ] ]`: `1`, `[o().f]`: `1.5`,
		`[o().x]`: `!property 'x' doesn't exist, available properties are 'Name, list, f'`, `[o().list[3]]`: `!index '3' is out of bounds`, `[o().list.x]`: `!only be used on an object`, `[o()[0]]`: `!only be used on an array`,
		`[indexFromEnd(o().list, 2)]`: `"b"`, `[indexFromEnd(o().list, 4)]`: `!from 1 to its length`, `[tryIndexFromEnd(o().list, 0)]`: `null`, `[tryIndexFromEnd(createArray(o()), 1, 'name')]`: `"n"`,
		`[lastIndexOf('é/B/b', 'B')]`: `4`, `[lastIndexOf(createArray(1, 2, 1), 1)]`: `2`, `[lastIndexOf(createArray(), 1)]`: `-1`,
		// Mistakes.
		`[]`: `!unexpected end of expression`, `[a]`: `!not valid`, `[concat('a']`: `!not valid`, `[concat('a',)]`: `!not valid`, `['a' 'b']`: `!not valid`, `['a]`: `!not valid`, `[o().]`: `!not valid`,
		`[nothing()]`: `!function 'nothing' is not valid`, `[contoso.name('a')]`: `!function 'contoso.name' is not valid`, `[listSecrets()]`: `?function 'listSecrets'`, `[providers('a')]`: `?function 'providers'`, `[not()]`: `!number of arguments is 0`, `[not(1)]`: `!'not' expects booleans, not 'Integer'`,
		// Logic.
		`[TRUE()]`: `true`, `[null()]`: `null`, `[bool('True')]`: `true`, `[bool(0)]`: `false`, `[bool('x')]`: `!expects`, `[int('12')]`: `12`, `[int('x')]`: `!expects`,
		`[and(true(), true(), false())]`: `false`, `[or(false(), true())]`: `true`, `[not(false())]`: `true`, `[if(true(), 1, div(1, 0))]`: `1`, `[if(false(), div(1, 0), 2)]`: `2`, `[if(1, 2, 3)]`: `!condition of type 'Boolean'`,
		`[equals(createArray(1, 'a'), createArray(1, 'a'))]`: `true`, `[equals('a', 'A')]`: `false`, `[equals(createArray(), 1)]`: `false`, `[coalesce(null(), 'a')]`: `"a"`, `[coalesce(null())]`: `null`,
		`[greater(2, 1)]`: `true`, `[greaterOrEquals('a', 'b')]`: `false`, `[less(1, 1)]`: `false`, `[lessOrEquals(1, 1)]`: `true`, `[less(1, 'a')]`: `!expects`,
		// Members that may be missing, and lambdas.
		`[tryGet(o(), 'list', 2, 'c')]`: `null`, `[tryGet(o().list, 9)]`: `null`, `[tryGet(o(), 'NAME')]`: `"n"`, `[tryGet(null(), 'a')]`: `null`, `[tryGet(o(), true())]`: `!names and indexes`,
		`[items(createObject('b', 1, 'a', 2))]`: `[{"key":"a","value":2},{"key":"b","value":1}]`, `[objectKeys(o())]`: `["f","list","Name"]`, `[items(1)]`: `!an object`,
		`[shallowMerge(createArray(createObject('a', o()), createObject('a', 1)))]`: `{"a":1}`, `[flatten(createArray(createArray(1), createArray(2)))]`: `[1,2]`, `[flatten(createArray(1))]`: `!an array of arrays`,
		`[map(createArray(1, 2), lambda('x', add(lambdaVariables('x'), 1)))]`: `[2,3]`, `[map(createArray('a', 'b'), lambda('x', 'i', concat(lambdaVariables('x'), lambdaVariables('i'))))]`: `["a0","b1"]`,
		`[filter(range(0, 4), lambda('x', equals(mod(lambdaVariables('x'), 2), 0)))]`: `[0,2]`, `[reduce(range(1, 3), 0, lambda('a', 'b', add(lambdaVariables('a'), lambdaVariables('b'))))]`: `6`,
		`[sort(createArray(3, 1, 2), lambda('a', 'b', less(lambdaVariables('a'), lambdaVariables('b'))))]`: `[1,2,3]`, `[map(createArray(1), lambda('x', map(createArray(2), lambda('y', add(lambdaVariables('x'), lambdaVariables('y'))))))]`: `[[3]]`,
		`[toObject(createArray('a'), lambda('x', lambdaVariables('x')))]`: `{"a":"a"}`, `[toObject(createArray('a'), lambda('x', lambdaVariables('x')), lambda('x', 1))]`: `{"a":1}`, `[toObject(createArray(1), lambda('x', 1))]`: `!is a string`,
		`[groupBy(createArray('ab', 'ac', 'b'), lambda('x', first(lambdaVariables('x'))))]`: `{"a":["ab","ac"],"b":["b"]}`, `[mapValues(createObject('a', 1), lambda('x', string(lambdaVariables('x'))))]`: `{"a":"1"}`,
		`[lambdaVariables('x')]`: `!a lambda around it`, `[map(1, lambda('x', 1))]`: `!an array and a lambda`, `[map(createArray(1), 1)]`: `!an array and a lambda`, `[map(createArray(), lambda(1, 2))]`: `!expects names`, `[fail('no')]`: `!no`,
		`[indexOf('abC', 'c')]`: `2`, `[indexOf(createArray(1, 2), 3)]`: `-1`, `[padLeft(7, 3, '0')]`: `"007"`, `[padLeft('a', 99)]`: `!at most 16`, `[uriComponent('a b/c')]`: `"a%20b%2Fc"`, `[base64ToString('YQ==')]`: `"a"`, `[base64ToString('!')]`: `!in base64`,
		// Times and addresses.
		`[dateTimeAdd('2026-01-31T10:00:00Z', 'P1DT2H')]`: `"2026-02-01T12:00:00Z"`, `[dateTimeAdd('2026-01-31 10:00:00Z', '-P1Y', 'yyyy-MM')]`: `"2025-01"`, `[dateTimeAdd('x', 'P1D')]`: `!a time, not 'x'`, `[dateTimeAdd('2026-01-31', '1 day')]`: `!such as PT1H`,
		`[dateTimeToEpoch('1970-01-02T00:00:00Z')]`: `86400`, `[dateTimeFromEpoch(86400)]`: `"1970-01-02T00:00:00Z"`, `[dateTimeFromEpoch('a')]`: `!seconds`,
		`[cidrSubnet('10.144.0.0/20', 24, 1)]`: `"10.144.1.0/24"`, `[cidrSubnet('fd00::/48', 64, 3)]`: `"fd00:0:0:3::/64"`, `[cidrSubnet('10.0.0.0/24', 26, 4)]`: `!an index of a subnet`, `[cidrSubnet('10.0.0.0/24', 16, 0)]`: `!a length within`, `[cidrSubnet('x', 24, 0)]`: `!a range`,
		`[cidrHost('10.144.3.0/24', 4)]`: `"10.144.3.5"`, `[cidrHost('10.0.0.0/30', 9)]`: `!an index of an address`,
		`[parseCidr('10.144.0.9/20')]`: `{"network":"10.144.0.0","netmask":"255.255.240.0","broadcast":"10.144.15.255","firstUsable":"10.144.0.1","lastUsable":"10.144.15.254","cidr":20}`,
		// Numbers.
		`[add(1, 2)]`: `3`, `[sub(1, 2)]`: `-1`, `[mul(3, 2)]`: `6`, `[div(7, 2)]`: `3`, `[mod(7, 2)]`: `1`, `[div(1, 0)]`: `!divides`, `[min(3, 1, 2)]`: `1`, `[max(createArray(3, 1))]`: `3`,
		// Strings.
		`[concat('a', 1, true())]`: `"a1True"`, `[concat(createArray(1), createArray(2))]`: `[1,2]`, `[concat('a', createArray())]`: `!expects`,
		`[format('{0}-{1}{{}} {0}', 'a', 2)]`: `"a-2{} a"`, `[format('{0:D3}', 7)]`: `"007"`, `[format('{0:N0}', 7)]`: `"7"`, `[format('{1}', 7)]`: `!a value for each`, `[format('{', 7)]`: `!in pairs`,
		`[toLower('aB')]`: `"ab"`, `[toUpper('aB')]`: `"AB"`, `[trim(' a ')]`: `"a"`, `[string(createObject('a', 1))]`: `"{\"a\":1}"`, `[string(false())]`: `"False"`,
		`[startsWith('Abc', 'aB')]`: `true`, `[endsWith('Abc', 'C')]`: `true`, `[replace('a-b-c', '-', '')]`: `"abc"`, `[replace('a', '', 'b')]`: `!not empty`,
		`[substring('häb', 1, 1)]`: `"ä"`, `[substring('abc', 1)]`: `"bc"`, `[substring('abc', 2, 2)]`: `!out of range`, `[substring('abc', 4)]`: `!out of range`,
		`[split('a,b;c', createArray(',', ';'))]`: `["a","b","c"]`, `[split('a/b', '/')]`: `["a","b"]`, `[last(split('a/b', '/'))]`: `"b"`, `[join(createArray('a', 1), '-')]`: `"a-1"`,
		`[base64('one')]`: `"b25l"`, `[json('{"a": [1, 2.5]}').a]`: `[1,2.5]`, `[json('x')]`: `!a string with JSON`,
		// Arrays and objects.
		`[array('a')]`: `["a"]`, `[array(createArray('a'))]`: `["a"]`, `[createObject('a')]`: `!in pairs`, `[range(3, 2)]`: `[3,4]`, `[range(1, 10001)]`: `!at most 10000`,
		`[empty('')]`: `true`, `[empty(null())]`: `true`, `[empty(o())]`: `false`, `[length('äb')]`: `2`, `[length(o())]`: `3`, `[length(1)]`: `!expects`,
		`[contains('abc', 'B')]`: `false`, `[contains(o(), 'NAME')]`: `true`, `[contains(o().list, 'b')]`: `true`,
		`[first('abc')]`: `"a"`, `[last('abc')]`: `"c"`, `[last('')]`: `""`, `[first(createArray(1, 2))]`: `1`, `[last(createArray())]`: `null`,
		`[take('abc', 2)]`: `"ab"`, `[take('abc', 9)]`: `"abc"`, `[skip('abc', -1)]`: `"abc"`, `[take(createArray(1, 2), 1)]`: `[1]`, `[skip(createArray(1, 2), 1)]`: `[2]`, `[skip(1, 1)]`: `!expects`,
		`[union(createArray(1, 2), createArray(2, 3))]`: `[1,2,3]`, `[union(json('{"a":{"b":1}}'), json('{"a":{"c":2},"d":3}'))]`: `{"a":{"b":1,"c":2},"d":3}`,
		`[intersection(createArray(1, 2, 2), createArray(2, 3))]`: `[2]`, `[intersection(json('{"a":1,"b":2}'), json('{"a":1,"b":3}'))]`: `{"a":1}`, `[union(1, 2)]`: `!expects`,
		`[copyIndex()]`: `!only be used in a resource with copy`, `[copyIndex('x')]`: `!copy name 'x'`,
		// Bounds.
		`[` + strings.Repeat(`concat(`, 200) + `'a'` + strings.Repeat(`)`, 200) + `]`: `?100 levels`,
		`[` + strings.Repeat(`o()`, 1) + strings.Repeat(`.a`, 200) + `]`:              `?100 chained property accesses`,
		`['` + strings.Repeat(`a`, 25_000) + `']`:                                     `!length limit exceeded. Limit: '24576'`,
		`[self()]`: `?levels of values`,
		`[concat(` + strings.Repeat(`big(),`, 50) + `'')]`:                      `!exceeds the limit of 4194304 bytes`,
		`[replace(big(), 'a', big())]`:                                          `!exceeds the limit`,
		`[format('` + strings.Repeat(`{0}`, 50) + `', big())]`:                  `!exceeds the limit`,
		`[join(range(0, 9999), big())]`:                                         `!exceeds the limit`,
		`[length(createArray(` + strings.Repeat(`length(big()),`, 900) + `1))]`: `?MB of evaluated values`,
		`[length(split(big(), createArray('a', 'ab')))]`:                        `!exceeds the limit`, `[length(split(big(), createArray('b', 'c')))]`: `1`,
		`[length(union(wide()` + strings.Repeat(`,createObject()`, 900) + `))]`:                                                                     `?MB of evaluated values`,
		`[length(concat(` + strings.Repeat(`createArray(range(1, 9999), range(1, 9999), range(1, 9999), range(1, 9999)),`, 20) + `createArray()))]`: `!exceeds the limit`,
	} {
		got, err := evaluator().Text(text)
		shown, _ := json.Marshal(got)
		var unknown *expression.NotSimulatedError
		var bad *expression.Error
		switch want[0] {
		case '!':
			if !errors.As(err, &bad) || !strings.Contains(err.Error(), want[1:]) {
				t.Errorf("%.80s: %s, %v, want the error %q", text, shown, err, want[1:])
			}
		case '?':
			if !errors.As(err, &unknown) || !strings.Contains(err.Error(), want[1:]) {
				t.Errorf("%.80s: %s, %v, want what is not simulated: %q", text, shown, err, want[1:])
			}
		default:
			if err != nil || string(shown) != want {
				t.Errorf("%.80s: %s, %v, want %s", text, shown, err, want)
			}
		}
	}
}

// TestHashes: a hash is always the same, and another one for other arguments.
func TestHashes(t *testing.T) {
	t.Parallel()
	for text, form := range map[string]int{"uniqueString": 13, "guid": 36} {
		seen := map[any]bool{}
		for _, args := range []string{"('a')", "('a')", "('b')", "('a', 'b')", "('ab')"} {
			got, err := evaluator().Text("[" + text + args + "]")
			if s, _ := got.(string); err != nil || len(s) != form || s != strings.ToLower(s) {
				t.Errorf("%s%s: %v, %v, want %d characters in lower case", text, args, got, err, form)
			}
			seen[got] = true
		}
		if len(seen) != 4 {
			t.Errorf("%s: %d values, want 4", text, len(seen))
		}
	}
}

func TestExpand(t *testing.T) {
	for text, want := range map[string]string{
		`{"[concat('a', 'b')]": ["[add(1, 1)]", 1.5, true, null, {"c": "[[d]"}]}`:                                                                             `{"ab":[2,1.5,true,null,{"c":"[d]"}]}`,
		`{"a": "[later()]", "b": "[concat(later(), 'x')]", "c": 1}`:                                                                                           `{"a":null,"b":null,"c":1}`,
		`{"copy": [{"name": "list", "count": "[length('ab')]", "input": {"i": "[copyIndex('list')]", "j": "[copyIndex('list', 5)]", "k": "[copyIndex()]"}}]}`: `{"list":[{"i":0,"j":5,"k":7},{"i":1,"j":6,"k":7}]}`,
		`{"copy": "x"}`: `{"copy":"x"}`,
		`{"copy": [{"name": "list", "count": 801, "input": 1}]}`:                                              `!exceeds the limit '800'`,
		`{"copy": [{"name": "list", "count": -1, "input": 1}]}`:                                               `!must not be negative`,
		`{"copy": [{"name": "list", "count": "many", "input": 1}]}`:                                           `!must be an integer`,
		`{"[createArray()]": 1}`:                                                                              `!is not a string`,
		strings.Repeat(`{"copy": [{"name": "a", "count": 800, "input": `, 8) + `1` + strings.Repeat(`}]}`, 8): `!steps`,
		strings.Repeat(`[`, 400) + strings.Repeat(`]`, 400):                                                   `!levels of values`,
	} {
		v, err := expression.Decode([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		e := evaluator()
		e.Mode = expression.AsNull
		var got any
		used := alloctest.Bytes(func() {
			err = e.In(&expression.Loop{Name: "outer", Index: 7}, func() (err error) {
				got, err = e.Expand(v)
				return err
			})
		})
		if used > 128<<20 {
			t.Errorf("%.80s: it took %d MB", text, used>>20)
		}
		shown, _ := json.Marshal(got)
		if want[0] == '!' {
			if err == nil || !strings.Contains(err.Error(), want[1:]) {
				t.Errorf("%.80s: %.80s, %v, want the error %q", text, shown, err, want[1:])
			}
		} else if err != nil || string(shown) != want {
			t.Errorf("%.80s: %s, %v, want %s", text, shown, err, want)
		}
	}
}

func FuzzText(f *testing.F) {
	for _, text := range []string{"plain", "[[a]", "[concat('it''s', o().list[0])]", "[if(true(), -1, range(0, 9))]", "[format('{0:D2}', 1)]", "[self()]", "[take(big(), 3)]", "[later().x[1]"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		v, err := evaluator().Text(text)
		again, other := evaluator().Text(text)
		if (err == nil) != (other == nil) {
			t.Fatalf("%q: %v, then %v", text, err, other)
		}
		a, errA := json.Marshal(v)
		b, errB := json.Marshal(again)
		if errA != nil || errB != nil || string(a) != string(b) {
			t.Errorf("%q: %s, then %s, %v, %v", text, a, b, errA, errB)
		}
	})
}
