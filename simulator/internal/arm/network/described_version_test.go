package network

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

func TestOlderStateFilesAcceptUndescribedFieldsOfLaterVersions(t *testing.T) {
	t.Parallel()
	w := worldWithProtectedSubnet(t)
	put := func(version string, status int) armtest.Step {
		return armtest.Step{Do: "PUT " + subnetPath + "?" + version, Body: subnetWith(`"undescribed":1`), Status: status, Wait: time.Minute}
	}
	w.State.Under(kernel.DescribedToMay2026-1, func() {
		w.Run(t, []armtest.Step{put("2026-01-01", 400), put("2026-03-01", 200), put("2026-05-01", 200)})
	})
	w.Run(t, []armtest.Step{put("2026-03-01", 400), put("2026-05-01", 400), put("2026-07-01", 200)})
}
