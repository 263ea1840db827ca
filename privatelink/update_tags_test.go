package privatelink_test

import (
	"errors"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestTagsAreNotWrittenToARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	earlierSubnet := mustSubnet()
	earlierSubnet.Name = "earlier"
	for _, options := range []privatelink.BeginUpdatePrivateEndpointTagsOptions{
		{IfSubnetID: earlierSubnet, IfNetworkInterfaceID: nicPath},
		{IfSubnetID: mustSubnet(), IfNetworkInterfaceID: nicPath + "-earlier"},
		{IfTags: func(map[string]string) bool { return false }},
	} {
		onlyARead := &script{replies: []reply{{line: "GET " + endpointPath, status: 200, body: endpointBody("Succeeded", "Approved")}}}
		_, err := newClient(onlyARead).BeginUpdatePrivateEndpointTags(t.Context(), endpointID, map[string]string{"team": "shop"}, &options)
		if !errors.Is(err, privatelink.ErrConflict) {
			t.Errorf("%+v: got %v, want ErrConflict", options, err)
		}
		onlyARead.finished(t)
	}
}
