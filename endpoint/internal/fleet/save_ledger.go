package fleet

import (
	"cmp"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// savedClaim is the encoding of a member's ledger: its first record, and the others in Former. It omits
// what the member's spec and snapshot show. Earlier releases read and write the same form.
type savedClaim struct {
	Spec         model.Spec   `json:",omitzero"`
	Group        string       `json:",omitempty"`
	Registration string       `json:",omitempty"`
	Interface    *string      `json:",omitempty"` // nil if it is that of the snapshot
	Named        bool         `json:",omitempty"`
	Unproven     time.Time    `json:",omitzero"`
	Target       string       `json:",omitempty"`
	Expired      bool         `json:",omitempty"`
	Other        *model.Spec  `json:",omitempty"` // the fallback if there is no Group; otherwise an earlier release's second record
	Former       []savedClaim `json:",omitempty"`
}

// sameRegistration stands for the ID of the registration in a saved member's snapshot.
const sameRegistration = "="

func saveLedger(l owner.Ledger, spec model.Spec, last model.EndpointSnapshot) (first savedClaim) {
	for i, o := range l {
		c := savedClaim{
			Spec: o.FullSpec(), Group: o.Spec.NodeGroup.ID, Registration: o.Registration, Interface: &o.Interface,
			Named: !o.Default, Unproven: o.Missing, Target: o.Target, Expired: o.Cleanup,
		}
		if i > 0 {
			first.Former = append(first.Former, c)
			continue
		}
		if first = c; model.SameSpec(c.Spec, spec) {
			first.Spec = model.Spec{}
		}
		if o.Registration != "" && o.Registration == last.Connection.ID {
			first.Registration = sameRegistration
		}
		if last.MayBe(o.Spec, o.Target) && o.Interface == failure.LastSegment(last.NetworkInterfaceID) {
			first.Interface = nil
		}
	}
	return first
}

func (c savedClaim) load(spec model.Spec, last model.EndpointSnapshot) (l owner.Ledger) {
	if c.Spec.EndpointID.Name == "" {
		c.Spec = spec
	}
	if c.Registration == sameRegistration {
		c.Registration = last.Connection.ID
	}
	for _, s := range []*model.Spec{&c.Spec, c.Other} {
		if s == nil || c.Group == "" {
			continue
		}
		o := owner.NewRecord(*s, model.NodeGroupID{Cluster: s.NodeGroup.Cluster, ID: c.Group})
		o.Registration, o.Default, o.Cleanup, o.Target, o.Missing = c.Registration, !c.Named, c.Expired, c.Target, c.Unproven
		if c.Interface != nil {
			o.Interface = *c.Interface
		} else if last.MayBe(*s, c.Target) {
			o.Interface = cmp.Or(failure.LastSegment(last.NetworkInterfaceID), s.CustomNetworkInterfaceName)
		}
		l = append(l, o)
	}
	for _, former := range c.Former {
		former.Expired = former.Expired || former.Interface == nil // earlier releases claimed only its registration
		l = append(l, former.load(spec, model.EndpointSnapshot{})...)
	}
	return l
}
