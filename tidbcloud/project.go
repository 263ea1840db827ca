package tidbcloud

import "github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

// Project is a TiDB Cloud project, which contains clusters.
type Project struct {
	// ID is an opaque string.
	ID string `json:"id"`
	// Name is the display name.
	Name string `json:"name"`
}

// ListProjectsOptions are the optional parameters of [Client.NewListProjectsPager].
type ListProjectsOptions struct {
	// PageSize is the maximum number of projects in a page. 0 selects the service's default.
	PageSize int
}

// ListProjectsResponse is one page of projects.
type ListProjectsResponse struct {
	// Projects are in the service's order.
	Projects []Project `json:"projects"`
	// NextPageToken is empty on the last page.
	NextPageToken string `json:"nextPageToken"`
}

// NewListProjectsPager returns a pager over the projects that the API key can see. Use it to list the
// clusters or connections of a whole organization, because a list without a project ID may cover only
// the default project.
//
// Projects belong to TiDB Cloud's IAM API, so the request goes to https://iam.tidbapi.com. If
// [ClientOptions].Endpoint is a custom URL, the request goes to that URL instead.
func (c *Client) NewListProjectsPager(options *ListProjectsOptions) *runtime.Pager[ListProjectsResponse] {
	if options == nil {
		options = &ListProjectsOptions{}
	}
	return listing[ListProjectsResponse]{
		client:    c,
		call:      call{name: "ListProjects", resource: "projects", iam: true},
		pageSize:  options.PageSize,
		nextToken: func(page ListProjectsResponse) string { return page.NextPageToken },
	}.pager()
}
