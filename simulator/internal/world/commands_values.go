package world

import (
	"net/netip"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/lock"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
)

// The arguments and results of the commands. Their json tags are part of the format of
// saved worlds.
type (
	// IDArguments name something by its ID.
	IDArguments struct {
		ID string `json:"id"`
	}
	// ClusterArguments name a cluster.
	ClusterArguments struct {
		ClusterID string `json:"clusterId"`
	}
	// ActivitiesArguments name a cluster and hold what is going on in it.
	ActivitiesArguments struct {
		ClusterID  string               `json:"clusterId"`
		Activities []tidbcloud.Activity `json:"activities,omitzero"`
	}
	// EndpointArguments name a private endpoint by its resource ID, in any letter case.
	EndpointArguments struct {
		EndpointID string `json:"endpointId"`
	}
	// RejectArguments name a private endpoint and hold the description of the
	// rejection.
	RejectArguments struct {
		EndpointID  string `json:"endpointId"`
		Description string `json:"description,omitzero"`
	}
	// FailOperationArguments name a resource of Azure, in any letter case, and hold the code and the message of the failure.
	FailOperationArguments struct {
		ResourceID string `json:"resourceId"`
		Code       string `json:"code,omitzero"`
		Message    string `json:"message,omitzero"`
	}
	// FailAcceptanceArguments name a cluster and hold the message of the failure.
	FailAcceptanceArguments struct {
		ClusterID string `json:"clusterId"`
		Message   string `json:"message,omitzero"`
	}
	// ResourceGroupArguments describe a resource group to add.
	ResourceGroupArguments struct {
		Name     string `json:"name"`
		Location string `json:"location"`
	}
	// RoleArguments hold a role in Azure; "" means none.
	RoleArguments struct {
		Role entra.AzureRole `json:"role,omitzero"`
	}
	// AssignRoleArguments hold a role in a subscription; "" means none.
	AssignRoleArguments struct {
		SubscriptionID string          `json:"subscriptionId"`
		Role           entra.AzureRole `json:"role,omitzero"`
	}
	// DefineRoleArguments hold a role of Azure and patterns of actions.
	DefineRoleArguments struct {
		Role       entra.AzureRole `json:"role"`
		Actions    []string        `json:"actions"`
		NotActions []string        `json:"notActions,omitzero"`
	}
	// LockArguments hold the ID of what to lock, and the level of the lock; "" means
	// CanNotDelete.
	LockArguments struct {
		Scope string     `json:"scope"`
		Level lock.Level `json:"level,omitzero"`
	}
	// ProjectArguments describe a project to add.
	ProjectArguments struct {
		Name string `json:"name"`
	}
	// APIKeyArguments describe an API key to add. No projects mean all.
	APIKeyArguments struct {
		Role       tidbcloud.Role `json:"role"`
		ProjectIDs []string       `json:"projectIds,omitzero"`
	}
	// PublicKeyArguments identify an API key.
	PublicKeyArguments struct {
		PublicKey string `json:"publicKey"`
	}
	// SeedArguments name a world by its seed.
	SeedArguments struct {
		Seed uint64 `json:"seed"`
		AccountOverrides
	}
	// LimitArguments hold a limit; zero and less mean none. Full lets in no more, whatever
	// the limit. For is how long it lasts; zero means until the next command.
	LimitArguments struct {
		Most int                   `json:"most"`
		Full bool                  `json:"full,omitzero"`
		For  backdoor.DurationText `json:"for,omitzero"`
	}
	// ReadLagArguments hold a lag and how long it lasts; zero means until the next command.
	ReadLagArguments struct {
		ReadLag
		For backdoor.DurationText `json:"for,omitzero"`
	}
	// HoldNamesArguments hold how long names stay taken; zero means the default.
	HoldNamesArguments struct {
		Duration backdoor.DurationText `json:"duration,omitzero"`
	}
	// LookupArguments name a host and the virtual network from which to resolve it.
	LookupArguments struct {
		NetworkID string `json:"networkId"`
		Host      string `json:"host"`
	}
	// ReachArguments name an IP address and port of a virtual network.
	ReachArguments struct {
		NetworkID string `json:"networkId"`
		Address   string `json:"address"`
	}

	// SubnetResult names a subnet by its resource ID.
	SubnetResult struct {
		SubnetID string `json:"subnetId"`
	}
	// ResourceGroupResult names a resource group by its resource ID.
	ResourceGroupResult struct {
		ResourceGroupID string `json:"resourceGroupId"`
	}
	// SubscriptionResult names a subscription.
	SubscriptionResult struct {
		SubscriptionID string `json:"subscriptionId"`
	}
	// LockResult names a lock by its resource ID.
	LockResult struct {
		LockID string `json:"lockId"`
	}
	// ProjectResult names a project.
	ProjectResult struct {
		ProjectID string `json:"projectId"`
	}
	// FailureResult names a pending failure.
	FailureResult struct {
		ID string `json:"id"`
	}
	// TimesResult holds the times of private endpoints by their resource IDs.
	TimesResult struct {
		PrivateEndpoints map[string]EndpointTimes `json:"privateEndpoints"`
	}
	// EndpointTimes are when a private endpoint was created, and when the operation of
	// Azure or the acceptance of TiDB Cloud ends that is in progress; zero for none.
	// Tags and the connection's Description are what the web UI needs besides a snapshot.
	EndpointTimes struct {
		CreatedAt time.Time `json:"createdAt"`
		DueAt     time.Time `json:"dueAt,omitzero"`

		Tags        map[string]string `json:"tags,omitempty"`
		Description string            `json:"description,omitempty"`
	}
	// LookupResult holds the addresses of a host.
	LookupResult struct {
		Addresses []netip.Addr `json:"addresses"`
	}
	// ReachResult names the cluster that answers at an address, if Reached.
	ReachResult struct {
		Reached   bool   `json:"reached"`
		ClusterID string `json:"clusterId,omitzero"`
	}
)

// NodeGroupArguments describe a node group to add.
type NodeGroupArguments struct {
	ClusterID string `json:"clusterId"`
	Name      string `json:"name"`
}
