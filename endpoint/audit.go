package endpoint

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// AuditScope is what [Client.Audit] looks at. Duplicates count once.
type AuditScope struct {
	// SubscriptionIDs are the Azure subscriptions that hold the private endpoints.
	// Required.
	SubscriptionIDs []string
	// ClusterIDs are the TiDB Cloud clusters that the private endpoints may lead to,
	// with all their node groups. Required.
	ClusterIDs []string
}

// AuditOptions are the optional settings of [Client.Audit].
type AuditOptions struct {
	// Interval is the time between the two looks at what may be safe to delete. 0
	// means one minute, longer than reads of either cloud are known to lag behind
	// writes (assumed). Less than zero means no second look: nothing is then called
	// safe to delete.
	Interval time.Duration
}

// defaultInterval is longer than the lag of either cloud (assumed).
const defaultInterval = time.Minute

// maxSecondLooks bounds the number of second looks, each of which takes two requests
// to Azure.
const maxSecondLooks = 200

// maxVerdictAge returns how old a second look may be when the audit ends, for example after throttling. With
// the lag of that read, it is less than the 5 minutes that an endpoint takes to become Active (documented).
func (c *Client) maxVerdictAge() time.Duration {
	return max(5*time.Minute-max(c.confirmAfter(), defaultConfirmAfter), decidedFor)
}

// Audit looks for what was left behind or is broken: private endpoints that lead to
// an endpoint service of TiDB Cloud but are not registered there, registrations
// without a private endpoint, several endpoints from one subnet to the same service,
// endpoints registered with a wrong IP address, and endpoints that no longer carry traffic. Each [Finding] says what is safe to
// delete and why. Audit itself only reads.
//
// An endpoint leads to TiDB Cloud if it connects to the private link service of one
// of the clusters, by resource ID or by an alias that a registered endpoint uses, or
// to any other service in the Azure subscriptions of those services, such as the
// service of a deleted cluster. An unregistered endpoint that is Rejected or Disconnected
// also counts if its alias has the name of one of the clusters' services.
//
// Nothing is called safe to delete because of one wrong or stale reading: each
// candidate is read again after [AuditOptions].Interval, one by one in Azure, and
// must be unchanged. There are at most 200 second looks. If the deadline of ctx
// leaves no time for them, the finding says to look again.
//
// Azure's lists omit most IP addresses, and the endpoints that the credential may not read. So
// Audit also reads each Active endpoint, and each registered endpoint that is not listed.
//
// Audit lists each subscription in full and sends TiDB Cloud one request for each
// cluster, two for each of its node groups, one to list the projects and one for each project, or more
// where a list has several pages. The second look reads a node group's cluster, service and list again,
// or each project's list for an endpoint of an unknown cluster. For an endpoint that is not Approved, Audit also
// reads the service of each node group outside the scope that lists it. Before it marks a host name as safe
// to delete, Audit lists the subscriptions and the cluster's node groups again, and reads each endpoint
// whose IP address it does not know.
//
// A part of the scope that cannot be read is left out, with every conclusion that needs it, and
// is named by an error that comes with the audit of the rest. The audit is nil only
// if the scope is refused, with an error that matches [ErrInvalidArgument], or ctx
// has ended.
func (c *Client) Audit(ctx context.Context, scope AuditScope, options *AuditOptions) (_ *Audit, err error) {
	ctx, end := c.startSpan(ctx, "Client.Audit")
	defer end(&err)
	const op = "audit"
	subscriptions, clusters := distinct(scope.SubscriptionIDs), distinct(scope.ClusterIDs)
	switch {
	case len(subscriptions) == 0:
		return nil, invalidArgument("subscriptions to audit", "", "the list is empty", "specify the Azure subscriptions that contain the private endpoints")
	case len(clusters) == 0:
		return nil, invalidArgument("clusters to audit", "", "the list is empty", "specify the IDs of the clusters that the private endpoints may connect to")
	}
	if options == nil {
		options = &AuditOptions{}
	}
	auditing := newAuditing(c, AuditScope{SubscriptionIDs: subscriptions, ClusterIDs: clusters})
	auditing.look(ctx)
	if ctx.Err() == nil {
		auditing.judge(ctx, options.Interval)
	}
	if ctx.Err() != nil {
		return nil, asError(op, "", ctx.Err())
	}
	return auditing.result(), joinProblems(op, "", auditing.problems...)
}

