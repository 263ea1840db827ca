package model

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Mismatch returns an error that lists all differences, or nil if there are none. Its remedy is for [CallerDirect].
func (v Verdict) Mismatch(op string, id privatelink.PrivateEndpointID) error {
	return v.MismatchFor(CallerDirect, op, EndpointSnapshot{ID: id}, false)
}

// MismatchFor is [Verdict.Mismatch] with a remedy that the caller can follow safely. owned means that the caller
// has recorded the private endpoint as its own.
func (v Verdict) MismatchFor(caller Caller, op string, e EndpointSnapshot, owned bool) error {
	found, remedy := DescribeDifferences(v.Differences())
	if found == "" {
		return nil
	}
	if n := len(v.OfService); n > 0 {
		remedy = v.OfService[n-1].remedy // the target, or else the region, explains the other differences
	}
	switch lostItsCluster := !e.Alive() && !v.Targets; {
	case caller.HasClient():
	case owned && lostItsCluster: // without the record, a removal would fail the ownership check
		remedy = RemedyCheckTarget + ". If the endpoint's cluster was deleted or re-created, " + caller.reconnection()
	case !owned && e.Alive():
		remedy = v.remedyNameTaken(caller, e, remedy)
	}
	return failure.Advise(&failure.Error{Op: op, Origin: failure.OriginAzure, Resource: e.ID.String(), Found: found, Err: failure.ErrMismatch}, remedy)
}

// remedyNameTaken returns the remedy for a live endpoint that may be somebody else's. A fleet or a controller
// later deletes whatever it reuses, so the remedy does not explain how to match the endpoint.
func (v Verdict) remedyNameTaken(caller Caller, e EndpointSnapshot, remedy failure.Advice) failure.Advice {
	if len(v.OfService) == 0 { // a wrong target or region keeps its own remedy
		remedy = "check the spec. If it is correct, use another endpoint name"
	}
	remedy += ", because the existing endpoint may be in use"
	lacksOwner := e.Owner == "" && slices.ContainsFunc(v.OfSpec, func(d difference) bool { return d.property == fieldOwner })
	if lacksOwner && len(v.OfService) == 0 {
		remedy += CheckRemovedTags
	}
	if caller == CallerFleet {
		remedy += ". To drop this member, call Release"
	}
	return remedy
}
