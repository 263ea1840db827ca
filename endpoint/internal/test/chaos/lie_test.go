package chaos

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
)

// lieKinds returns the faults that are one odd reading: a whole reply in the cloud's own form
// that is not true. A plan has fewer of them than looks confirm a conclusion.
func lieKinds() (kinds []chaosKind) {
	lie := func(name string, meets func(wire.Request) bool, change func(body any)) {
		kinds = append(kinds, chaosKind{name: "odd: " + name, meets: meets, single: true,
			wire: func(_ *chaosWorld, _ *http.Request, pass func() (*http.Response, error)) (*http.Response, error) {
				return altered(pass, change)
			}})
	}
	says := func(field, value string) func(any) {
		return func(body any) { eachText(body, func(name, _ string) (string, bool) { return value, name == field }) }
	}
	all := func(k wire.Request) bool { return k != wire.GetToken }
	connections := only(wire.ListGroup, wire.ListAll, wire.GetConnection, wire.Register, wire.Unregister)
	lie("rejected", only(wire.GetEndpoint, wire.PutEndpoint), says("status", "Rejected"))
	lie("disconnected", only(wire.GetEndpoint, wire.PutEndpoint), says("status", "Disconnected"))
	lie("a status of tomorrow", only(wire.GetEndpoint, wire.PutEndpoint), says("status", "Quarantined"))
	lie("provisioning failed", only(wire.GetEndpoint, wire.PutEndpoint, wire.GetInterface, wire.GetNetwork), says("provisioningState", "Failed"))
	lie("being deleted", only(wire.GetEndpoint, wire.PutEndpoint, wire.GetInterface, wire.GetNetwork), says("provisioningState", "Deleting"))
	lie("operation failed", only(wire.GetOperation), says("status", "Failed"))
	lie("connection failed", connections, says("state", "FAILED"))
	lie("connection being deleted", connections, says("state", "DELETING"))
	lie("connection discovered", connections, says("state", "DISCOVERED"))
	lie("a state of tomorrow", connections, says("state", "QUARANTINED"))
	lie("service failed", only(wire.GetService), says("state", "FAILED"))
	lie("service being deleted", only(wire.GetService), says("state", "DELETING"))
	lie("another service", only(wire.GetService), func(body any) {
		eachText(body, func(_, text string) (string, bool) {
			return strings.Replace(text, "privateLinkServices/", "privateLinkServices/x", 1), true
		})
	})
	lie("another endpoint", all, func(body any) {
		eachText(body, func(_, text string) (string, bool) { return strings.ReplaceAll(text, "tidb", "other"), true })
	})
	lie("an empty list", only(wire.ListGroup, wire.ListAll), empty)
	lie("an empty object", all, empty)
	return kinds
}

// altered returns the response of pass with another body.
func altered(pass func() (*http.Response, error), change func(body any)) (*http.Response, error) {
	resp, err := pass()
	if err != nil || resp.StatusCode >= 300 {
		return resp, err
	}
	return fixture.EditBody(resp, func(text string) string {
		var body any
		if json.Unmarshal([]byte(text), &body) != nil {
			return text // the response has no body
		}
		change(body)
		return string(must(json.Marshal(body)))
	})
}

// eachText replaces texts below a decoded value.
func eachText(v any, change func(field, text string) (string, bool)) {
	switch v := v.(type) {
	case map[string]any:
		for field, below := range v {
			if text, ok := below.(string); !ok {
				eachText(below, change)
			} else if changed, ok := change(field, text); ok {
				v[field] = changed
			}
		}
	case []any:
		for _, below := range v {
			eachText(below, change)
		}
	}
}

// empty removes what an object holds.
func empty(v any) {
	if object, ok := v.(map[string]any); ok {
		clear(object)
	}
}
