package tidbcloud

// Cluster is simulator.Cluster, which describes its fields. The json tags are part of the
// format of saved worlds.
type Cluster struct {
	DisplayName string `json:"displayName,omitzero"`
	RegionID    string `json:"regionId,omitzero"`
	ProjectID   string `json:"projectId,omitzero"`
	JustCreated bool   `json:"justCreated,omitzero"`
	ID          string `json:"clusterId,omitzero"`
}

// ClusterIDs is simulator.ClusterIDs, which describes its fields.
type ClusterIDs struct {
	ClusterID   string `json:"clusterId"`
	NodeGroupID string `json:"nodeGroupId"`
	ServiceID   string `json:"serviceId"`
}
