package simulator_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// through opens a connection through the endpoint and reads the greeting.
func (b *dataPath) through(t *testing.T) net.Conn {
	t.Helper()
	conn, err := b.dial(t, b.network, net.JoinHostPort(b.host, "4000"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if _, err := bufio.NewReader(conn).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return conn
}

// A connection that is cut ends in the way that was asked for: a program that waits for
// data, one that sends some, and one that has a deadline.
func TestCutIdleConnections(t *testing.T) {
	t.Parallel()
	reads := func(conn net.Conn) error {
		_, err := conn.Read(make([]byte, 1))
		return err
	}
	for kind, want := range map[simulator.CutKind]struct {
		atOnce, writes error // what a read returns by itself, and what a write does
		answer         error // what a read returns after the write
		after          time.Duration
	}{
		simulator.CutKindReset:      {atOnce: syscall.ECONNRESET, writes: syscall.ECONNRESET, answer: syscall.ECONNRESET},
		simulator.CutKindResetLater: {atOnce: os.ErrDeadlineExceeded, answer: syscall.ECONNRESET},
		simulator.CutKindSilence:    {atOnce: os.ErrDeadlineExceeded, answer: syscall.ETIMEDOUT, after: 924600 * time.Millisecond},
	} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				b := newDataPath(t)
				b.activate()
				conn, waiting := b.through(t), b.through(t)
				met := make(chan error, 1)
				if err := waiting.SetDeadline(time.Now().Add(time.Hour)); err != nil {
					t.Fatal(err)
				}
				go func() { met <- reads(waiting) }()
				time.Sleep(4 * time.Minute)
				busy := b.through(t)
				if cut, err := b.sim.CutIdleConnections(4*time.Minute, kind); cut != 2 || err != nil {
					t.Fatalf("%d are cut, %v, want the 2 that were idle", cut, err)
				}
				if err := <-met; !errors.Is(err, want.atOnce) {
					t.Errorf("who waits for data meets %v, want %v", err, want.atOnce)
				}
				start := time.Now()
				if _, err := conn.Write([]byte("hello\n")); !errors.Is(err, want.writes) {
					t.Errorf("who writes meets %v, want %v", err, want.writes)
				}
				if err := reads(conn); !errors.Is(err, want.answer) || time.Since(start) != want.after {
					t.Errorf("who waits for an answer meets %v after %v, want %v after %v", err, time.Since(start), want.answer, want.after)
				}
				if _, err := conn.Write([]byte("hello\n")); !errors.Is(err, want.answer) {
					t.Errorf("who writes again meets %v, want %v", err, want.answer)
				}
				_, _ = fmt.Fprintln(busy, "hello")
				if line, err := bufio.NewReader(busy).ReadString('\n'); line != "hello\n" || err != nil {
					t.Errorf("the connection that was not idle: %q, %v", line, err)
				}
				if _, err := b.sim.CutIdleConnections(0, kind); err != nil {
					t.Fatal(err)
				}
				for _, want := range []string{"2 idle connections", "1 idle connection"} {
					if journal := b.sim.Journal().String(); !strings.Contains(journal, want+": open -> cut by "+string(kind)) {
						t.Errorf("the journal does not have %q:\n%s", want, journal)
					}
				}
			})
		})
	}
}

// A program can always close what was cut, and nothing is cut twice.
func TestCutConnectionsClose(t *testing.T) {
	t.Parallel()
	for _, kind := range append(simulator.PossibleCutKinds(), "") {
		synctest.Test(t, func(t *testing.T) {
			b := newDataPath(t)
			b.activate()
			conn := b.through(t)
			for _, want := range []int{1, 0} {
				if cut, err := b.sim.CutIdleConnections(0, kind); cut != want || err != nil {
					t.Errorf("%q cuts %d, %v, want %d", kind, cut, err, want)
				}
			}
			ended := make(chan error, 1)
			go func() {
				_, err := conn.Read(make([]byte, 1))
				ended <- err
			}()
			synctest.Wait()
			_ = conn.Close()
			if err := <-ended; err == nil {
				t.Errorf("%q: a read of a closed connection succeeds", kind)
			}
			if _, err := conn.Write([]byte("x")); err == nil {
				t.Errorf("%q: a write to a closed connection succeeds", kind)
			}
		})
	}
}

func TestCutRefused(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	for _, test := range []struct {
		idle time.Duration
		kind simulator.CutKind
	}{{-1, simulator.CutKindReset}, {0, "scissors"}} {
		var refused *simulator.CommandError
		if _, err := sim.CutIdleConnections(test.idle, test.kind); !errors.As(err, &refused) || refused.Status != 400 || !strings.Contains(refused.Remedy, "silence") {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

// stuck is a connection whose Close waits for the other side, as TLS does if the other
// side does not read.
type stuck struct {
	net.Conn
	release <-chan struct{}
}

func (s stuck) Close() error {
	<-s.release
	return s.Conn.Close()
}

// A connection that is slow to close delays neither the end of its endpoint nor the
// program that reads from it.
func TestSlowCloseHoldsUpNobody(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	defer close(release)
	sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual(), Backend: func(context.Context, simulator.Destination) (net.Conn, error) {
		near, far := net.Pipe()
		t.Cleanup(func() { _ = far.Close() })
		return stuck{near, release}, nil
	}})
	cluster, subnet := sim.AddCluster(simulator.Cluster{}), sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	if _, err := endpointsClient(t, sim).BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(subnet, cluster.ServiceID), nil); err != nil {
		t.Fatal(err)
	}
	sim.Advance(time.Hour)
	id := sim.Snapshot().PrivateEndpoints[0].ID
	accept(t, sim, cluster, id)
	sim.Advance(time.Hour)
	conn, err := sim.Network(subnet).DialContext(t.Context(), "tcp", "10.0.0.4:4000")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{}, 2)
	go func() {
		_, _ = conn.Read(make([]byte, 1)) // until the line is cut
		ended <- struct{}{}
	}()
	go func() {
		if err := sim.DisconnectConnection(id); err != nil {
			t.Error(err)
		}
		ended <- struct{}{}
	}()
	for range 2 {
		select {
		case <-ended:
		case <-time.After(3 * time.Minute):
			t.Fatal("a connection that does not close holds up its endpoint or its reader")
		}
	}
}
