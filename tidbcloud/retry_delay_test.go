package tidbcloud_test

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// azcore documents that a negative RetryDelay means no pause.
func TestNegativeRetryDelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		service := replies(refuse(http.StatusInternalServerError, "{}"), reply{Body: `{"clusterId":"` + clusterID + `","state":"ACTIVE"}`})
		client, err := tidbcloud.NewClient(newCredential(t), &tidbcloud.ClientOptions{
			Transport: service, Retry: policy.RetryOptions{RetryDelay: -1},
		})
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		if _, err := client.GetCluster(t.Context(), clusterID, nil); err != nil || time.Since(start) != 0 {
			t.Errorf("got %v after %v, want success without a pause", err, time.Since(start))
		}
	})
}
