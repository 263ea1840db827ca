package tidbcloud

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// identity is what a request is about, or what a reply says that it is about. "" stands for
// what is not known beforehand, for a wildcard, and for what the service leaves out.
type identity struct {
	ClusterID    string `json:"clusterId"`
	NodeGroupID  string `json:"tidbNodeGroupId"`
	ConnectionID string `json:"privateEndpointConnectionId"`
	// EndpointID and DisplayName are what a creation asks for, whose ID the service chooses.
	EndpointID  string `json:"endpointId"`
	DisplayName string `json:"displayName"`
}

// compare returns an error if a successful reply is about something else than what was asked
// for, as when a proxy mixes up two replies. What it is about stands in the reply itself, in its
// member "cluster", or in each entry of a list.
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
	_ = json.Unmarshal(payload, &told) // whether it can be decoded is for whoever needs it
	for _, list := range [][]identity{{told.identity, told.Changed}, told.NodeGroups, told.Connections} {
		for _, one := range list {
			if other := asked.other(one); other != "" {
				return &replyError{resp: resp, err: failure.Mark(failure.ErrNotShown, fmt.Errorf("the reply is about %s", other))}
			}
		}
	}
	return nil
}

// shownBy reports whether a decoded reply is the connection that was asked for. Most requests poll
// one, and compare would decode each reply a second time.
func (asked identity) shownBy(decoded any) bool {
	c, ok := decoded.(*PrivateEndpointConnection)
	if !ok || c.PrivateEndpointConnectionID == "" {
		return false
	}
	return asked.other(identity{ClusterID: c.ClusterID, NodeGroupID: c.TidbNodeGroupID, ConnectionID: c.PrivateEndpointConnectionID, EndpointID: c.EndpointID}) == ""
}

// other returns what a reply is about in place of what was asked for, or "".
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
