package endpoint

import (
	"errors"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
)

// FleetSetback describes a problem in a cloud that blocks members of a fleet: throttling, an outage or
// a rejected credential. The zero value means that there is no such problem.
type FleetSetback struct {
	// Since is when the problem began.
	Since time.Time `json:",omitzero"`
	// Until is when the fleet will retry. It is zero while a request is in progress.
	Until time.Time `json:",omitzero"`
	// Members is the number of blocked members.
	Members int `json:",omitempty"`
	// Found is the cloud's last error message. Do not depend on its wording.
	Found string `json:",omitempty"`
}

// setback is a problem that blocks all members that use a cloud: a rejected credential, an outage or
// throttling. The zero value means that there is none.
type setback struct {
	Origin     Origin
	Credential bool `json:",omitempty"`
}

func setbackOf(err error) setback {
	credential := errors.Is(err, ErrAuthentication)
	if !credential && !errors.Is(err, ErrTemporary) {
		return setback{}
	}
	return setback{originOf(err), credential}
}

// originOf returns the cloud of an error, or of the first of several joined errors. A decoded error
// has lost its joined errors, so TiDB Cloud is assumed, because it is read first.
func originOf(err error) Origin {
	var typed *Error
	for errors.As(err, &typed) {
		if typed.Origin != "" {
			return typed.Origin
		}
		err = typed.Err
	}
	return OriginTiDBCloud
}

// metSetback is the start and the last message of a current setback.
type metSetback struct {
	Since time.Time
	Found string `json:",omitempty"`
}

// meet records an error if it is a setback. TiDB Cloud's rate limit counts only if the server
// responded with 429, because a busy fleet reaches its own limiter every minute.
func (f *fleet) meet(err error, now time.Time) setback {
	met := setbackOf(err)
	if selfLimited(err) || met == (setback{}) {
		return setback{}
	}
	before, known := f.met[met.Origin]
	if !known {
		before.Since = now
	}
	f.met[met.Origin] = metSetback{before.Since, found(err)}
	return met
}

// selfLimited reports whether the client's own rate limiter held back a request to TiDB Cloud.
func selfLimited(err error) bool {
	var reply *azcore.ResponseError
	_, limited := limitedUntil(err)
	return limited && !errors.As(err, &reply)
}

// struggles returns the setback that the member encountered in its last step and is still retrying.
func (f *fleet) struggles(m *member, now time.Time) setback {
	switch {
	case m.blind():
		return f.meet(m.Trouble.err, now)
	case m.Refused.err != nil:
		return f.meet(m.Refused.err, now)
	case !m.Refused.IsZero():
		return m.Met // a successful read does not mean that the write will succeed
	}
	return setback{}
}

// awaits returns the cloud that blocks a member, or "", and the time of the next attempt.
func (f *fleet) awaits(m *member, trials map[setback]trial, now time.Time) (Origin, time.Time) {
	_, refused := f.met[OriginTiDBCloud]
	switch {
	case m.Resting:
		return m.Met.Origin, trials[m.Met].due
	case refused && m.cloud == toRead && f.unlisted <= maxUnlisted && f.relist.After(now):
		return OriginTiDBCloud, f.relist
	case (m.cloud == inAzure || m.rechecks()) && f.paused[m.spec.EndpointID.SubscriptionID].After(now):
		return OriginAzure, f.paused[m.spec.EndpointID.SubscriptionID]
	case refused && f.limited.After(now) && m.asksTiDBCloud():
		return OriginTiDBCloud, f.limited
	}
	return m.Met.Origin, later(m.Due, now)
}

// setbacks returns the current setback of each cloud, and forgets the setbacks that have ended.
func (f *fleet) setbacks(trials map[setback]trial, now time.Time) map[Origin]FleetSetback {
	all := map[Origin]FleetSetback{}
	for _, m := range f.members {
		origin, until := f.awaits(m, trials, now)
		if origin == "" {
			continue
		}
		one := all[origin]
		if one.Members++; one.Until.IsZero() || !until.IsZero() && until.Before(one.Until) {
			one.Until = until
		}
		all[origin] = one
	}
	for _, origin := range PossibleOriginValues() {
		one, held := all[origin]
		if !held {
			delete(f.met, origin)
			continue
		}
		if _, known := f.met[origin]; !known {
			f.met[origin] = metSetback{Since: now}
		}
		one.Since, one.Found = f.met[origin].Since, f.met[origin].Found
		all[origin] = one
	}
	return all
}
