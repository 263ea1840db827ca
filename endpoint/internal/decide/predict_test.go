package decide

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func TestPredictedActions(t *testing.T) {
	t.Parallel()
	const connect = "CreateEndpoint WaitForEndpoint Accept WaitUntilActive"
	const disconnect = "DeleteEndpoint WaitForEndpoint Unregister WaitForUnregistration"
	otherAddress := func(_ *model.Spec, s *Situation) { s.Endpoint.PrivateIPAddress = "10.0.0.9" }
	for name, test := range map[string]struct {
		goal  Goal
		given change
		want  string
	}{
		"new":                             {Connecting(), nowhere, connect},
		"new service":                     {Connecting(), all(nowhere, noServiceID, service(model.ServiceStatusCreating)), "WaitForService " + connect},
		"failed":                          {Connecting(), all(failed, replaceable), disconnect + " " + connect},
		"deleted in Azure":                {Connecting(), all(goneInAzure, replaceable), "CreateEndpoint Unregister WaitForUnregistration WaitForEndpoint Accept WaitUntilActive"},
		"discovered with another address": {Connecting(), all(discovered, otherAddress), "Accept WaitUntilActive"},
		"tags":                            {Connecting(), func(_ *model.Spec, s *Situation) { s.TagsOutdated = true }, "UpdateTags WaitForEndpoint"},
		"remove":                          {Disconnecting(), all(), disconnect},
		"remove discovered":               {Disconnecting(), discovered, "DeleteEndpoint WaitForEndpoint"},
		"remove while unregistering":      {Disconnecting(), status(model.StatusDeleting), "WaitForUnregistration DeleteEndpoint WaitForEndpoint"},
	} {
		spec, now := given(test.given)
		var actions []string
		for range 20 {
			action, err := test.goal.Decide(spec, now)
			if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if action == model.ActionNone {
				break
			}
			actions = append(actions, string(action))
			now = now.After(action, spec)
		}
		if got := strings.Join(actions, " "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestPredictedAddressAfterUnregistration(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		given change
		want  string
	}{
		"shown":            {all(), "10.0.0.4"},
		"only in the spec": {hiddenAddress, "10.0.0.4"},
		"unknown":          {noAddress, model.NotKnown},
		"no endpoint":      {goneInAzure, ""},
	} {
		spec, now := given(test.given)
		if got := now.After(model.ActionWaitForUnregistration, spec).Endpoint.PrivateIPAddress; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
