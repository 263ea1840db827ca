package network

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// ruleWith is the body of a rule that is accepted, but for what differs; a nil value
// leaves the property out.
func ruleWith(differs map[string]any) string {
	properties := map[string]any{
		"protocol": "Tcp", "access": "Allow", "direction": "Inbound", "priority": 100,
		"sourcePortRange": "*", "destinationPortRange": "4000", "sourceAddressPrefix": "*", "destinationAddressPrefix": "*",
	}
	maps.Copy(properties, differs)
	maps.DeleteFunc(properties, func(_ string, value any) bool { return value == nil })
	body, _ := json.Marshal(map[string]any{"properties": properties})
	return string(body)
}

const (
	aGroup = "networkSecurityGroups/g"
	aRule  = aGroup + "/securityRules/r"
)

var putGroup = armtest.Step{Do: "PUT " + aGroup, Body: `{"location":"eastus2"}`, Status: 201}

func TestSecurityRuleChecks(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		body, code string
		shows      map[string]string
	}{
		"least priority":           {ruleWith(map[string]any{"priority": 100}), "", nil},
		"most priority":            {ruleWith(map[string]any{"priority": 4096}), "", nil},
		"priority below the least": {ruleWith(map[string]any{"priority": 99}), "SecurityRuleInvalidPriority", nil},
		"priority above the most":  {ruleWith(map[string]any{"priority": 4097}), "SecurityRuleInvalidPriority", nil},
		"no priority":              {ruleWith(map[string]any{"priority": nil}), "SecurityRuleInvalidPriority", nil},
		"letter case": {ruleWith(map[string]any{"protocol": "TCP", "access": "deny", "direction": "OUTBOUND"}), "", map[string]string{
			"properties.protocol": `"Tcp"`, "properties.access": `"Deny"`, "properties.direction": `"Outbound"`,
		}},
		"any protocol":     {ruleWith(map[string]any{"protocol": "*"}), "", map[string]string{"properties.protocol": `"*"`}},
		"unknown protocol": {ruleWith(map[string]any{"protocol": "Sctp"}), "InvalidRequestFormat", nil},
		"no protocol":      {ruleWith(map[string]any{"protocol": nil}), "InvalidRequestFormat", nil},
		"unknown access":   {ruleWith(map[string]any{"access": "Maybe"}), "InvalidRequestFormat", nil},
		"no direction":     {ruleWith(map[string]any{"direction": nil}), "InvalidRequestFormat", nil},
		"the last port":    {ruleWith(map[string]any{"destinationPortRange": "0-65535"}), "", nil},
		"no port":          {ruleWith(map[string]any{"destinationPortRange": "65536"}), "SecurityRuleInvalidPortRange", nil},
		"ports reversed":   {ruleWith(map[string]any{"sourcePortRange": "90-80"}), "SecurityRuleInvalidPortRange", nil},
		"two ports in one": {ruleWith(map[string]any{"destinationPortRange": nil, "destinationPortRanges": []string{"80", "443,444"}}), "SecurityRuleInvalidPortRange", nil},
		"no properties":    {`{}`, "InvalidRequestFormat", nil},
		"lists are shown": {ruleWith(nil), "", map[string]string{
			"properties.sourcePortRanges": "[]", "properties.destinationPortRanges": "[]",
			"properties.sourceAddressPrefixes": "[]", "properties.destinationAddressPrefixes": "[]",
		}},
		"an empty prefix is shown": {ruleWith(map[string]any{"sourceAddressPrefix": "", "sourceAddressPrefixes": []string{"10.0.0.0/8"}, "destinationAddressPrefix": nil, "destinationAddressPrefixes": []string{"10.0.0.0/8"}}), "", map[string]string{
			"properties.sourceAddressPrefix": `""`, "properties.destinationAddressPrefix": "",
		}},
		"no source":              {ruleWith(map[string]any{"sourceAddressPrefix": "", "sourceAddressPrefixes": []string{}}), "SecurityRuleParametersMissing", nil},
		"no destination":         {ruleWith(map[string]any{"destinationAddressPrefix": nil}), "SecurityRuleParametersMissing", nil},
		"a wildcard in a list":   {ruleWith(map[string]any{"sourceAddressPrefix": nil, "sourceAddressPrefixes": []string{"*"}}), "SecurityRuleParameterContainsUnsupportedValue", nil},
		"a system tag in a list": {ruleWith(map[string]any{"destinationAddressPrefix": nil, "destinationAddressPrefixes": []string{"10.0.0.4", "internet"}}), "SecurityRuleParameterContainsUnsupportedValue", nil},
		"an unknown service tag": {ruleWith(map[string]any{"sourceAddressPrefix": "CorpNetSaw"}), "", nil},
		"lists are kept": {ruleWith(map[string]any{"destinationPortRange": nil, "destinationPortRanges": []string{"80", "443"}}), "", map[string]string{
			"properties.destinationPortRanges": `["80","443"]`,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := 201
			if test.code != "" {
				want = 400
			}
			newWorld().Run(t, []armtest.Step{putGroup, {Do: "PUT " + aRule, Body: test.body, Status: want, Code: test.code, Shows: test.shows}})
		})
	}
}

