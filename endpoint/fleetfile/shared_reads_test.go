package fleetfile_test

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestSubnetsShareTheReadOfTheirNetwork(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file, network := f.shop(), path.Dir(path.Dir(f.Spec.SubnetID.String()))
		for i := range 8 {
			subnet, err := f.Simulator.AddSubnet(network, fmt.Sprint("s", i), fmt.Sprintf("10.%d.0.0/24", 100+i))
			f.check(err)
			file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: fmt.Sprint("e", i), Subnet: subnet, IP: fmt.Sprintf("10.%d.0.9", 100+i)})
		}
		reads := func() (n int) {
			for _, entry := range f.Simulator.Journal() {
				if strings.EqualFold(entry.Path, network) {
					n++
				}
			}
			return n
		}
		plan := f.plan(file, fleetfile.PlanOptions{})
		f.equal(1, reads())
		_, err := plan.Apply(f.Context(), nil)
		f.check(err)
		f.equal(2, reads())
	})
}
