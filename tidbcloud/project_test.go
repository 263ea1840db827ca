package tidbcloud_test

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestProjectsComeFromTheIAMHost(t *testing.T) {
	t.Parallel()
	for endpoint, want := range map[string]string{
		"":                            "https://iam.tidbapi.com/v1beta1/projects",
		"https://gateway.example.com": "https://gateway.example.com/v1beta1/projects",
	} {
		options := &tidbcloud.ClientOptions{Endpoint: endpoint}
		options.Transport = transportFunc(func(req *http.Request) (*http.Response, error) {
			if req.URL.String() != want {
				t.Errorf("requested %s, want %s", req.URL, want)
			}
			return reply{Status: http.StatusOK, Body: `{"projects":[{"id":"13","name":"default","org_id":"1"}]}`}.response(req), nil
		})
		client, err := tidbcloud.NewClient(newCredential(t), options)
		if err != nil {
			t.Fatal(err)
		}
		page, err := client.NewListProjectsPager(nil).NextPage(t.Context())
		if diff := cmp.Diff([]tidbcloud.Project{{ID: "13", Name: "default"}}, page.Projects); err != nil || diff != "" {
			t.Errorf("error %v, projects (-want +got):\n%s", err, diff)
		}
	}
}
