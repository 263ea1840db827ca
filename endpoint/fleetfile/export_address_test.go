package fleetfile_test

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	shared "github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

func TestExportHasOnlyAnAddressThatTheUserChose(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"", "10.0.0.90"} {
		synctest.Test(t, func(t *testing.T) {
			w := shared.New(t, shared.Options{})
			w.Spec.PrivateIPAddress = address
			w.Connect(t)
			file, err := fleetfile.Export(t.Context(), w.Client, nil)
			shared.Check(t, err)
			if got := file.Endpoints[0].IP; got != address {
				t.Errorf("got the IP address %q, want %q", got, address)
			}
		})
	}
}
