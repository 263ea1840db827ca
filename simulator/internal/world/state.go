package world

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/extension"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/storage"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
)

// State is a simulated world: the clouds, which share one queue of events and one source
// of IDs, and the state of the back door.
type State struct {
	kernel *kernel.Kernel
	entra  *entra.State
	arm    *arm.State
	tidb   *tidbcloud.State

	provider  *arm.Subscription // TiDB Cloud's own Azure subscription
	backDoor  backDoor
	due       int              // number of changes by the events that the last Step ran
	overrides AccountOverrides // the values that differ from the generated ones
	began     rand.PCG         // the generator of IDs before the latest request or command
}

// providers returns the simulated resource providers.
func providers() []*arm.Provider {
	return []*arm.Provider{network.Provider, publicip.Provider, traffic.Provider, privatedns.Provider, storage.Provider, deployments.Provider, extension.Tags, extension.Locks, extension.Permissions, extension.Roles}
}

// Routes lists the simulated routes for people to read.
func Routes() []string {
	return slices.Concat(entra.Routes(), arm.Routes(providers()), tidbcloud.Routes())
}

// New returns a world without customers: it has a tenant, TiDB Cloud's organization and
// TiDB Cloud's own Azure subscription.
func New(settings Settings) *State {
	k := kernel.New(settings.Seed, settings.Durations, Routes)
	k.Speed = settings.Speed
	entra := entra.New(k)
	s := &State{kernel: k, entra: entra, arm: arm.New(k, entra, providers(), settings.ThrottleAzure), backDoor: backDoor{readLag: settings.ReadLag}, overrides: settings.Account}
	s.tidb = tidbcloud.New(k, azureAccess{s}, settings.RateLimit)
	s.provider = s.arm.Subscribe(s.kernel.IDs.GUID(), "TiDB Cloud")
	return s
}

// Step advances the world to now and answers the request. It returns the changes by
// events that were due and those by the request; both are valid until the next call.
func (s *State) Step(now time.Time, r *kernel.Request) (reply kernel.Reply, due, done []kernel.Change) {
	s.kernel.Changes = s.kernel.Changes[:0]
	s.runEvents(now)
	s.due = len(s.kernel.Changes)
	if r.Method != "GET" {
		s.kernel.Revision++
	}
	s.kernel.Cause = r.Cause
	s.kernel.Cause.Entry += len(s.kernel.Changes)
	s.began = *s.kernel.IDs.Rand
	before, seq := len(s.kernel.Changes), s.kernel.Seq
	reply = s.route(now, r)
	if reply.Status >= 400 && len(s.kernel.Changes) == before && s.kernel.Seq == seq {
		s.RewindIDs()
		reply.Traceless = true
	}
	return reply, s.kernel.Changes[:before], s.kernel.Changes[before:]
}

// Under carries out f, which calls Step or a command, under the rules up to r.
func (s *State) Under(r kernel.Rule, f func()) { s.kernel.Under(r, f) }

// Settle advances the world to now for a command of the back door.
func (s *State) Settle(now time.Time) {
	s.kernel.Changes = s.kernel.Changes[:0]
	s.runEvents(now)
	s.due = 0
	s.kernel.Revision++
}

// Secrets returns what the clouds know to be secret.
func (s *State) Secrets() *kernel.Secrets { return &s.kernel.Secrets }

// Because names the cause of what commands do from now on.
func (s *State) Because(cause kernel.Cause) {
	s.kernel.Cause, s.began = cause, *s.kernel.IDs.Rand
}

// IDPosition returns the position of the ID generator before the latest request or command.
func (s *State) IDPosition() []byte {
	position, _ := s.began.MarshalBinary() // never fails
	return position
}

// NextIDPosition returns the current position of the ID generator.
func (s *State) NextIDPosition() []byte {
	position, _ := s.kernel.IDs.Rand.MarshalBinary() // never fails
	return position
}

// RewindIDs takes back the IDs that the latest request or command generated. A rejected step is not
// saved, so it must not change the IDs that follow.
func (s *State) RewindIDs() { *s.kernel.IDs.Rand = s.began }

// SeekIDs moves the ID generator to a position that IDPosition returned.
func (s *State) SeekIDs(position []byte) error { return s.kernel.IDs.Rand.UnmarshalBinary(position) }

// Changes returns the changes since the last Step or Settle began.
func (s *State) Changes() []kernel.Change { return s.kernel.Changes }

// isMetadata reports whether clients learn the endpoints of Azure at a path.
func isMetadata(path string) bool { return strings.TrimLeft(path, "/") == "metadata/endpoints" }

// hasTiDBCloudVersion reports whether a path begins with a version of the TiDB Cloud API, such as /v1beta1 or
// the older /api/v1beta.
func hasTiDBCloudVersion(path string) bool {
	version, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(path, "/"), "api/"), "/")
	return strings.TrimRight(version, "0123456789") == "v1beta"
}

// CloudOf returns the cloud that owns a path. The path alone decides, because one port can serve
// all clouds. Only Azure accepts several leading slashes (assumed), which Terraform's azurerm
// provider sends.
func CloudOf(path string) kernel.Cloud {
	first, _, _ := strings.Cut(strings.TrimLeft(path, "/"), "/")
	switch {
	case strings.EqualFold(first, "subscriptions"), strings.EqualFold(first, "providers"), strings.EqualFold(strings.Trim(path, "/"), "tenants"), isMetadata(path):
		return kernel.Azure
	case first == "v1beta1" && !strings.HasPrefix(path, "//"):
		return kernel.TiDBCloud
	}
	return kernel.Entra
}

// route passes the request to the cloud that owns its path. TiDB Cloud also rejects the versions of its
// API that are not simulated.
func (s *State) route(now time.Time, r *kernel.Request) kernel.Reply {
	switch cloud := CloudOf(r.Path); {
	case isMetadata(r.Path):
		return s.arm.Metadata(r)
	case cloud == kernel.Azure:
		return s.arm.Answer(now, r)
	case cloud == kernel.TiDBCloud, hasTiDBCloudVersion(r.Path):
		return s.tidb.Answer(now, r)
	}
	return s.entra.Answer(now, r)
}

// NeedsChallenge reports whether TiDB Cloud would respond to a request only with a new nonce.
func (s *State) NeedsChallenge(now time.Time, r *kernel.Request) bool {
	return CloudOf(r.Path) == kernel.TiDBCloud && r.As == "" && !s.tidb.HasFreshNonce(now, r.Authorization)
}

// ValidatesOnly reports whether a request asks TiDB Cloud only for a validation.
func (s *State) ValidatesOnly(r *kernel.Request) bool {
	return CloudOf(r.Path) == kernel.TiDBCloud && s.tidb.ValidatesOnly(r)
}

// TiDBCloudError returns the body of an injected error in TiDB Cloud's selected format.
func (s *State) TiDBCloudError(status, code int, message string) []byte {
	return s.tidb.ErrorBody(status, code, message)
}

// NextEvent returns the time of the earliest pending event that clients can see the
// effect of, and false if there is none.
func (s *State) NextEvent() (time.Time, bool) { return s.kernel.NextEvent() }

// IssueToken issues an access token for an application, as the token endpoint does, and
// returns how long it is valid by the client's clock. ok is false if there is no such
// application.
func (s *State) IssueToken(now time.Time, clientID, audience string) (value string, lifetime time.Duration, ok bool) {
	return s.entra.IssueToken(now, clientID, audience)
}
