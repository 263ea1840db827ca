package simulator_test

import (
	"context"
	"errors"
	"net"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// bufferedConn is a backend's connection that is slow to close. Its reads and writes never wait or fail.
type bufferedConn struct {
	net.Conn
	onWrite func()
}

func (bufferedConn) Read(p []byte) (int, error) { return len(p), nil }

func (c bufferedConn) Write(p []byte) (int, error) {
	c.onWrite()
	return len(p), nil
}

func bufferedBackend(onWrite func()) simulator.Backend {
	return func(context.Context, simulator.Destination) (net.Conn, error) {
		conn, _ := net.Pipe()
		return bufferedConn{conn, onWrite}, nil
	}
}

func addActiveEndpoint(t *testing.T, sim *simulator.Simulator, subnet string) (id string) {
	t.Helper()
	id, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: subnet})
	if err != nil {
		t.Fatal(err)
	}
	return id
}

func dialFirstEndpoint(t *testing.T, sim *simulator.Simulator, subnet string) net.Conn {
	t.Helper()
	conn, err := sim.Network(subnet).DialContext(t.Context(), "tcp", "10.0.0.4:4000")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func TestNoBytePassesACutConnection(t *testing.T) {
	t.Parallel()
	cutBy := func(kind simulator.CutKind) func(*simtest.World, string) error {
		return func(w *simtest.World, _ string) error {
			_, err := w.Sim.CutIdleConnections(0, kind)
			return err
		}
	}
	for name, test := range map[string]struct {
		cut         func(w *simtest.World, endpointID string) error
		write, read error
	}{
		"reset":       {cutBy(simulator.CutKindReset), syscall.ECONNRESET, syscall.ECONNRESET},
		"reset-later": {cutBy(simulator.CutKindResetLater), nil, syscall.ECONNRESET},
		"silence":     {cutBy(simulator.CutKindSilence), nil, syscall.ETIMEDOUT},
		"rejection": {
			func(w *simtest.World, id string) error { return w.Sim.RejectConnection(id, "") }, syscall.ECONNRESET, syscall.ECONNRESET,
		},
		"disconnection": {
			func(w *simtest.World, id string) error { return w.Sim.DisconnectConnection(id) }, syscall.ECONNRESET, syscall.ECONNRESET,
		},
		"deletion": {func(w *simtest.World, id string) error {
			w.Must("DELETE", id, "")
			w.Sim.Advance(time.Hour)
			return nil
		}, syscall.ECONNRESET, syscall.ECONNRESET},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := simtest.With(t, &simulator.Options{Backend: bufferedBackend(func() { t.Error("the write reached the backend") })})
				id := addActiveEndpoint(t, w.Sim, w.Subnet)
				conn := dialFirstEndpoint(t, w.Sim, w.Subnet)
				if err := test.cut(w, id); err != nil {
					t.Fatal(err)
				}
				if n, err := conn.Write([]byte("x")); !errors.Is(err, test.write) || (n == 1) != (err == nil) {
					t.Errorf("Write = %d, %v; want the error %v", n, err, test.write)
				}
				synctest.Wait()
				w.Sim.Advance(time.Hour)
				if n, err := conn.Read(make([]byte, 1)); n != 0 || !errors.Is(err, test.read) {
					t.Errorf("Read = %d, %v; want 0, %v", n, err, test.read)
				}
			})
		})
	}
}

// A driver repeats a failed write, so the backend would run the statement twice.
func TestDeliveredWriteSucceedsDespiteACut(t *testing.T) {
	t.Parallel()
	for _, kind := range simulator.PossibleCutKinds() {
		var w *simtest.World
		cut := 0
		w = simtest.With(t, &simulator.Options{Backend: bufferedBackend(func() { cut, _ = w.Sim.CutIdleConnections(0, kind) })})
		addActiveEndpoint(t, w.Sim, w.Subnet)
		if n, err := dialFirstEndpoint(t, w.Sim, w.Subnet).Write([]byte("INSERT")); n != 6 || err != nil || cut != 1 {
			t.Errorf("%s: Write = %d, %v during %d cuts; want 6, nil during 1", kind, n, err, cut)
		}
	}
}

// This test needs a running clock, so that a write can be later than the start of the cut.
func TestZeroIdleTimeCutsBusyConnections(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Speed(1000), Backend: bufferedBackend(func() {})})
	sim.AddCluster(simulator.Cluster{})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	addActiveEndpoint(t, sim, subnet)
	for attempt := range 100 {
		conn, started := dialFirstEndpoint(t, sim, subnet), make(chan struct{})
		var writer sync.WaitGroup
		writer.Go(func() {
			close(started)
			for range 10_000 {
				if _, err := conn.Write([]byte("x")); err != nil {
					return
				}
			}
		})
		<-started
		cut, err := sim.CutIdleConnections(0, simulator.CutKindReset)
		writer.Wait()
		if cut != 1 || err != nil {
			t.Fatalf("attempt %d: CutIdleConnections = %d, %v; want 1", attempt, cut, err)
		}
	}
}
