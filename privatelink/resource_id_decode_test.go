package privatelink_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestIDsDecodeFromStringsAndObjects(t *testing.T) {
	t.Parallel()
	const subscription = "11111111-2222-3333-4444-555555555555"
	checkDecoding(t, privatelink.PrivateEndpointID{SubscriptionID: subscription, ResourceGroupName: "app", Name: "tidb"})
	checkDecoding(t, privatelink.PrivateLinkServiceID{SubscriptionID: subscription, ResourceGroupName: "app", Name: "service"})
	checkDecoding(t, privatelink.SubnetID{SubscriptionID: subscription, ResourceGroupName: "app", VirtualNetworkName: "vnet", Name: "default"})
}

func checkDecoding[T comparable](t *testing.T, id T) {
	t.Helper()
	object, err := json.Marshal(id)
	if err != nil || object[0] != '{' {
		t.Fatalf("%T encodes as %s, %v, want an object", id, object, err)
	}
	var zero T
	for data, want := range map[string]T{string(object): id, fmt.Sprintf(`"%v"`, id): id, fmt.Sprintf(`" %v\n"`, id): id, `""`: zero, `null`: zero} {
		var got T
		if err := json.Unmarshal([]byte(data), &got); err != nil || got != want {
			t.Errorf("%s decodes as %#v, %v", data, got, err)
		}
	}
	for _, data := range []string{`"/subscriptions/x"`, `3`, `true`, `["x"]`} {
		if err := json.Unmarshal([]byte(data), &id); !errors.Is(err, privatelink.ErrInvalidArgument) {
			t.Errorf("%T from %s: got %v, want ErrInvalidArgument", id, data, err)
		}
	}
}
