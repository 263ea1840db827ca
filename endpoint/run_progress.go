package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// tell sends an event, unless the last one was the same.
func (r *run) tell(step Step, resource, state, message string) {
	about := message
	switch {
	case step == StepConfirm:
		about = r.Doubt.Conclusion // the message may contain a request ID
	case about != "" && about == r.overdue():
		about = "overdue" // the age in the message grows
	}
	if told := fmt.Sprint(step, state, r.Retried, about); told != r.told {
		r.told = told
		r.client.progress(step, resource, state, message, 1+r.Retried)
	}
}

// overdue returns the remedy for a wait that takes longer than usual, "" for any other.
func (r *run) overdue() string {
	now, endpoint := time.Now(), r.endpoint.Snapshot()
	return r.memory.overdue(r.service.Snapshot(), endpoint, r.client.seen.since(endpoint.Connection, now), now)
}

// overdue returns the remedy for a wait that takes longer than usual at the time now, given the last
// snapshots. shown is when the connection was first seen in its current status, or zero if unknown.
func (m memory) overdue(service ServiceSnapshot, endpoint EndpointSnapshot, shown, now time.Time) string {
	age := time.Duration(0)
	if !m.Since.IsZero() {
		age = now.Sub(m.Since)
	}
	switch m.Awaited {
	case ActionWaitForService:
		return service.overdue(now)
	case ActionWaitForEndpoint:
		switch state := endpoint.ProvisioningState; state {
		case "", privatelink.ProvisioningStateSucceeded, privatelink.ProvisioningStateFailed, privatelink.ProvisioningStateCanceled:
		default:
			return overdueInAzure(string(state), age)
		}
	case ActionWaitUntilActive, ActionWaitForUnregistration:
		connection := endpoint.Connection
		if connection.Status == StatusActive && endpoint.ConnectionStatus != privatelink.ConnectionStatusApproved {
			return overdueInAzure(string(endpoint.ConnectionStatus), age)
		}
		if shown.IsZero() || m.Since.Before(shown) {
			shown = m.Since // an earlier call, possibly in another process, saw it first
		}
		return connection.overdue(shown, now)
	}
	return ""
}

// overdueInAzure returns the remedy for a state of Azure that lasts longer than usual, and ""
// for any other.
func overdueInAzure(state string, age time.Duration) string {
	return awaitedAzure.late("check the resource group's activity log in the Azure portal, then create an Azure support request", cmp.Or(state, "unknown"), age)
}

// interrupted returns an error describing what the run was waiting for when its context
// ended.
func (r *run) interrupted(action Action, err error) error {
	endpoint, service := r.endpoint.Snapshot(), r.service.Snapshot()
	fault := &Error{Op: action.String(), Origin: OriginTiDBCloud, Resource: r.resource(), Err: err}
	remedy := Advice("[{call again} to continue waiting; nothing was undone]")
	state := "the endpoint was " + endpoint.Connection.Status.String()
	switch action {
	case ActionWaitForService:
		fault.Resource, state = service.NodeGroup.String(), "the endpoint service was "+service.Status.String()
		if r.situation().held() {
			state = "the cluster was " + string(service.ClusterState)
			break
		}
		remedy = "[{call again} to continue waiting; if the service remains in the Creating state for much longer than 5 minutes, " + failure.Text(supportTicket(service.NodeGroup)) + "]"
	case ActionWaitForEndpoint:
		fault.Origin, state = OriginAzure, "the private endpoint was "+string(endpoint.ProvisioningState)
	case ActionWaitUntilActive:
		if endpoint.Connection.Status == StatusActive {
			fault.Origin, state = OriginAzure, "the connection in Azure was "+string(endpoint.ConnectionStatus)
		}
	case ActionConfirm:
		fault.Origin, state = "", "the client was confirming a result ("+r.inDoubt()+")"
		if errors.Is(err, context.DeadlineExceeded) && r.Refused.IsZero() {
			// A new call starts the confirmation again, so the same timeout may never be enough.
			remedy = "use a timeout that leaves more than " + failure.Text(r.client.confirmAfter().String()) + " for the confirmation"
			if r.continues {
				remedy += "[, or {call again} with the same client]"
			}
		}
	}
	fault.Found = "stopped waiting while " + state + ": " + err.Error()
	if r.Trouble.Looks > 0 {
		fault.Found += "; the last read failed: " + r.Trouble.Conclusion
	}
	return advise(fault, cmp.Or(failure.Text(r.overdue()), remedy))
}

