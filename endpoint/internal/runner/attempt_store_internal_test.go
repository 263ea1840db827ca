package runner

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
)

func TestAttemptStoreDropsOnlyAbandonedAttempts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const abandoned, current = 1000, 2000
		var store attemptStore
		put := func(prefix string, n int) {
			for i := range n {
				store.put(fmt.Sprint(prefix, i), storedAttempt{attempt: new(attempt), followed: time.Now()})
			}
		}
		put("abandoned", abandoned)
		time.Sleep(decide.ResumeWithin)
		put("current", current)
		if len(store.last) != current || store.take("current0").attempt == nil {
			t.Errorf("got %d attempts, want the %d current ones", len(store.last), current)
		}
	})
}
