package kernel

import "time"

// Durations sets how long asynchronous work takes. A field that is zero or negative means
// its default. simulator.Durations describes the fields and names the sources of their
// defaults.
type Durations struct {
	PrivateEndpoint, PrivateLinkService, VirtualNetwork, Subnet, Delete, ResourceGroup, LinkLingering, StorageAccount time.Duration

	TokenLifetime time.Duration

	ClusterCreation, ClusterDeletion, NodeGroup, ServiceCreation, Discovery, Approval, Acceptance, ConnectionDeletion time.Duration
}

// durationTable holds every field of Durations with its default. A field marked lasting
// keeps its default in NoDurations.
var durationTable = [...]struct {
	field   func(*Durations) *time.Duration
	usual   time.Duration
	lasting bool
}{
	{field: func(d *Durations) *time.Duration { return &d.PrivateEndpoint }, usual: 20 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.PrivateLinkService }, usual: 10 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.VirtualNetwork }, usual: 4 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.Subnet }, usual: time.Second},
	{field: func(d *Durations) *time.Duration { return &d.Delete }, usual: 10 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.ResourceGroup }, usual: 30 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.LinkLingering }, usual: 30 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.StorageAccount }, usual: 30 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.TokenLifetime }, usual: time.Hour, lasting: true},
	{field: func(d *Durations) *time.Duration { return &d.ClusterCreation }, usual: 15 * time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.ClusterDeletion }, usual: 5 * time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.NodeGroup }, usual: 5 * time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.ServiceCreation }, usual: 4 * time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.Discovery }, usual: 30 * time.Second},
	{field: func(d *Durations) *time.Duration { return &d.Approval }, usual: time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.Acceptance }, usual: 5 * time.Minute},
	{field: func(d *Durations) *time.Duration { return &d.ConnectionDeletion }, usual: time.Minute},
}

// DefaultDurations returns the default of every field.
func DefaultDurations() Durations { return Durations{}.withDefaults() }

// NoDurations returns durations of a nanosecond: all work is done by the next request.
// TokenLifetime is zero, so tokens keep their default lifetime.
func NoDurations() Durations {
	var d Durations
	for _, row := range durationTable {
		if !row.lasting {
			*row.field(&d) = time.Nanosecond
		}
	}
	return d
}

// withDefaults replaces each zero or negative field by its default.
func (d Durations) withDefaults() Durations {
	for _, row := range durationTable {
		if field := row.field(&d); *field <= 0 {
			*field = row.usual
		}
	}
	return d
}

// AnyInstant reports whether any duration has the value that NoDurations gives it.
func (d *Durations) AnyInstant() bool {
	for _, row := range durationTable {
		if *row.field(d) == time.Nanosecond {
			return true
		}
	}
	return false
}

// AllInstant reports whether every duration has the value that NoDurations gives it.
func (d *Durations) AllInstant() bool { return d.Longest() == time.Nanosecond }

// Longest returns the longest time that one step of asynchronous work takes.
func (d *Durations) Longest() (longest time.Duration) {
	for _, row := range durationTable {
		if !row.lasting {
			longest = max(longest, *row.field(d))
		}
	}
	return longest
}
