package network

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

// newWorld returns a simulated subscription in which operations finish before the next step.
func newWorld() *armtest.World {
	w := armtest.New(Provider, publicip.Provider, traffic.Provider)
	w.Pause = time.Minute
	return w
}
