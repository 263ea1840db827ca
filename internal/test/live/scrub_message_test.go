package live

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The names appear in a later response than the message.
func TestScrubMessages(t *testing.T) {
	t.Parallel()
	const names = `{"displayName":"Fabrikam orders 2025x","name":"billing","alias":"network","value":[{"id":"/subscriptions/x/resourceGroups/payroll/providers/Microsoft.Network/privateEndpoints/Jane"}]}`
	for name, test := range map[string]struct{ body, want string }{
		"name":              {`{"message":"Cluster 'FABRIKAM orders 2025x' is paused, like billing."}`, `{"message":"Cluster 'name-2' is paused, like name-3."}`},
		"name in a word":    {`{"message":"See cluster=billing and billing's state."}`, `{"message":"See redacted and redacted state."}`},
		"part of a name":    {`{"message":"See name=Fabrikam orders's state."}`, `{"message":"See redacted redacted state."}`},
		"name in a URL":     {`{"message":"See https://wiki.corp.example/billing/x"}`, `{"message":"See redacted"}`},
		"name after a type": {`{"message":"Microsoft.Network/privateEndpoints/jane is in use."}`, `{"message":"redacted is in use."}`},
		"name in a list":    {`{"message":"Used by jane (payroll)."}`, `{"message":"Used by name-4 (name-5)."}`},
		"host name":         {`{"message":"Ask wiki.contoso.example/cloud or db.corp."}`, `{"message":"Ask host1.example.com or host2.example.com."}`},
		"ordinary message":  {`{"message":" Set properties.subnet.id,  e.g. in Microsoft.Network (vnet)!"}`, `{"message":" Set properties.subnet.id,  e.g. in Microsoft.Network (vnet)!"}`},
		"policy denial": {
			`{"error":{"code":"RequestDisallowedByPolicy","message":"Ask Miller.","additionalInfo":[{"info":{"description":"Contoso","contosoRegions":1}}]}}`,
			`{"error":{"code":"RequestDisallowedByPolicy","message":"redacted"}}`,
		},
		"nested policy denial": {
			`{"error":{"code":"Failed","message":"Ask Miller.","details":[{"code":"RequestDisallowedByPolicy","message":"Ask Miller."}]}}`,
			`{"error":{"code":"Failed","details":[{"code":"RequestDisallowedByPolicy","message":"redacted"}],"message":"redacted"}}`,
		},
		"quoted policy denial": {`{"code":3,"message":"It was disallowed by policy. Ask Miller."}`, `{"code":3,"message":"redacted"}`},
		"deny assignment": {
			`{"error":{"code":"DenyAssignmentAuthorizationFailed","message":"Denied by Contoso."}}`,
			`{"error":{"code":"DenyAssignmentAuthorizationFailed","message":"redacted"}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tape := &recorder{scrub: newScrubber()}
			for _, body := range []string{test.body, names} {
				tape.next = transport(func(*http.Request) *http.Response {
					return &http.Response{StatusCode: http.StatusOK, Body: streaming(body)}
				})
				_, err := tape.Do(httptest.NewRequest(http.MethodGet, "https://"+azureHost, nil))
				must(t, err)
				tape.latest()
			}
			if diff := cmp.Diff(test.want, tape.interactions()[0].Body); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
