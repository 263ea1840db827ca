// Package effects records what the calls of package endpoint have done to each endpoint. The clouds cannot
// show that after a failure, and events are worded for people. Only package runner writes to a record.
package effects

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Deletion is the outcome of the requests to delete one side of a connection.
type Deletion int

const (
	// NotDeleted means that no request was sent, or that each was rejected or found nothing to delete.
	NotDeleted Deletion = iota
	// MaybeDeleted means that a request got a server error or no response.
	MaybeDeleted
	// Deleted means that the cloud accepted a request. Its operation can still fail.
	Deleted
)

// Endpoint is what the calls have done to one endpoint.
type Endpoint struct {
	// ChangeTried means that a call attempted a change of any kind.
	ChangeTried bool
	// CreationTried means that a creation or repair was sent, even if Azure rejected it.
	CreationTried bool
	// RepairTried means that one of those requests was for an existing private endpoint.
	RepairTried bool
	// Created and Registered mean that a cloud accepted the step, and that no deletion followed.
	Created, Registered bool
	// PrivateEndpoint and Registration are the outcomes of the deletions in Azure and in TiDB Cloud.
	PrivateEndpoint, Registration Deletion
	// SawDeletion means that a call attempted a deletion, or found one in progress.
	SawDeletion bool
	// TagDifference describes how the tags in Azure differed from the spec when the call ended, or is "".
	TagDifference string
	// Inherited contains the settings that the spec of a replacement omits, if it may have deleted the private endpoint.
	Inherited Settings
}

// MayHaveDeleted reports whether the calls may have deleted the private endpoint or its registration.
func (e Endpoint) MayHaveDeleted() bool {
	return e.PrivateEndpoint != NotDeleted || e.Registration != NotDeleted
}

// Settings are the settings of a private endpoint that a spec can omit without preventing a replacement.
type Settings struct {
	Interface, Message string
	Tags               map[string]string
}

// IsZero reports whether nothing is set.
func (s Settings) IsZero() bool { return s.Interface == "" && s.Message == "" && len(s.Tags) == 0 }

// Lost returns the settings that the next call must specify, because a replacement is unfinished.
func (e Endpoint) Lost() Settings {
	if e.Created {
		return Settings{} // the new endpoint has inherited them
	}
	return e.Inherited
}

// LossWarnings returns a warning for each setting of [Endpoint.Lost], with the value that Azure may have deleted.
func (e Endpoint) LossWarnings() (warnings []string) {
	warn := func(setting string) {
		warnings = append(warnings, "the unfinished replacement will lose the "+setting+" unless you specify it")
	}
	lost := e.Lost()
	if lost.Interface != "" {
		warn("network interface name " + lost.Interface)
	}
	if lost.Message != "" {
		warn("request message " + strconv.Quote(lost.Message))
	}
	for _, name := range slices.Sorted(maps.Keys(lost.Tags)) {
		warn("tag " + strconv.Quote(name+"="+lost.Tags[name]))
	}
	return warnings
}

// Record contains the effects of the calls that use its context. It is safe for concurrent use.
type Record struct {
	mu        sync.Mutex
	endpoints map[string]Endpoint // by lowercase resource ID
}

type recordKey struct{}

// NewContext returns a context whose calls add to the returned record. It reuses the record of ctx, if any.
func NewContext(ctx context.Context) (context.Context, *Record) {
	r := cmp.Or(FromContext(ctx), &Record{endpoints: map[string]Endpoint{}})
	return context.WithValue(ctx, recordKey{}, r), r
}

// FromContext returns the record of a context, or nil.
func FromContext(ctx context.Context) *Record {
	r, _ := ctx.Value(recordKey{}).(*Record)
	return r
}

// Note updates the effects on an endpoint. It does nothing if r is nil.
func (r *Record) Note(id privatelink.PrivateEndpointID, update func(*Endpoint)) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	key := strings.ToLower(id.String())
	e := r.endpoints[key]
	update(&e)
	r.endpoints[key] = e
}

// Of returns the effects on an endpoint.
func (r *Record) Of(id privatelink.PrivateEndpointID) Endpoint {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.endpoints[strings.ToLower(id.String())]
}
