package command

import (
	"flag"
	"os"
	"runtime"
	"strconv"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) != "" { // -background has started this test binary as its server
		Main("privatelinksim", Options{})
		return
	}
	// These tests mostly wait for servers, so more of them run at once. -parallel overrides this.
	_ = flag.Set("test.parallel", strconv.Itoa(3*runtime.GOMAXPROCS(0)))
	os.Exit(testhome.Run(m))
}