// judge judges what was found and looks again at what may be safe to delete.
func (a *auditing) judge(ctx context.Context, interval time.Duration) {
	if interval == 0 {
		interval = defaultInterval
	}
	var doubtful []int
	for i, first := range a.found {
		a.findings[i] = first.judge()
		if len(a.findings[i].SafeToDelete) > 0 {
			doubtful = append(doubtful, i)
		}
	}
	deadline, bounded := ctx.Deadline()
	if bounded {
		deadline = deadline.Add(-min(time.Second, time.Until(deadline)/20)) // leaves time to return the findings
	}
	late := bounded && time.Until(deadline) <= interval
	if len(doubtful) > 0 && interval > 0 && !late && pipeline.Sleep(ctx, interval) != nil {
		return
	}
	if bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	readAt := map[int]time.Time{}
	for n, i := range doubtful {
		if interval < 0 || late || n >= maxSecondLooks {
			a.findings[i].SafeToDelete, a.findings[i].Advice = nil, lookAgain
			continue
		}
		readAt[i] = time.Now()
		a.findings[i] = a.secondLook(ctx, i)
		if list, ok := a.relisted[a.found[i].service.NodeGroup]; ok && list.started.Before(readAt[i]) {
			readAt[i] = list.started // the list is shared with earlier candidates
		}
	}
	a.spareWorkingHosts(ctx)
	for i, at := range readAt {
		if time.Since(at) > a.client.maxVerdictAge() && len(a.findings[i].SafeToDelete) > 0 {
			a.findings[i].SafeToDelete, a.findings[i].Advice = nil, lookAgain
		}
	}
}

// secondLook reads an endpoint again and keeps the conclusions of both looks.
func (a *auditing) secondLook(ctx context.Context, i int) Finding {
	first, finding := a.found[i], a.findings[i]
	second, err := a.reread(ctx, first)
	if err != nil {
		finding.SafeToDelete, finding.Advice = nil, lookAgain+". The second read of the endpoint failed: "+failure.Text(failure.Plainly(asError("audit", first.id, err)))
		return finding
	}
	a.found[i] = second
	again := second.judge()
	if again.Kind != "" && !first.same(second) {
		again.SafeToDelete, again.Advice = nil, lookAgain
	}
	return again
}

// result returns the audit: the endpoints that something is wrong with.
func (a *auditing) result() *Audit {
	audit, safe := &Audit{}, map[string][]Origin{}
	for i, found := range a.found {
		if found.inAzure() {
			audit.Endpoints++
		}
		if finding := a.findings[i]; finding.Kind != "" {
			if found.inAzure() {
				safe[strings.ToLower(found.id)] = finding.SafeToDelete
			}
			audit.Findings = append(audit.Findings, finding)
		}
	}
	audit.Findings = append(audit.Findings, duplicates(a.found, safe)...)
	for i := range audit.Findings {
		f := &audit.Findings[i]
		f.Remedy, f.Advice = failure.Worded(f.Advice)
	}
	sortFindings(audit.Findings)
	return audit
}

// distinct trims IDs and drops empty and repeated ones.
func distinct(ids []string) (result []string) {
	for _, id := range ids {
		id = strings.TrimSpace(id)
		if id != "" && !slices.ContainsFunc(result, func(other string) bool { return strings.EqualFold(id, other) }) {
			result = append(result, id)
		}
	}
	return result
}
