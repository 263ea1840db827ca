package decide

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// This file contains the changes from which table tests build their situations.

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

const (
	create     = model.ActionCreateEndpoint
	accept     = model.ActionAccept
	unregister = model.ActionUnregister
	remove     = model.ActionDeleteEndpoint
)

// given applies changes to the situation of a blocking call that has read a working endpoint.
func given(changes ...change) (model.Spec, Situation) {
	spec, now := connected()
	now.Blocking = true
	all(changes...)(&spec, &now)
	return spec, now
}

var (
	failed     = status(model.StatusFailed)
	pending    = inAzureStatus(privatelink.ConnectionStatusPending)
	rejected   = inAzureStatus(privatelink.ConnectionStatusRejected)
	discovered = all(pending, status(model.StatusDiscovered))
	paused     = cluster(tidbcloud.ClusterStatePaused)
)

func mistyped(_ *model.Spec, s *Situation)        { s.NotFound = failure.ErrNotFound }
func otherTarget(_ *model.Spec, s *Situation)     { s.Endpoint.ServiceID = servicePrefix + "two" }
func byAlias(_ *model.Spec, s *Situation)         { s.Endpoint.ServiceID = ServiceAlias }
func wrongSubnet(_ *model.Spec, s *Situation)     { s.Endpoint.SubnetID = subnet("other") }
func noAddress(_ *model.Spec, s *Situation)       { s.Endpoint.PrivateIPAddress = "" }
func noInterface(_ *model.Spec, s *Situation)     { s.Endpoint.NetworkInterfaceID = "" }
func noHost(_ *model.Spec, s *Situation)          { s.Endpoint.Connection.Host = "" }
func withMessage(_ *model.Spec, s *Situation)     { s.Endpoint.Connection.Message = "any" }
func newRegistration(_ *model.Spec, s *Situation) { s.Endpoint.Connection.ID = "4" }
func newInterface(_ *model.Spec, s *Situation)    { s.Endpoint.NetworkInterfaceID = "/any/new.nic" }
func justAccepted(_ *model.Spec, s *Situation)    { s.JustAccepted = true }
func approvalDue(_ *model.Spec, s *Situation)     { s.ApprovalDue = true }
func justDeleted(_ *model.Spec, s *Situation)     { s.DeletedAt = epoch }
func saved(_ *model.Spec, s *Situation)           { s.Blocking = false }
func shownBefore(_ *model.Spec, s *Situation)     { s.AssumeShown(true) }
func readOnly(_ *model.Spec, s *Situation)        { s.ReadOnly = true }
func serviceMissing(_ *model.Spec, s *Situation)  { s.ServiceGone = true }
func pairedGone(_ *model.Spec, s *Situation)      { s.Pair(model.Pairing{Registration: "3", Gone: true}) }
func proven(_ *model.Spec, s *Situation)          { s.ProveDeletion() }
func nothingToDelete(_ *model.Spec, s *Situation) { s.NoteNothingToDelete() }
func doubted(_ *model.Spec, s *Situation)         { s.DoubtDeletion() }
func expected(_ *model.Spec, s *Situation)        { s.ExpectRegistration() }
func sawDeletion(_ *model.Spec, s *Situation)     { s.RecordedDeleted = true }

// byKey removes what only Azure shows, for a caller who has seen the original registration.
func byKey(_ *model.Spec, s *Situation) {
	s.Endpoint = s.Endpoint.WithoutAzure()
	s.Recorded = "3"
}

// hiddenAddress makes the spec require the IP address, which only the registration shows.
func hiddenAddress(spec *model.Spec, s *Situation) {
	spec.PrivateIPAddress = s.Endpoint.PrivateIPAddress
	s.ComparesAddress = true
	s.Endpoint.PrivateIPAddress = ""
}

func recorded(registration string) change {
	return func(_ *model.Spec, s *Situation) { s.Recorded = registration }
}

func lastAction(action model.Action) change {
	return func(_ *model.Spec, s *Situation) { s.Action = action }
}

// began records that the run has sent changes for the endpoint as the situation shows it so far.
func began(actions ...model.Action) change {
	return func(_ *model.Spec, s *Situation) {
		for _, action := range actions {
			switch action {
			case create:
				s.BeginCreate(s.Endpoint)
			case remove:
				s.BeginDelete(*s)
			case unregister:
				s.BeginUnregister(*s)
			default:
				s.Begin(action)
			}
		}
	}
}

// lost records a deletion whose response was lost.
func lost(action model.Action) change {
	return all(began(action), func(_ *model.Spec, s *Situation) {
		s.Deleted.set(action, true)
		s.AllowRetry(action)
	})
}
