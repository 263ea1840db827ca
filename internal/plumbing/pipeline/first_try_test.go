package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFirstTryTimeout(t *testing.T) {
	t.Parallel()
	const s = time.Second
	for name, test := range map[string]struct {
		left      time.Duration // 0 for no deadline
		responses []time.Duration
		want      time.Duration
	}{
		"no deadline":                   {0, []time.Duration{0}, 30 * s},
		"long deadline":                 {time.Hour, []time.Duration{0}, 30 * s},
		"two minutes":                   {120 * s, []time.Duration{0}, 6 * s},
		"two minutes, unknown link":     {120 * s, nil, 15 * s},
		"short deadline":                {10 * s, []time.Duration{0}, 5 * s},
		"slow link":                     {120 * s, []time.Duration{8 * s}, 32 * s},
		"slow link that has got faster": {120 * s, []time.Duration{8 * s, s, s}, 18 * s},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, timer := t.Context(), firstTryTimer{listRounds: 8}
				if test.left > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, test.left)
					defer cancel()
				}
				for _, took := range test.responses {
					timer.observe(took)
				}
				if got := timer.timeout(ctx); got != test.want {
					t.Errorf("got %v, want %v", got, test.want)
				}
			})
		})
	}
}
