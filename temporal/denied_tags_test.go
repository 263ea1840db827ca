package temporal

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestMemberWithDeniedTagsStaysReady(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		a := &activities{clients: map[string]*endpoint.Client{}, resolve: func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil }}
		var out stepOutput
		set := func(spec endpoint.Spec) {
			in := stepInput{Fleet: out.Fleet, Changes: changes{{Set: []endpoint.Spec{spec}}}}
			for {
				var err error
				if out, err = runOn(t, a, in); err != nil {
					t.Fatal(err)
				}
				if out.Step.Working == 0 {
					return
				}
				in = stepInput{Fleet: out.Fleet}
				time.Sleep(time.Until(out.Step.Next))
			}
		}
		set(clouds.Spec)
		if _, err := clouds.Simulator.AddLock(clouds.Spec.ID().String(), simulator.LockLevelReadOnly); err != nil {
			t.Fatal(err)
		}
		clouds.Spec.Tags, clouds.Spec.UpdateTags = map[string]string{"team": "billing"}, true
		set(clouds.Spec)
		if s := out.Step; s.Ready != 0 || s.Failed != 1 || s.PresumedReady != 1 || !strings.Contains(out.Message, "ScopeLocked") {
			t.Errorf("got %+v and %q, want a failed member that is presumed ready", s, out.Message)
		}
	})
}
