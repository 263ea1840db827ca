package world

import (
	"cmp"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
)

// Customer is a customer of both clouds with the credentials of a new one.
type Customer struct {
	// TenantID, ClientID and ClientSecret belong to an application in Entra ID that
	// is Owner of the subscription.
	TenantID, ClientID, ClientSecret string
	SubscriptionID                   string
	// ProjectID is the organization's default project in TiDB Cloud.
	ProjectID string
	// Key is an API key of TiDB Cloud with the role Organization Owner.
	Key KeyPair
}

// KeyPair is an API key of TiDB Cloud.
type KeyPair struct {
	// Public is the user name of HTTP Digest.
	Public string `json:"public"`
	// Private is the password of HTTP Digest: a secret.
	Private string `json:"private"`
}

// AccountOverrides replace the generated values of a Customer. An empty field keeps the generated
// value. The json tags are part of the state file format.
type AccountOverrides struct {
	SubscriptionID string `json:"subscriptionId,omitzero"`
	PublicKey      string `json:"publicKey,omitzero"`
	PrivateKey     string `json:"privateKey,omitzero"`
}

// Overrides returns the customer's values that do not follow from the seed.
func (s *State) Overrides() AccountOverrides { return s.overrides }

// AddCustomer adds the customer for whom the commands of the back door act. Call it
// once.
func (s *State) AddCustomer(now time.Time) Customer {
	p := s.entra.AddPrincipal()
	c := Customer{TenantID: p.TenantID, ClientID: p.ClientID, ClientSecret: p.ClientSecret}
	// Overridden values are generated too, so that all other IDs depend only on the seed.
	o, generated := &s.overrides, s.kernel.IDs.GUID()
	c.SubscriptionID = s.arm.AddSubscription(cmp.Or(o.SubscriptionID, generated))
	if o.SubscriptionID == generated {
		o.SubscriptionID = ""
	}
	c.ProjectID = s.tidb.AddProject(now, "default_project")
	s.entra.Assign(c.ClientID, c.SubscriptionID, entra.Owner)
	c.Key.Public, c.Key.Private = s.tidb.AddKey(tidbcloud.OrganizationOwner)
	if chosen := (KeyPair{o.PublicKey, o.PrivateKey}); chosen == c.Key {
		o.PublicKey, o.PrivateKey = "", ""
	} else if chosen.Public != "" {
		s.tidb.ReplaceKey(c.Key.Public, chosen.Public, chosen.Private)
		c.Key = chosen
	}
	s.backDoor.customer = c
	return c
}
