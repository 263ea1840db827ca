package fleet_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A saved fleet with a member twice, or with too many, is refused by name or number.
func TestSavedFleetIsRefused(t *testing.T) {
	t.Parallel()
	member := func(name string) string {
		return fmt.Sprintf(`{"Spec":{"NodeGroup":{"Cluster":"1"},"EndpointID":{"SubscriptionID":"s","ResourceGroupName":"g","Name":"%s"}},"Due":"2026-01-01T00:00:00Z"}`, name)
	}
	many := slices.Repeat([]string{"{}"}, 50_001)
	for want, members := range map[string]string{
		"privateEndpoints/PE: this member appears twice": member("pe") + "," + member("PE"),
		"it has more than 50000 members":                 strings.Join(many, ","),
	} {
		fleet := new(endpoint.Fleet)
		if err := json.Unmarshal([]byte(`{"Version":1,"Members":[`+members+`]}`), fleet); err == nil || !strings.Contains(err.Error(), want) || fleet.Len() != 0 {
			t.Errorf("error %v and %d members, want one that says %s", err, fleet.Len(), want)
		}
	}
}

// Taking other data for an empty fleet would forget every member.
func TestOtherJSONDoesNotEmptyAFleet(t *testing.T) {
	t.Parallel()
	fleet := new(endpoint.Fleet)
	fixture.Check(t, fleet.Set(fixture.New(t, fixture.Options{}).Spec))
	if err := json.Unmarshal([]byte(`{}`), fleet); endpoint.CodeOf(err) != endpoint.CodeInvalidArgument || fleet.Len() != 1 {
		t.Errorf("got %v and %d members, want an invalid argument and 1 member", err, fleet.Len())
	}
}

// The decoder counts the members of a state that has 50,000 commas. Tags supply them faster than members would.
func TestLargeStateLoads(t *testing.T) {
	t.Parallel()
	specs, tags := fixture.New(t, fixture.Options{}).Specs(5), map[string]string{}
	for i := range 40 {
		tags[fmt.Sprint("tag", i)] = strings.Repeat(",", 250)
	}
	fleet := new(endpoint.Fleet)
	for _, spec := range specs {
		spec.Tags = tags
		fixture.Check(t, fleet.Set(spec))
	}
	if got := fixture.Reloaded(t, fleet).Len(); got != len(specs) {
		t.Errorf("got %d members, want %d", got, len(specs))
	}
}

// Whatever stands in a file, it is refused, or the fleet can be shown, stepped and saved again.
func FuzzSavedFleet(f *testing.F) {
	w := fixture.New(f, fixture.Options{})
	fleet := new(endpoint.Fleet)
	if err := fleet.Set(w.Specs(2)...); err != nil {
		f.Fatal(err)
	}
	for range 4 {
		state, err := json.Marshal(fleet)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(state)
		for _, action := range endpoint.PossibleActionValues() {
			f.Add(regexp.MustCompile(`"Action":"\w*"`).ReplaceAll(state, []byte(`"Action":"`+string(action)+`"`)))
		}
		if _, err := w.Client.StepFleet(f.Context(), fleet, nil); err != nil {
			f.Fatal(err)
		}
	}
	for _, state := range []string{`{"Version":1}`, `{"Version":1,"Members":null,"Reading":{"All":true}}`, `{"Version":1,"Members":[null,{"Resting":true,"Err":{}}]}`} {
		f.Add([]byte(state))
	}
	f.Fuzz(func(t *testing.T, state []byte) {
		fleet := new(endpoint.Fleet)
		if json.Unmarshal(state, fleet) != nil {
			return
		}
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{Transport: func(*simulator.Simulator) policy.Transporter {
				return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					return wire.Refusal(r, http.StatusServiceUnavailable), nil
				})
			}})
			for range 3 {
				fleet.Members()
				step, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Minute})
				fixture.Check(t, err)
				state, err := json.Marshal(fleet)
				fixture.Check(t, err)
				fixture.Check(t, json.Unmarshal(state, fleet))
				time.Sleep(time.Until(step.Next))
			}
		})
	})
}
