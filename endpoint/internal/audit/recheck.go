package audit

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Marks reports whether the finding marks the endpoint as safe to delete in a cloud.
func (f Finding) Marks(cloud failure.Origin) bool { return slices.Contains(f.SafeToDelete, cloud) }

// Change describes how a later read contradicts the finding, or returns "" if the endpoint is still safe to
// delete. A side that has disappeared is no change, because an interrupted deletion leaves the other side.
func (f Finding) Change(service model.ServiceSnapshot, e model.EndpointSnapshot) string {
	if !service.Identified() {
		service.ResourceID = f.ServiceID // the cluster has been deleted
	}
	now := audited{id: f.EndpointID, service: service, endpoint: e}
	if f.State == model.StateOtherService && servesAnotherService(e, service) {
		now.endpoint = model.EndpointSnapshot{Connection: e.Connection}
	}
	if now.inAzure() {
		if change := f.changeInAzure(e); change != "" {
			return change
		}
	}
	if c := e.Connection; !c.Status.Acceptable() && (c.ID != f.Connection.ID || c.Status != f.Connection.Status) {
		return "TiDB Cloud now shows registration " + c.ID + " as " + c.Status.String()
	}
	if len(now.judge().SafeToDelete) == 0 {
		return "it is no longer safe to delete"
	}
	return ""
}

func (f Finding) changeInAzure(e model.EndpointSnapshot) string {
	sameEndpoint := strings.EqualFold(e.NetworkInterfaceID, f.NetworkInterfaceID) && strings.EqualFold(e.ServiceID, f.ServiceID) && e.SubnetID.Equal(f.SubnetID)
	// Deleting its registration can turn a Rejected connection into a Disconnected one.
	stillDead := model.Dead(e.ConnectionStatus) && model.Dead(f.ConnectionStatus)
	switch {
	case !sameEndpoint:
		return "the private endpoint has been re-created"
	case e.ConnectionStatus != f.ConnectionStatus && !stillDead:
		return "its connection is now " + string(e.ConnectionStatus)
	}
	return ""
}

// servesAnotherService reports whether a private endpoint provably connects to another service.
func servesAnotherService(e model.EndpointSnapshot, service model.ServiceSnapshot) bool {
	return service.Identified() && e.ServiceID != "" && !model.Targets(e.ServiceID, e.ConnectionStatus, service, true)
}

// HostCheck finds the orphaned registrations whose host name has started to work again since an audit, because
// Azure has given its IP address to another endpoint of the cluster. It is safe for concurrent use.
type HostCheck struct {
	client   *remote.Client
	orphaned map[string]bool // by registration ID
	started  time.Time
	reads    remote.Cache
}

// clusterListKey is the cache key of a cluster's registrations during one period of [maxVerdictAge].
type clusterListKey struct {
	cluster string
	period  int
}

// NewHostCheck returns a check for the findings of one audit.
func NewHostCheck(c *remote.Client, findings []Finding) *HostCheck {
	h := &HostCheck{client: c, orphaned: map[string]bool{}, started: time.Now()}
	for _, f := range findings {
		if f.Marks(failure.OriginTiDBCloud) {
			h.orphaned[f.Connection.ID] = true
		}
	}
	return h
}

// Change describes the endpoint that a finding's host name now points to, or returns "" if there is none.
func (h *HostCheck) Change(ctx context.Context, f Finding) (string, error) {
	if f.Connection.Host == "" || !f.Marks(failure.OriginTiDBCloud) {
		return "", nil
	}
	key := clusterListKey{f.NodeGroup.Cluster, int(time.Since(h.started) / maxVerdictAge(h.client))}
	byAddress, err := remote.Cached(&h.reads, key, func() (map[string][]model.Connection, error) { return h.list(ctx, key.cluster) })
	others := byAddress[f.Connection.PrivateIPAddress]
	if len(others) == 0 {
		return "", err
	}
	// While the registration's own endpoint has the address, the others are in other virtual networks.
	if own, err := h.read(ctx, f.Connection); err != nil || own.inAzure() {
		return "", err
	}
	for _, c := range others {
		other, err := h.read(ctx, c)
		if err != nil {
			return "", err
		}
		if other.endpoint.Alive() || c.Status == model.StatusPending {
			return "its host name now points to the IP address of the private endpoint " + model.LastSegment(c.EndpointID), nil
		}
	}
	return "", nil
}

// list returns a cluster's registrations that may work, by IP address. A deleted cluster has none.
func (h *HostCheck) list(ctx context.Context, cluster string) (map[string][]model.Connection, error) {
	_, groups, err := h.client.NodeGroups(ctx, cluster)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	byAddress := map[string][]model.Connection{}
	for _, group := range groups {
		listed, err := h.client.List(ctx, model.NodeGroupID{Cluster: cluster, ID: group.TidbNodeGroupID})
		if ignoreNotFound(err) != nil {
			return nil, err
		}
		for _, c := range listed {
			if (c.Status == model.StatusActive || c.Status == model.StatusPending) && !h.orphaned[c.ID] {
				byAddress[c.PrivateIPAddress] = append(byAddress[c.PrivateIPAddress], c)
			}
		}
	}
	return byAddress, nil
}

// read joins a registration with its private endpoint, if it has one.
func (h *HostCheck) read(ctx context.Context, c model.Connection) (audited, error) {
	id, err := privatelink.ParsePrivateEndpointID(c.EndpointID)
	if err != nil {
		return audited{}, err
	}
	azure, err := inventory.Get(ctx, h.client.Azure, id)
	if err != nil {
		return audited{}, ignoreNotFound(err)
	}
	service, err := remote.Cached(&h.reads, c.NodeGroup, func() (*remote.Service, error) { return h.client.FindService(ctx, c.NodeGroup) })
	if err != nil {
		return audited{}, err
	}
	return pairUp(azure.PrivateEndpoint, service.Snapshot(), c), nil
}

func ignoreNotFound(err error) error {
	if errors.Is(err, failure.ErrNotFound) {
		return nil
	}
	return err
}
