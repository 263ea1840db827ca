package bench

import (
	"context"
	"testing"
	"time"
)

func benchmarkFlow(b *testing.B, s *subject) {
	ctx := context.Background()
	b.ReportAllocs()
	for b.Loop() {
		if err := s.flow(ctx); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkPrivateEndpoint measures create + poll + get with the unmodified client.
func BenchmarkPrivateEndpoint(b *testing.B) {
	b.Run("simulator", func(b *testing.B) { benchmarkFlow(b, simulated(b)) })
	b.Run("canned", func(b *testing.B) { benchmarkFlow(b, cannedSubject(b)) })
	b.Run("armnetwork-fake", func(b *testing.B) { benchmarkFlow(b, fakeSubject(b)) })
	b.Run("armnetwork-full-fake", func(b *testing.B) { benchmarkFlow(b, fullFakeSubject(b)) })
}

// BenchmarkPrivateEndpointRatio measures the time of a flow as a multiple of the time of each
// baseline.
func BenchmarkPrivateEndpointRatio(b *testing.B) {
	var flows []func()
	for _, s := range []*subject{simulated(b), cannedSubject(b), fakeSubject(b), fullFakeSubject(b)} {
		flows = append(flows, func() {
			if err := s.flow(context.Background()); err != nil {
				b.Fatal(err)
			}
		})
	}
	took := inTurns(b, flows...)
	b.ReportMetric(took[0]/took[1], "x-canned")
	b.ReportMetric(took[0]/took[2], "x-fake")
	b.ReportMetric(took[0]/took[3], "x-full-fake")
}

// The comparison with the full fake is fair only if the client decodes the same resource from both.
func TestFullFakeReturnsTheSimulatorsResource(t *testing.T) {
	resourceOf := func(s *subject) string {
		if err := s.flow(t.Context()); err != nil {
			t.Fatal(err)
		}
		got, err := s.client.Get(t.Context(), group, "pe-1", nil)
		if err != nil {
			t.Fatal(err)
		}
		text, err := got.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	want, full, echoed := resourceOf(simulated(t)), resourceOf(fullFakeSubject(t)), resourceOf(fakeSubject(t))
	t.Logf("figure: the simulator's resource has %d bytes, and the echoed request has %d", len(want), len(echoed))
	if full != want {
		t.Errorf("the fake returns\n%s\nwant\n%s", full, want)
	}
}

// inTurns returns the seconds that each function takes. They take turns, so that other programs
// slow all of them down alike.
func inTurns(b *testing.B, functions ...func()) []float64 {
	took := make([]float64, len(functions))
	for b.Loop() {
		for i, f := range functions {
			start := time.Now()
			for range 10 {
				f()
			}
			took[i] += time.Since(start).Seconds()
		}
	}
	b.ReportMetric(0, "ns/op") // of all together: it says nothing
	return took
}
