package browser

import (
	"os"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

func TestMain(m *testing.M) { os.Exit(withBrowsers(func() int { return testhome.Run(m) })) }
