package main

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// errorPause is the longest pause after an error that needs a person. The work queue's own backoff starts at
// milliseconds, which would use up the API key's rate limit.
const errorPause = 5 * time.Minute

// backoff chooses the pause after a call of Reconcile or ReconcileDisconnect. If a read keeps failing, as with a
// revoked key, the result's After can stay at a few seconds. backoff then waits for a quarter of the error's age,
// so that a brief error ends quickly and a lasting error costs few requests.
//
// The ages are kept in memory, so a restarted controller begins with short pauses. The zero value is ready to use.
type backoff struct {
	mu     sync.Mutex
	starts map[types.NamespacedName]errorStart
}

// errorStart is when an error first stopped the work on one spec of one object.
type errorStart struct {
	uid        types.UID
	generation int64
	time       time.Time
}

// pause records the outcome of a call, and returns how long to wait before the next. It never returns 0, which
// would mean "never" as RequeueAfter.
func (b *backoff) pause(object client.Object, result endpoint.Reconciliation, err error) time.Duration {
	switch {
	case err == nil:
		if result.Action != endpoint.ActionConfirm { // a throttled or unconfirmed call does not end an error
			b.forget(client.ObjectKeyFromObject(object))
		}
		return max(result.After, time.Millisecond)
	case transient(err), errors.Is(err, context.Canceled), result.After == 0:
		return cmp.Or(result.After, errorPause)
	case time.Since(result.Looked) < result.After:
		return result.After // the rate limit has postponed the read, and a longer pause could starve the object
	}
	return min(max(result.After, b.age(object)/4), errorPause)
}

// age returns how long the object's current spec has had an error. The first call starts the count.
func (b *backoff) age(object client.Object) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	key := client.ObjectKeyFromObject(object)
	if start, ok := b.starts[key]; ok && start.uid == object.GetUID() && start.generation == object.GetGeneration() {
		return time.Since(start.time)
	}
	if b.starts == nil {
		b.starts = map[types.NamespacedName]errorStart{}
	}
	b.starts[key] = errorStart{object.GetUID(), object.GetGeneration(), time.Now()}
	return 0
}

// forget resets an object's backoff. Call it when the object makes progress or is deleted.
func (b *backoff) forget(key types.NamespacedName) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.starts, key)
}

// transient reports whether an error can end without a person's help.
func transient(err error) bool {
	return errors.Is(err, endpoint.ErrTemporary) || errors.Is(err, context.DeadlineExceeded)
}
