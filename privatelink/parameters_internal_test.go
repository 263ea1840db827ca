package privatelink

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const sampleGroups = "/subscriptions/00000000-0000-0000-0000-000000000000/resourceGroups/network/providers/Microsoft.Network/applicationSecurityGroups/"

func TestRepairSendsEveryParameter(t *testing.T) {
	t.Parallel()
	id := PrivateEndpointID{Name: "orders"}
	p := PrivateEndpointParameters{ // unkeyed, so that a new field does not compile until it has a value
		"eastus2", SubnetID{Name: "default"}, PrivateLinkServiceID{Name: "tidb"}, "message", "connection",
		"10.0.0.9", "nic", map[string]string{"team": "billing"}, []string{sampleGroups + "db"},
	}
	creation, creationErr := json.Marshal(newModel(id, p))
	repair, repairErr := layOver(object{}, p, id)
	var want, got any
	if err := errors.Join(creationErr, repairErr, json.Unmarshal(creation, &want), json.Unmarshal(repair, &got)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the requests differ (-creation +repair of an empty endpoint):\n%s", diff)
	}
}

func TestRepairAddsEachSecurityGroupOnce(t *testing.T) {
	t.Parallel()
	properties := object{"applicationSecurityGroups": []byte(`[{"id":"/theirs"},{"id":"/db"}]`)}
	err := layOverSecurityGroups(properties, []string{"/DB", " /web\n", "/Web"})
	want := object{"applicationSecurityGroups": []byte(`[{"id":"/theirs"},{"id":"/db"},{"id":"/web"}]`)}
	if err != nil || !reflect.DeepEqual(properties, want) {
		t.Errorf("got %s, %v; want %s", properties, err, want)
	}
}

func TestCheckSecurityGroupID(t *testing.T) {
	t.Parallel()
	for _, id := range []string{sampleGroups + "db", strings.ToUpper(sampleGroups + "db"), `"` + sampleGroups + "db\"\r\n"} {
		if _, err := parseSecurityGroupID(id); err != nil {
			t.Errorf("%q: %v", id, err)
		}
	}
	for _, id := range []string{
		"", "db", sampleGroups, sampleGroups + "/db", sampleGroups + "db,web",
		strings.Replace(sampleGroups, "application", "network", 1) + "db",
		strings.Replace(sampleGroups, "0000-", "", 1) + "db",
	} {
		if _, err := parseSecurityGroupID(id); !errors.Is(err, ErrInvalidArgument) {
			t.Errorf("%q: got %v, want ErrInvalidArgument", id, err)
		}
	}
}
