package deployments

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/region"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// zonal reports whether a resource type supports availability zones, by lowercase type. The
// entries for virtual machines and CDN profiles are documented. The others are assumed.
var zonal = map[string]bool{
	"microsoft.compute/virtualmachines": true, "microsoft.compute/virtualmachinescalesets": true, "microsoft.compute/disks": true,
	"microsoft.network/publicipaddresses": true, "microsoft.network/publicipprefixes": true, "microsoft.network/natgateways": true,
	"microsoft.storage/storageaccounts": true,
	"microsoft.cdn/profiles":            false,
}

// pickZones implements pickZones(namespace, type, location, [count], [offset]). It returns no
// zones if the region or the resource type does not support them (documented).
func pickZones(_ *expression.Evaluator, args []any) (any, error) {
	zones := []any{"1", "2", "3"}
	namespace, _ := at(args, 0).(string)
	typ, _ := at(args, 1).(string)
	location, _ := at(args, 2).(string)
	count, validCount := integerAt(args, 3, 1)
	offset, validOffset := integerAt(args, 4, 0)
	if namespace == "" || typ == "" || location == "" || len(args) > 5 || !validCount || !validOffset ||
		count < 1 || offset < 0 || count > int64(len(zones))-offset {
		return nil, expression.Errorf("The template function 'pickZones' expects a namespace, a resource type, a location, and optionally a count and an offset within the 3 zones.")
	}
	supported, known := zonal[kernel.Lower(namespace+"/"+typ)]
	switch {
	case !region.HasZones(arm.NormalLocation(location)), known && !supported:
		return []any{}, nil
	case !known:
		return nil, &expression.NotSimulatedError{What: "The template function 'pickZones' for '" + namespace + "/" + typ + "'"}
	}
	return zones[offset : offset+count], nil
}

// integerAt returns an optional integer argument. It reports false if the argument has another type.
func integerAt(args []any, i int, fallback int64) (int64, bool) {
	if i >= len(args) {
		return fallback, true
	}
	n, ok := args[i].(int64)
	return n, ok
}
