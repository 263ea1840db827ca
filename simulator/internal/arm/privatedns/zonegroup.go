package privatedns

import (
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// zoneGroup keeps the records of a private endpoint in private DNS zones.
type zoneGroup struct {
	arm.Meta
	configs   []zoneConfig
	completed bool         // it has been provisioned: it writes records
	records   []*recordSet // written last; those with another owner are no longer the group's
}

func (g *zoneGroup) endpoint() *network.PrivateEndpoint { return g.Parent.(*network.PrivateEndpoint) }

type zoneConfig struct{ name, zoneID string }

type zoneGroupBody struct {
	arm.CommonBody
	Properties struct {
		Configs []struct {
			Name       string `json:"name"`
			Properties struct {
				ZoneID string `json:"privateDnsZoneId"`
			} `json:"properties"`
		} `json:"privateDnsZoneConfigs"`
	} `json:"properties"`
}

type zoneGroupProperties struct {
	arm.StateWire
	Configs []zoneConfigWire `json:"privateDnsZoneConfigs"`
}

type zoneConfigWire struct {
	Name       string `json:"name"`
	ID         string `json:"id"`
	Etag       string `json:"etag"`
	Type       string `json:"type"`
	Properties struct {
		ProvisioningState string           `json:"provisioningState"`
		ZoneID            string           `json:"privateDnsZoneId"`
		RecordSets        []zoneRecordWire `json:"recordSets"`
	} `json:"properties"`
}

var zoneGroups = arm.Declare(network.Provider, arm.Definition[zoneGroup, zoneGroupBody, zoneGroupProperties]{
	Path: "privateEndpoints/privateDnsZoneGroups", Since: "2019-04-01", Traits: arm.Traits{OwnEtag: true, MissingByName: true},
	Takes: func(d *kernel.Durations) time.Duration { return d.PrivateLinkService }, Wait: 10 * time.Second,
	Define: defineZoneGroup,
	Same:   func(a, b *zoneGroup) bool { return slices.Equal(a.configs, b.configs) },
	Apply:  func(_ *arm.Call, old, next *zoneGroup) { old.configs = next.configs },
	Show: func(_ *arm.State, g *zoneGroup, p *zoneGroupProperties, _ arm.View) {
		p.Configs = make([]zoneConfigWire, len(g.configs))
		for i, config := range g.configs {
			c := &p.Configs[i]
			c.Name, c.ID, c.Etag, c.Type = config.name, g.ID+"/privateDnsZoneConfigs/"+config.name, g.Etag, g.Type.Full+"/privateDnsZoneConfigs"
			c.Properties.ProvisioningState, c.Properties.ZoneID, c.Properties.RecordSets = g.ProvisioningState, config.zoneID, g.recordsIn(config.zoneID)
		}
	},
})

// mostZones is how many zones a group can have (documented).
const mostZones = 5

// defineZoneGroup checks the zones that the group names. That the error is that of
// other references is assumed.
func defineZoneGroup(c *arm.Call, g *zoneGroup, body *zoneGroupBody, old *zoneGroup) *arm.Error {
	limited := c.State.Has(kernel.ZoneGroupsLimited)
	switch {
	case limited && old == nil && len(arm.PartsOf[*zoneGroup](g.endpoint())) > 0:
		return errSecondZoneGroup(g.endpoint().Name)
	case limited && len(body.Properties.Configs) > mostZones:
		return errTooManyZones(g.ID)
	}
	for _, request := range body.Properties.Configs {
		if !arm.ValidName(request.Name) {
			return arm.ErrBadName(request.Name)
		}
		if limited && slices.ContainsFunc(g.configs, func(other zoneConfig) bool { return strings.EqualFold(other.name, request.Name) }) {
			return arm.ErrSameName(g.ID, request.Name)
		}
		zoneID := request.Properties.ZoneID
		if zoneID == "" {
			return arm.ErrMissingProperty("privateDnsZoneId", g.ID+"/privateDnsZoneConfigs/"+request.Name)
		}
		z, ok := c.State.Resources[kernel.Lower(zoneID)].(*zone)
		if !ok {
			return arm.ErrInvalidReference(zoneID, g.ID)
		}
		if err := c.CheckJoin(z); err != nil {
			return err
		}
		if old != nil && old.pointsElsewhere(request.Name, zoneID) && c.RejectsMistakes() {
			return errZoneChanged(g.ID + "/privateDnsZoneConfigs/" + request.Name)
		}
		g.configs = append(g.configs, zoneConfig{request.Name, zoneID})
	}
	return nil
}

// pointsElsewhere reports whether the group has an entry with this name for another zone.
func (g *zoneGroup) pointsElsewhere(name, zoneID string) bool {
	return slices.ContainsFunc(g.configs, func(config zoneConfig) bool {
		return strings.EqualFold(config.name, name) && !strings.EqualFold(config.zoneID, zoneID)
	})
}

func (g *zoneGroup) Provisioned(s *arm.State, at time.Time) {
	g.completed = true
	g.EndpointChanged(s, at)
}

func (g *zoneGroup) Detached(s *arm.State, at time.Time) {
	g.completed = false
	g.EndpointChanged(s, at)
}
