//go:build goexperiment.jsonv2

package fleetfile_test

import (
	"bytes"
	"encoding/json/v2"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// In encoding/json/v2, omitempty keeps the number 0, which Read rejects as a default of maxReplacements.
func TestReadAcceptsJSONv2(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("orders", "billing")
		file.Endpoints[1].MaxReplacements = 1
		text, err := json.Marshal(file)
		f.check(err)
		read, err := fleetfile.Read(bytes.NewReader(text))
		f.check(err)
		f.equal(file.Defaults, read.Defaults)
		f.equal(file.Endpoints, read.Endpoints)
	})
}
