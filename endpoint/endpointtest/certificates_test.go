package endpointtest_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
)

func TestNewReadsNoCertificates(t *testing.T) {
	const size = 2 << 20
	file := filepath.Join(t.TempDir(), "ca.pem")
	noError(t, os.WriteFile(file, make([]byte, size), 0o600))
	t.Setenv("SSL_CERT_FILE", file)
	create := func() { noError(t, errOf(endpointtest.New(nil))) }
	create() // the first call also initializes packages
	if allocated := alloctest.Bytes(create); allocated >= size {
		t.Errorf("New allocated %d bytes, want less than the %d bytes of SSL_CERT_FILE", allocated, size)
	}
}
