package cleanup

import (
	"context"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/audit"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// target is one deletion. Several findings can ask for it, such as Dead and Duplicate.
type target struct {
	audit.Finding
	indexes []int      // of the findings
	spec    model.Spec // set by check

	hostUnused bool   // the caller has stated that no application uses the host name
	lateUse    string // the use of the host name that checkHost has found, although the audit did not
}

func targetsOf(findings []audit.Finding, hostsUnused bool) (targets []*target) {
	type key struct {
		endpoint, networkInterface, registration string
		inAzure, inTiDBCloud                     bool
	}
	known := map[key]*target{}
	for i, f := range findings {
		if hostsUnused {
			f = f.Unspared()
		}
		k := key{strings.ToLower(f.EndpointID), f.NetworkInterfaceID, f.Connection.ID, f.Marks(failure.OriginAzure), f.Marks(failure.OriginTiDBCloud)}
		if known[k] == nil {
			known[k] = &target{Finding: f, hostUnused: hostsUnused}
			targets = append(targets, known[k])
		}
		known[k].indexes = append(known[k].indexes, i)
	}
	return targets
}

// check returns an error if the finding itself rules out a deletion.
func (t *target) check() error {
	if !t.Marks(failure.OriginAzure) && !t.Marks(failure.OriginTiDBCloud) {
		return t.skip("the audit did not mark it as safe to delete")
	}
	id, err := privatelink.ParsePrivateEndpointID(t.EndpointID)
	if err != nil {
		return errs.Wrap(errs.OpDisconnect, "", err)
	}
	t.spec = model.Spec{NodeGroup: t.NodeGroup, EndpointID: id, SubnetID: t.SubnetID}
	if t.Marks(failure.OriginAzure) && !t.connectsToTiDBCloud() {
		return t.skip("it connects to " + t.ServiceID + ", which might not be a service of TiDB Cloud")
	}
	if t.clusterKnown() || t.Marks(failure.OriginTiDBCloud) {
		return t.NodeGroup.Validate()
	}
	return nil
}

func (t *target) clusterKnown() bool { return t.NodeGroup != model.NodeGroupID{} }

// connectsToTiDBCloud reports whether more than a resemblance links the private endpoint to TiDB Cloud.
func (t *target) connectsToTiDBCloud() bool {
	service, err := privatelink.ParsePrivateLinkServiceID(t.ServiceID)
	if err != nil {
		// An alias contains only the name of a service, and anybody can choose the same name.
		return t.Connection.ID != ""
	}
	// The audit recognizes the service of a deleted cluster by its subscription. That proves nothing if the
	// subscription also contains the caller's own resources.
	return t.clusterKnown() || !strings.EqualFold(service.SubscriptionID, t.spec.EndpointID.SubscriptionID)
}

// checkHost returns an error if the registration's host name may be in use.
func (t *target) checkHost(ctx context.Context, hosts *audit.HostCheck) error {
	if t.hostUnused {
		return nil
	}
	use, err := hosts.Use(ctx, t.Finding)
	if use != "" {
		t.lateUse = use
		return t.hostError()
	}
	return errs.Wrap("check the host name of", t.EndpointID, err)
}

// hostError returns why checkHost has kept the registration, or nil if it has not.
func (t *target) hostError() error {
	if t.lateUse == "" {
		return nil
	}
	return t.skip("its host name " + t.lateUse)
}

// Goal returns the goal of deleting what a finding marks, as long as nothing has changed.
func Goal(f audit.Finding) decide.Goal {
	t := &target{Finding: f}
	_, err := privatelink.ParseAlias(t.ServiceID)
	marks := decide.Marks{Azure: t.Marks(failure.OriginAzure), TiDBCloud: t.Marks(failure.OriginTiDBCloud), Alias: err == nil}
	return decide.DeletingFinding(marks).Guarded(t.requireUnchanged)
}

// requireUnchanged stops a deletion unless the clouds still show what the finding describes.
func (t *target) requireUnchanged(_ model.Spec, now decide.Situation, action model.Action, err error) error {
	if err == nil && !action.Changes() {
		return nil
	}
	if change := t.Change(now.Service, now.Endpoint); change != "" {
		return t.skip("it has changed since the audit: " + change)
	}
	if !t.clusterKnown() && now.RegisteredElsewhere() {
		return t.skip("it is registered with " + now.Elsewhere.NodeGroup.String())
	}
	return nil
}

func (t *target) skip(reason string) error {
	return &failure.Error{Op: errs.OpDisconnect, Resource: t.EndpointID, Found: reason, Err: failure.ErrMismatch}
}
