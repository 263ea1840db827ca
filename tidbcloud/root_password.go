package tidbcloud

import (
	"context"
	"fmt"
	"net/http"
	"unicode/utf8"
)

// ResetRootPasswordOptions are the optional parameters of [Client.ResetRootPassword].
type ResetRootPasswordOptions struct {
	// placeholder for future optional parameters
}

// ResetRootPassword sets the password of a cluster's root user. The password must have 8 to 64
// characters (described), and the cluster must be ready. The password never appears in a response
// or an error.
func (c *Client) ResetRootPassword(ctx context.Context, clusterID string, password Password, _ *ResetRootPasswordOptions) error {
	const name = "ResetRootPassword"
	if err := checkIDs(name, resourceID{"clusterID", clusterID}); err != nil {
		return err
	}
	if !utf8.ValidString(string(password)) {
		return invalid(name, clusterPath(clusterID), "the password is not UTF-8 text", "convert it to UTF-8")
	}
	if n := utf8.RuneCountInString(string(password)); n < 8 || n > 64 {
		return invalid(name, clusterPath(clusterID), fmt.Sprintf("the password has %d characters", n), "use 8 to 64 characters")
	}
	_, err := c.do(ctx, call{name: name, method: http.MethodPost, resource: clusterPath(clusterID) + ":resetRootPassword", about: identity{ClusterID: clusterID}, secret: password,
		body: struct {
			RootPassword string `json:"rootPassword"`
		}{string(password)}})
	return err
}
