package simulator_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// azurerm 3.62 decodes 2020-06-01 as a list. It decodes 2018-01-01 as an object, and azurerm 4 does so for 2022-09-01.
func TestCloudMetadataIsAListInSomeVersions(t *testing.T) {
	t.Parallel()
	const host = "https://127.0.0.1:8443"
	client := &http.Client{Transport: simulator.ForTest(t, nil)}
	for version, isList := range map[string]bool{
		"2018-01-01": false, "2019-05-01": true, "2020-06-01": true, "2021-01-01": true, "2022-09-01": false, "2023-11-01-preview": false,
	} {
		t.Run(version, func(t *testing.T) {
			resp, err := client.Get(host + "/metadata/endpoints?api-version=" + version)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = resp.Body.Close() }()
			clouds := make([]struct{ ResourceManager string }, 1)
			var into any = &clouds[0]
			if isList {
				into = &clouds
			}
			if err := json.NewDecoder(resp.Body).Decode(into); err != nil || len(clouds) != 1 || clouds[0].ResourceManager != host {
				t.Errorf("got %+v, %v, want one cloud at %s", clouds, err, host)
			}
		})
	}
}
