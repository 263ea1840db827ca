package servertest

import (
	"context"
	"strings"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// deploy starts a worker with a data converter, and gives the client the same converter. Nil is the default.
func (w *world) deploy(data converter.DataConverter) (stop func()) {
	w.t.Helper()
	connection, err := client.NewLazyClient(client.Options{HostPort: w.server.address, Logger: quiet{}, DataConverter: data})
	w.must(err)
	w.t.Cleanup(connection.Close)
	w.fleets = temporal.NewClient(connection, queue, &temporal.ClientOptions{Config: quick(), DataConverter: data})
	return w.sharedWorker(connection)
}

// compressing stands for a converter with a new encryption key. The default converter cannot decode its payloads.
func compressing() converter.DataConverter {
	return converter.NewCodecDataConverter(converter.GetDefaultDataConverter(), converter.NewZlibCodec(converter.ZlibCodecOptions{AlwaysEncode: true}))
}

// rollBackCodec deploys a codec, lets a step finish and makes calls. It then terminates the workflow and removes the codec.
func (w *world) rollBackCodec(ctx context.Context, calls func()) (stop func()) {
	w.t.Helper()
	plain := w.fleets
	stop = w.deploy(compressing())
	steps := w.until(ctx, func(s temporal.Status) bool { return s.Working == 0 }).Steps
	w.must(plain.LookNow(ctx, key))
	w.until(ctx, func(s temporal.Status) bool { return s.Steps > steps })
	calls()
	w.terminate(ctx, key)
	stop()
	return w.deploy(nil)
}

func TestCodecRollbackThatHidesACallFailsTheRestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	specs := w.specs(1, 4)
	stop := w.deploy(nil)
	w.must(w.fleets.Set(ctx, key, specs[:3]...))
	w.until(ctx, ready(3))
	stop()
	stop = w.rollBackCodec(ctx, func() {
		w.must(w.fleets.Remove(ctx, key, specs[0].ID()))
		w.must(w.fleets.Release(ctx, key, specs[1].ID()))
		w.must(w.fleets.Set(ctx, key, specs[3]))
		w.until(ctx, ready(2))
	})
	writes := w.writes()

	err := w.fleets.Set(ctx, key)
	for _, want := range []string{"could replay only 1 of 4 changes", "every codec and encryption key", "under a new fleet key"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want an error with %q", err, want)
		}
	}

	// One way out is a new fleet key.
	w.must(w.fleets.Set(ctx, "successor", specs[2:]...))
	w.untilOf(ctx, "successor", ready(2))
	w.terminate(ctx, "successor")

	// The other is to restore the codec.
	stop()
	w.deploy(compressing())
	w.must(w.restartAndResume(ctx, key))
	w.until(ctx, ready(2))
	w.has(ctx, key, "tidb-2", "tidb-3")
	if w.check(3); w.writes() != writes {
		t.Errorf("the recoveries sent %d changes, want none", w.writes()-writes)
	}
}

func TestCodecRollbackThatHidesNoSuccessfulEditRecovers(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	specs := w.specs(1, 3)
	stop := w.deploy(nil)
	w.must(w.fleets.Set(ctx, key, specs[0]))
	w.must(w.fleets.Remove(ctx, key, specs[1].ID()))
	w.must(w.fleets.Release(ctx, key, specs[2].ID()))
	w.until(ctx, ready(1))
	w.sendAs(ctx, failsBeforeHandler, temporal.UpdateRemove, []temporal.EndpointID{specs[0].ID()})
	w.sendAs(ctx, delayed, temporal.UpdateRemove, []temporal.EndpointID{specs[0].ID()})
	stop()
	w.rollBackCodec(ctx, func() {
		w.must(w.fleets.LookNow(ctx, key))
		w.must(w.fleets.Pause(ctx, key))
	})
	w.must(w.fleets.Set(ctx, key))
	w.has(ctx, key, "tidb-0")
}
