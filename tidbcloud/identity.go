package tidbcloud

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// identity identifies the resource of a request or a response. A field is empty if it is not known
// in advance, is a wildcard, or was omitted by the service.
type identity struct {
	ClusterID    string `json:"clusterId"`
	NodeGroupID  string `json:"tidbNodeGroupId"`
	ConnectionID string `json:"privateEndpointConnectionId"`
	// EndpointID and DisplayName identify a resource that is being created and has no ID yet.
	EndpointID  string `json:"endpointId"`
	DisplayName string `json:"displayName"`
}

// compare returns an error if a successful response is for a different resource than the request,
// which can happen when a proxy mixes up responses. It checks the top-level object, the "cluster"
// field and each list entry.
func (asked identity) compare(resp *http.Response) error {
	if asked == (identity{}) {
		return nil
	}
	payload, err := runtime.Payload(resp)
	if err != nil {
		return err
	}
	var told struct {
		identity
		Changed     identity   `json:"cluster"`
		NodeGroups  []identity `json:"tidbNodeGroups"`
		Connections []identity `json:"privateEndpointConnections"`
	}
	_ = json.Unmarshal(payload, &told) // the caller reports decoding errors
	for _, list := range [][]identity{{told.identity, told.Changed}, told.NodeGroups, told.Connections} {
		for _, one := range list {
			if other := asked.other(one); other != "" {
				return &replyError{resp: resp, err: failure.Mark(failure.ErrNotShown, fmt.Errorf("the response is for a different resource: %s", other))}
			}
		}
	}
	return nil
}

// shownBy reports whether a decoded response is the requested connection. It is a fast path for
// polling, where compare would decode every response a second time.
func (asked identity) shownBy(decoded any) bool {
	c, ok := decoded.(*PrivateEndpointConnection)
	if !ok || c.PrivateEndpointConnectionID == "" {
		return false
	}
	return asked.other(identity{ClusterID: c.ClusterID, NodeGroupID: c.TidbNodeGroupID, ConnectionID: c.PrivateEndpointConnectionID, EndpointID: c.EndpointID}) == ""
}

// other describes the resource in the response if it differs from the requested one, and returns ""
// otherwise.
func (asked identity) other(told identity) string {
	for _, id := range [...]struct{ what, asked, told string }{
		{"cluster", asked.ClusterID, told.ClusterID},
		{"node group", asked.NodeGroupID, told.NodeGroupID},
		{"connection", asked.ConnectionID, told.ConnectionID},
		{"endpoint", asked.EndpointID, told.EndpointID},
		{"cluster", asked.DisplayName, told.DisplayName},
	} {
		if id.asked != "" && id.told != "" && !strings.EqualFold(id.asked, id.told) {
			return id.what + " " + id.told
		}
	}
	return ""
}
