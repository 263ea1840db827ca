package arm_test

import (
	"reflect"
	"slices"
	"testing"
	"unsafe"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/storage"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

// notSettings lists, by type, the fields that an update cannot set directly. They are set by Azure,
// are immutable, or are derived from other fields.
var notSettings = map[string][]string{
	"loadBalancers":                          {"holding", "managed"},
	"loadBalancers/backendAddressPools":      {"managed"},
	"loadBalancers/inboundNatRules":          {"managed"},
	"loadBalancers/loadBalancingRules":       {"managed"},
	"loadBalancers/outboundRules":            {"managed"},
	"loadBalancers/probes":                   {"managed"},
	"networkInterfaces":                      {"holding", "endpoint", "service"},
	"privateEndpoints":                       {"holding", "nic", "customNIC", "Connection", "Subnet"},
	"privateEndpoints/privateDnsZoneGroups":  {"completed", "records"},
	"privateLinkServices":                    {"holding", "balancers", "nicID", "nic", "Alias", "Connections", "Owner"},
	"virtualNetworks":                        {"prefixes"},
	"virtualNetworks/subnets":                {"ranges", "used"},
	"virtualNetworks/virtualNetworkPeerings": {"remote", "lost"},
	"publicIPAddresses":                      {"address", "heldBy"},
	"publicIPPrefixes":                       {"version", "length", "tags", "prefix"},
	"privateDnsZones":                        {"lingering", "records"},
}

// TestNoSettingIsForgotten checks that custom Same and Apply functions cover every field.
// Otherwise, a PUT that changes only the missing field would return 200 and have no effect.
func TestNoSettingIsForgotten(t *testing.T) {
	t.Parallel()
	for _, provider := range []*arm.Provider{network.Provider, publicip.Provider, traffic.Provider, privatedns.Provider, storage.Provider} {
		for _, kind := range provider.Types() {
			if kind.Blank() == nil || kind.Path == "storageAccounts/privateEndpointConnections" { // which is a view of another resource
				continue
			}
			all := settings(reflect.TypeOf(kind.Blank()).Elem(), nil)
			for _, path := range all {
				name := reflect.TypeOf(kind.Blank()).Elem().FieldByIndex(path).Name
				if slices.Contains(notSettings[kind.Path], name) {
					continue
				}
				old, next := kind.Blank(), kind.Blank()
				for _, other := range all {
					if f := field(old, other); f.Kind() == reflect.Pointer { // Apply can dereference it
						f.Set(reflect.New(f.Type().Elem()))
						field(next, other).Set(f)
					}
				}
				fill(field(next, path))
				if kind.Ignores(old, next) {
					t.Errorf("%s: Same does not compare %s", kind.Path, name)
				}
				if kind.Apply(old, next) && !same(field(old, path), field(next, path)) {
					t.Errorf("%s: Apply does not change %s", kind.Path, name)
				}
			}
		}
	}
}

// same compares pointers by address, because they point to other resources.
func same(a, b reflect.Value) bool {
	if a.Kind() == reflect.Pointer {
		return a.Pointer() == b.Pointer()
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

// settings returns the index paths of all fields except the common metadata.
func settings(t reflect.Type, above []int) (paths [][]int) {
	for i := range t.NumField() {
		f, path := t.Field(i), append(slices.Clone(above), i)
		switch {
		case f.Type == reflect.TypeFor[arm.Meta]():
		case f.Type.Kind() == reflect.Struct && f.Anonymous:
			paths = append(paths, settings(f.Type, path)...)
		default:
			paths = append(paths, path)
		}
	}
	return paths
}

// field returns a field that can be set even if it is not exported.
func field(r arm.Resource, path []int) reflect.Value {
	f := reflect.ValueOf(r).Elem().FieldByIndex(path)
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem()
}

// fill sets a field to a nonzero value.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt(1)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		if _, ok := v.Interface().(arm.Resource); !ok {
			fill(v.Elem())
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		key := reflect.New(v.Type().Key()).Elem()
		fill(key)
		v.SetMapIndex(key, reflect.Zero(v.Type().Elem()))
	case reflect.Struct:
		for _, f := range v.Fields() {
			fill(reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem())
		}
	case reflect.Interface:
		if r := reflect.ValueOf(&thing{}); r.Type().Implements(v.Type()) {
			v.Set(r)
		}
	}
}
