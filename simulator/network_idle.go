package simulator

import (
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// CutKind determines how a client notices that the network has dropped an idle connection.
type CutKind string

// Azure drops idle connections in these ways. Private Link drops them after about 5 minutes
// (documented) and resets both sides (reported by users). A load balancer drops them after 4
// minutes by default, either silently or with a reset (documented).
const (
	// CutKindReset resets both sides immediately.
	CutKindReset CutKind = "reset"
	// CutKindResetLater resets the connection when the client next sends data.
	CutKindResetLater CutKind = "reset-later"
	// CutKindSilence discards all data. The client waits until its deadline, or until the
	// 15-minute TCP retransmission timeout of Linux.
	CutKindSilence CutKind = "silence"
)

// PossibleCutKinds returns all kinds.
func PossibleCutKinds() []CutKind {
	return []CutKind{CutKindReset, CutKindResetLater, CutKindSilence}
}

// CutIdleConnections drops the connections through private endpoints that have been idle for
// at least the given simulated time, and returns their number. Zero drops all open
// connections. An empty kind means [CutKindReset]. New connections are not affected. Use it to
// test whether an application's next query succeeds after an idle period.
//
// The simulator never drops idle connections automatically, because it cannot see TCP
// keepalives. For the same reason, a pool that relies only on keepalives loses its connections
// here although it would keep them in Azure.
//
// CutIdleConnections returns a [*CommandError] if idle is negative or the kind is unknown.
func (s *Simulator) CutIdleConnections(idle time.Duration, kind CutKind) (cut int, err error) {
	return door{Simulator: s}.cutIdleConnections(idle, kind)
}

func (d door) cutIdleConnections(idle time.Duration, kind CutKind) (cut int, err error) {
	if kind == "" {
		kind = CutKindReset
	}
	if idle < 0 || !slices.Contains(PossibleCutKinds(), kind) {
		return 0, &CommandError{
			Command: "CutIdleConnections", Status: http.StatusBadRequest, Found: fmt.Sprintf("idle time %v or kind %q is invalid", idle, kind),
			Remedy: fmt.Sprintf(`pass an idle time such as "4m" and one of the kinds %q`, PossibleCutKinds()),
		}
	}
	var idlers []*line
	d.locked(func(now time.Time) {
		for l := range d.lines {
			if l.idle(now) >= idle {
				delete(d.lines, l)
				idlers = append(idlers, l)
				if kind == CutKindReset {
					l.broken.Store(uintptr(syscall.ECONNRESET)) // before a driver can retry on another of them
				}
			}
		}
		if len(idlers) > 0 {
			cause := d.cause("CutIdleConnections")
			d.tell(now, cause.Command, cutArguments{backdoor.DurationText(idle), kind}, "")
			d.journal.changes([]kernel.Change{{Time: now, Cloud: kernel.None, Resource: counted(len(idlers), "idle connection", "idle connections"), From: "open", To: "cut by " + string(kind), Cause: cause}})
		}
	})
	for _, l := range idlers {
		if kind == CutKindReset {
			l.breakOff(syscall.ECONNRESET)
		} else {
			l.lose(kind)
		}
	}
	return len(idlers), nil
}

// cutArguments are the arguments of the CutIdleConnections command.
type cutArguments struct {
	Idle backdoor.DurationText `json:"idle,omitzero"`
	Kind CutKind               `json:"kind,omitzero"`
}

// cutResult is the result of the CutIdleConnections command.
type cutResult struct {
	Cut int `json:"cut"`
}
