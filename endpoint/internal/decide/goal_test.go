package decide

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func noServiceID(_ *model.Spec, s *Situation) { s.Service.ResourceID = "" }

func TestAwaitingService(t *testing.T) {
	t.Parallel()
	decisions{
		"active":   {all(), decision{action: model.ActionNone}},
		"creating": {service(model.ServiceStatusCreating), decision{action: model.ActionWaitForService}},
		"deleting": {service(model.ServiceStatusDeleting), decision{text: "is Deleting"}},
	}.check(t, AwaitingService().Decide)
}

func TestCreatingNeedsTheService(t *testing.T) {
	t.Parallel()
	decisions{
		"creating":              {all(nowhere, service(model.ServiceStatusCreating)), decision{text: "is Creating; wait"}},
		"no resource ID":        {all(nowhere, noServiceID), decision{text: "is Active and has no resource ID"}},
		"paused":                {all(nowhere, paused), decision{text: "resume the cluster"}},
		"paused, but connected": {paused, decision{action: model.ActionNone}},
	}.check(t, Creating().Decide)
}

// Only a provisioned endpoint is adopted while its registration is being deleted.
func TestCreatingInHurry(t *testing.T) {
	t.Parallel()
	unregistering, wait := status(model.StatusDeleting), decision{action: model.ActionWaitForUnregistration}
	decisions{
		"provisioned": {unregistering, decision{action: model.ActionNone}},
		"gone":        {all(goneInAzure, unregistering), wait},
		"failed":      {all(provisioning("Failed"), unregistering), wait},
	}.check(t, CreatingInHurry().Decide)
}

func TestCleaningUp(t *testing.T) {
	t.Parallel()
	decisions{
		"leftover":                    {goneInAzure, decision{action: unregister}},
		"a successor's registration":  {all(goneInAzure, recorded("2")), decision{action: model.ActionNone}},
		"leftover, unknown service":   {all(goneInAzure, noServiceID), decision{action: unregister}},
		"in use":                      {all(), decision{action: model.ActionNone}},
		"newer endpoint":              {recreated, decision{action: unregister}},
		"endpoint of another service": {otherTarget, decision{action: unregister}},
		"being deleted":               {status(model.StatusDeleting), decision{action: model.ActionWaitForUnregistration}},
		"unknown service":             {noServiceID, decision{text: "registration 3 was not deleted"}},
	}.check(t, CleaningUp().Decide)
}

func TestNeedsPreflight(t *testing.T) {
	t.Parallel()
	postponed := Connecting().PostponedWhile(func(Situation) bool { return true })
	for name, test := range map[string]struct {
		goal  Goal
		given change
		want  bool
	}{
		"new":                               {Connecting(), nowhere, true},
		"without a preflight":               {Accepting(), nowhere, false},
		"only in Azure":                     {Creating(), nowhere, true},
		"adopted instead of replaced":       {Creating(), all(replaceable, failed), false},
		"postponed":                         {postponed, nowhere, false},
		"connected":                         {Connecting(), all(), false},
		"about to delete":                   {Connecting(), all(replaceable, failed), true},
		"about to unregister":               {Connecting(), all(replaceable, rejected), true},
		"already replacing":                 {Connecting(), all(replacing, failed), false},
		"only the registration is replaced": {Connecting(), all(replaceable, recreated), false},
	} {
		if got := test.goal.NeedsPreflight(given(test.given)); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
