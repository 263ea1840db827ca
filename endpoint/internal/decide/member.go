package decide

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// This file contains the guards of a fleet's members.

// These errors end the run of a member that must settle a removal before it connects. Like any
// other error, they are first confirmed by repeated reads.
var (
	ErrRemoveFirst    = errors.New("an earlier removal must finish before this spec is applied")
	ErrCleanUpFirst   = errors.New("the registration in the previous node group must be deleted first")
	ErrNothingDeleted = errors.New("the canceled removal has not deleted anything")
)

// EarlierWork is what a fleet knows about the past of a member that is to be connected.
type EarlierWork struct {
	RemovalCanceled     bool // the caller has canceled a removal of the member
	RemovalResumes      bool // that removal has gone too far to be canceled
	CanceledTooLate     bool // that removal may have deleted something
	RegisteredElsewhere bool // the member has a record at another node group
}

// RequireSettled returns the error that stops a member from connecting, or nil.
func (w EarlierWork) RequireSettled(spec model.Spec, now Situation) error {
	switch v := now.Verdict(spec); {
	case now.NotFound != nil:
	case w.RemovalResumes:
		return ErrRemoveFirst
	case w.RemovalCanceled && !now.Service.Identified():
	case w.CanceledTooLate:
		return ErrNothingDeleted // a stale read would show the same
	case w.RegisteredElsewhere && (!v.Exists || v.Described()):
		return ErrCleanUpFirst
	}
	return nil
}

// SpareSuccessor returns [ErrDone] if the endpoint that is to follow a removal already exists, as after a
// fleet was restored from a backup. recorded is the registration of the endpoint to remove.
func SpareSuccessor(next model.Spec, recorded string, now Situation) error {
	c := now.Endpoint.Connection
	if recorded == "" || c.ID == recorded || !c.Status.Accepted() {
		return nil
	}
	if v := now.Verdict(next); v.Described() && v.Defect == model.DefectNone && now.Endpoint.Shows(next) {
		return ErrDone
	}
	return nil
}
