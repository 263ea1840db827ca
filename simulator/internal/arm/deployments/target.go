package deployments

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/resourceid"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// place is the target of a deployment: a resource group or a subscription.
type place struct {
	id    string
	sub   *arm.Subscription
	group *arm.ResourceGroup // nil for a subscription, and for a group that does not exist yet
	// planned is the template resource that will create the group, or nil.
	planned *templateResource
	planner *scope // the scope of planned
}

// placeOf returns the target of a call's deployment.
func placeOf(c *arm.Call) place {
	if c.Group != nil {
		return place{id: c.Group.ID, sub: c.Sub, group: c.Group}
	}
	return place{id: "/subscriptions/" + c.Sub.ID, sub: c.Sub}
}

// isSubscription reports whether the target is a subscription.
func (p place) isSubscription() bool { return p.group == nil && p.planned == nil }

// key returns the lowercase ID.
func (p place) key() string { return kernel.Lower(p.id) }

// exists reports whether the target has not been deleted.
func (p place) exists(s *arm.State) bool { return p.group == nil || s.Groups[p.group.Key] == p.group }

// list returns the target's deployments by lowercase name.
func (p place) list() map[string]*deployment {
	kept := &p.sub.Deployments
	if p.group != nil {
		kept = &p.group.Deployments
	}
	list, ok := (*kept).(map[string]*deployment)
	if !ok {
		list = map[string]*deployment{}
		*kept = list
	}
	return list
}

// deploymentID returns the ID of a deployment to the target.
func (p place) deploymentID(name string) string {
	return p.id + "/providers/" + deploymentType + "/" + name
}

// show returns the resource group as expressions see it.
func (p place) show(sc *scope) (any, error) {
	if p.planned == nil {
		return sc.read(p.id), nil
	}
	out := expression.NewObject("id", p.id, "name", p.planned.Name, "type", groupType, "location", arm.NormalLocation(p.planned.Location))
	defer p.planner.Use(expression.Fail)()
	body, err := p.planned.expanded(p.planner)
	if err != nil {
		return nil, err
	}
	v, _ := expression.Decode(body)
	sent, _ := v.(*expression.Object)
	if tags, ok := sent.Find("tags"); ok {
		out.Set("tags", tags)
	}
	out.Set("properties", expression.NewObject("provisioningState", "Succeeded"))
	return out, nil
}

// placeAt returns the target with this ID. It can be a resource group that the deployment
// creates, or be in another subscription in which the caller has a role.
func (sc *scope) placeAt(id string) (place, *arm.Error) {
	parsed, ok := resourceid.Parse(id)
	if !ok || parsed.Namespace != "" {
		return place{}, errTemplate("to '" + id + "'")
	}
	key := strings.Split(kernel.Lower(id), "/")
	sub := sc.state.Subscriptions[key[2]]
	if sub == nil || sub != sc.home.sub && !sc.state.HasRole(sc.principal, sub) {
		return place{}, arm.GatewayError(404, "SubscriptionNotFound", "The subscription '"+key[2]+"' could not be found.")
	}
	p := place{id: id, sub: sub}
	if parsed.Group == "" {
		return p, nil
	}
	if p.group = sc.state.Groups[kernel.Lower(id)]; p.group != nil {
		p.id = p.group.ID
		return p, nil
	}
	if !sc.deployed && !sc.legacy {
		group, planned := sc.planned[p.key()]
		if !planned { // a module that is validated later can still create the group
			sc.missing = append(sc.missing, p)
			return p, errNotYet
		}
		p.planned, p.planner = group.planned, group.planner
		return p, nil
	}
	for outer := sc; outer != nil && !sc.deployed; outer = outer.outer {
		for _, r := range outer.template.resources {
			if r.isGroup() && strings.EqualFold(r.id(), id) {
				p.planned, p.planner = r, outer
				return p, nil
			}
		}
	}
	return p, arm.ErrGroupNotFound(parsed.Group)
}

// subscriptionOf returns the subscription in a resource ID. If that subscription does not exist, it
// returns the deployment's subscription.
func (sc *scope) subscriptionOf(id string) *arm.Subscription {
	key, _, _ := strings.Cut(strings.TrimPrefix(kernel.Lower(id), "/subscriptions/"), "/")
	return cmp.Or(sc.state.Subscriptions[key], sc.home.sub)
}
