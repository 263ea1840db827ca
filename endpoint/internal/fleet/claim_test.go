package fleet_test

import (
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// During a removal, a member shows the whole spec that last described its endpoint.
func TestRemovalKeepsTheWholeSpec(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*endpoint.Spec){
		"unchanged":       func(*endpoint.Spec) {},
		"other tags":      func(s *endpoint.Spec) { s.Tags = nil },
		"another subnet":  func(s *endpoint.Spec) { s.SubnetID.Name, s.Tags = "other", nil },
		"another cluster": func(s *endpoint.Spec) { s.NodeGroup.Cluster, s.MaxReplacements = "1", 0 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				want := w.Spec
				want.Tags, want.UpdateTags, want.RequestMessage, want.MaxReplacements = map[string]string{"team": "shop"}, true, "hello", 2
				fleet, edited := new(endpoint.Fleet), want
				fixture.Check(t, fleet.Set(want))
				fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
				edit(&edited)
				fixture.Check(t, fleet.Set(edited))
				for _, f := range []*endpoint.Fleet{fixture.Reloaded(t, fleet), fleet} {
					f.Remove(want.EndpointID)
					for _, m := range append(f.Members(), fixture.Reloaded(t, f).Members()[0]) {
						if !m.Removing || !reflect.DeepEqual(m.Spec, want) {
							t.Errorf("got %+v, want the removal of %+v", m, want)
						}
					}
				}
			})
		})
	}
}
