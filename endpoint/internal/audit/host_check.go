package audit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// spareWorkingHosts withdraws the verdict on each registration whose host name may be in use.
func (a *auditing) spareWorkingHosts(ctx context.Context) {
	s := a.surveySoFar()
	inDoubt := func(f Finding) bool { return f.Marks(failure.OriginTiDBCloud) && s.useOf(f.Connection) != hostUse{} }
	if !slices.ContainsFunc(a.findings, inDoubt) {
		return
	}
	_ = s.read(ctx, a.scope.SubscriptionIDs, &a.rereads) // a failure leaves the survey incomplete, which the advice reports
	for i, f := range a.findings {
		if inDoubt(f) {
			a.findings[i].SafeToDelete, a.findings[i].Advice = nil, hostAdvice(f.Connection.Host, s.useOf(f.Connection))
		}
	}
}

// surveySoFar returns a survey with what the audit has already read.
func (a *auditing) surveySoFar() *survey {
	s := newSurvey(a.client, a.findings)
	maps.Copy(s.services, a.groups)
	maps.Copy(s.projects, a.projects)
	s.addConnections(a.connections)
	for _, list := range a.relisted {
		s.addConnections(list.connections)
	}
	for _, endpoint := range a.endpoints {
		s.addEndpoint(endpoint)
	}
	return s
}

func hostAdvice(host string, use hostUse) failure.Advice {
	subject := failure.Text("the host name " + host + ", which " + use.describe())
	advice := "make sure that no application uses " + subject + ". Then delete the registration in TiDB Cloud[ with {Endpoint.Unregister}]"
	if use.reason == addressUnknown || use.reason == endpointsUnknown {
		return "run the audit again when all endpoints can be read, or " + advice
	}
	return advice
}

// HostCheck is the last check of host names before their registrations are deleted. It is safe for concurrent use.
type HostCheck struct {
	client        *remote.Client
	findings      []Finding
	subscriptions []string
	started       time.Time
	services      remote.Cache
	surveys       remote.Cache // one for each period of maxVerdictAge
}

// NewHostCheck returns a check for the findings that one call deletes.
func NewHostCheck(c *remote.Client, findings []Finding) *HostCheck {
	var subscriptions []string
	for _, f := range findings {
		if id, err := privatelink.ParsePrivateEndpointID(f.EndpointID); err == nil && f.Marks(failure.OriginTiDBCloud) {
			subscriptions = append(subscriptions, id.SubscriptionID)
		}
	}
	return &HostCheck{client: c, findings: findings, subscriptions: distinct(subscriptions), started: time.Now()}
}

// Use describes how a finding's host name may be in use, or returns "" if it is not. It returns an error if a
// failed request leaves that open.
func (h *HostCheck) Use(ctx context.Context, f Finding) (string, error) {
	if f.Connection.Host == "" || !f.Marks(failure.OriginTiDBCloud) {
		return "", nil
	}
	period := int(time.Since(h.started) / maxVerdictAge(h.client))
	known, err := remote.Cached(&h.surveys, period, func() (addresses, error) {
		s := newSurvey(h.client, h.findings)
		err := s.read(ctx, h.subscriptions, &h.services)
		return s.addresses, err
	})
	switch use := known.useOf(f.Connection); use.reason {
	case hostUnused:
		return "", nil
	case endpointsUnknown:
		return "", err
	default:
		return "its host name " + use.describe(), nil
	}
}