func TestSecurityRules(t *testing.T) {
	t.Parallel()
	rule := func(name string, want int, code, direction string, priority int) armtest.Step {
		return armtest.Step{Do: "PUT " + aGroup + "/securityRules/" + name, Status: want, Code: code, Body: ruleWith(map[string]any{"direction": direction, "priority": priority})}
	}
	listed := func(rules ...string) string {
		text := `{"location":"eastus2","properties":{"securityRules":[`
		for i, name := range rules {
			if i > 0 {
				text += ","
			}
			text += fmt.Sprintf(`{"name":%q,%s`, name, ruleWith(map[string]any{"priority": 200 + i})[1:])
		}
		return text + `]}}`
	}
	for name, calls := range map[string][]armtest.Step{
		"the same priority": {
			putGroup, rule("a", 201, "", "Inbound", 100),
			rule("b", 400, "SecurityRuleConflict", "Inbound", 100),
			rule("b", 201, "", "Outbound", 100),
			rule("a", 200, "", "Inbound", 100), // itself is no conflict
			rule("b", 400, "SecurityRuleConflict", "Inbound", 100),
			{Do: "DELETE " + aGroup + "/securityRules/a", Status: 202},
			rule("b", 200, "", "Inbound", 100),
		},
		"its state is the group's": {
			putGroup,
			{Do: "PUT " + aRule, Body: ruleWith(nil), Status: 201, Shows: map[string]string{"properties.provisioningState": `"Updating"`}},
			{Wait: armtest.AtOnce, Do: "GET " + aGroup, Status: 200, Shows: map[string]string{"properties.provisioningState": `"Updating"`}},
			{Do: "GET " + aRule, Status: 200, Shows: map[string]string{"properties.provisioningState": `"Succeeded"`}},
		},
		"in the body of the group": {
			{Do: "PUT " + aGroup, Body: listed("a", "b"), Status: 201, Shows: map[string]string{
				"properties.securityRules.0.name": `"a"`, "properties.securityRules.1.id": `"$NET/networkSecurityGroups/g/securityRules/b"`,
			}},
			{Do: "GET " + aGroup + "/securityRules", Status: 200, Shows: map[string]string{"value.1.name": `"b"`}, Hides: []string{"value.2"}},
			{Do: "PUT " + aGroup, Body: listed("b"), Status: 200},
			{Do: "GET " + aGroup + "/securityRules/a", Status: 404, Code: "NotFound"},
			{Do: "PUT " + aGroup, Body: listed("b", "B"), Status: 400, Code: "DuplicateResourceName"},
		},
		"defaults of every group": {
			putGroup,
			{Do: "GET " + aGroup + "/defaultSecurityRules", Status: 200, Shows: map[string]string{
				"value.0.name": `"AllowVnetInBound"`, "value.5.name": `"DenyAllOutBound"`, "value.5.properties.priority": "65500",
			}, Hides: []string{"value.6"}},
			{Do: "GET " + aGroup + "/defaultSecurityRules/denyallinbound", Status: 200, Shows: map[string]string{"properties.access": `"Deny"`}},
			{Do: "GET " + aGroup + "/defaultSecurityRules/r", Status: 404, Code: "NotFound"},
			{Do: "PUT " + aGroup + "/defaultSecurityRules/DenyAllInBound", Body: ruleWith(nil), Status: 405, Code: "MethodNotAllowed"},
		},
		"no group": {{Do: "PUT " + aRule, Body: ruleWith(nil), Status: 404, Code: "ResourceNotFound"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newWorld().Run(t, calls)
		})
	}
}
