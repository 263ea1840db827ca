package cli

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestEstimateForAReservedNameMatchesTheWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.play("> sim InjectFault method=PUT status=409 code=PrivateEndpointAlreadyExists times=-1\n")
		start := time.Now()
		log := s.piped("connect orders --timeout 1h").log
		s.equal(30*time.Minute, time.Since(start).Truncate(5*time.Minute))
		if !strings.Contains(log, "retrying for up to 30 minutes") || strings.Contains(log, "2 minutes") {
			t.Errorf("want only the estimate of 30 minutes:\n%s", log)
		}
	})
}
