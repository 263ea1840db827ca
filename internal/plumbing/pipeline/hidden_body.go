package pipeline

import "github.com/tidb-azure/tidbprivatelink/internal/common/secret"

// hiddenBody hides the connection behind a response. azcore leaves the body in place if it cannot read all of it.
type hiddenBody struct{ body secret.Hidden[limitedBody] }

// Read implements io.Reader.
func (h hiddenBody) Read(p []byte) (int, error) { return h.body.Load().Read(p) }

// Close implements io.Closer.
func (h hiddenBody) Close() error { return h.body.Load().Close() }
