package fleet

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestAdviceAfterAnExpiredClaimWarnsOfALiveEndpoint(t *testing.T) {
	t.Parallel()
	const deleteIt = "; if nobody needs the private endpoint, delete it with Client.Disconnect"
	for status, want := range map[privatelink.ConnectionStatus]string{
		privatelink.ConnectionStatusApproved: deleteIt + ". Make sure that the endpoint is yours, because it may be in use and a deletion drops its connections",
		privatelink.ConnectionStatusRejected: deleteIt,
	} {
		err := mayHaveCreated(model.EndpointSnapshot{ProvisioningState: privatelink.ProvisioningStateSucceeded, ConnectionStatus: status})
		if !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want an error that ends with %q", status, err, want)
		}
	}
}