// inDoubt returns what the run is confirming, as a text for people.
func (r *run) inDoubt() string {
	if r.Refused.err != nil {
		return failure.Plainly(r.Refused.err)
	}
	if r.notFound != nil {
		return failure.Plainly(r.notFound)
	}
	return r.Doubt.Conclusion
}

// awaited is a transition that only a cloud can complete. Its values are the statuses that the
// cloud's console shows in the meantime.
type awaited string

const (
	awaitedService        awaited = "Creating" // the endpoint service becomes ACTIVE
	awaitedActive         awaited = "Pending"  // the endpoint becomes ACTIVE
	awaitedUnregistration awaited = "Deleting" // the endpoint is no longer listed
	awaitedAzure          awaited = "Updating" // Azure has created, changed or deleted the private endpoint
)

// awaitedOf returns what an endpoint with the status waits for, "" if for nothing.
func awaitedOf(status Status) awaited {
	switch status {
	case StatusPending:
		return awaitedActive
	case StatusDeleting:
		return awaitedUnregistration
	}
	return ""
}

// patience returns the longest usual duration of the wait; 0 means no limit.
func (a awaited) patience() time.Duration {
	switch a {
	case awaitedService:
		return 5 * time.Minute // "3 to 5 minutes" (documented)
	case awaitedActive:
		return 10 * time.Minute // twice the "approximately 5 minutes" (documented)
	case awaitedAzure:
		return 10 * time.Minute // assumed: recorded operations take less than two
	case awaitedUnregistration:
		return 10 * time.Minute // assumed: as long as the acceptance
	}
	return 0
}

// overdue returns the remedy for a wait that takes longer than usual, and "" for any
// other. An unknown age is 0.
func (a awaited) overdue(age time.Duration, group NodeGroupID) string {
	return a.late(supportTicket(group), string(a), age)
}

// late adds the age of the status to a remedy. It returns "" if the wait is not overdue.
func (a awaited) late(remedy, state string, age time.Duration) string {
	limit := a.patience()
	if limit == 0 || age <= limit {
		return ""
	}
	return remedy + ": the status has been " + state + " for " + minutes(age) + ", although it usually changes within " + minutes(limit)
}

// supportTicket returns the remedy for what only TiDB Cloud can repair.
func supportTicket(group NodeGroupID) string {
	if group.ID == "" {
		return "submit a TiDB Cloud support ticket for cluster " + group.Cluster + " and its default node group"
	}
	return "submit a TiDB Cloud support ticket for cluster " + group.Cluster + " and node group " + group.ID
}

// minutes rounds a duration down to whole minutes, such as "12m" or "1h5m".
func minutes(d time.Duration) string {
	return strings.TrimSuffix(d.Truncate(time.Minute).String(), "0s")
}

// overdue returns the remedy if the service has been CREATING for too long at the time
// now, and "" otherwise.
func (s ServiceSnapshot) overdue(now time.Time) string {
	if s.Status != ServiceStatusCreating || s.CreatingSince.IsZero() {
		return ""
	}
	return awaitedService.overdue(now.Sub(s.CreatingSince), s.NodeGroup)
}

// overdue returns the remedy if the endpoint has had its status since the given time,
// which is too long at the time now, and "" otherwise.
func (c Connection) overdue(since, now time.Time) string {
	if since.IsZero() {
		return ""
	}
	return awaitedOf(c.Status).overdue(now.Sub(since), c.NodeGroup)
}
