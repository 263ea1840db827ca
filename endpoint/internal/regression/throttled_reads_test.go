package regression

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// throttledTwice returns a client whose reads of the testbed's endpoint succeed a number of times. Azure
// then throttles one read for 15 seconds, and the next read for nine minutes. The channel is closed
// when the nine minutes begin.
func (w testbed) throttledTwice(skip int) (*endpoint.Client, <-chan struct{}) {
	reads, begun := 0, make(chan struct{})
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if !readsEndpoint(r, w.Spec) {
			return w.Simulator.Do(r)
		}
		reads++
		switch n := reads - skip; {
		case n == 1:
			return tooMany(r, "15")
		case n >= 3 && n < 12:
			if n == 3 {
				close(begun)
			}
			return tooMany(r, "60")
		}
		return w.Simulator.Do(r)
	}), begun
}

// Azure throttles the last reads before the replacement of a Failed endpoint that has a custom interface
// name. Meanwhile, an operator disconnects the endpoint and connects it again. The replacement must
// not delete the working endpoint.
func TestThrottledReplacementSparesARepairedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const confirmingReads = 7
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		spec := w.failAcceptance()
		client, throttled := w.throttledTwice(confirmingReads)
		done := make(chan error, 1)
		go func() {
			_, err := client.Connect(t.Context(), spec, nil)
			done <- err
		}()
		<-throttled
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		repaired := w.connect(w.Spec)
		if !w.works(repaired) || w.deletions() != 2 {
			t.Fatal("the repair did not end while Azure was throttling")
		}
		if err := <-done; !w.works(repaired) {
			t.Errorf("Connect has deleted the repaired, working endpoint, and returns %v", err)
		} else {
			check(t, err)
		}
	})
}

// Azure throttles the reads of a Disconnect whose spec has a static IP address. Meanwhile, the endpoint is
// removed, and three minutes later somebody connects one with the same name and another address. The
// registration that was read before the throttling does not prove that address, so Disconnect must spare it.
func TestThrottledDisconnectSparesASuccessorWithAnotherAddress(t *testing.T) {
	t.Parallel()
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = nic
			ours := w.Spec
			ours.PrivateIPAddress = "10.0.0.99"
			w.connect(ours)
			client, throttled := w.throttledTwice(0)
			done := make(chan error, 1)
			go func() { done <- client.Disconnect(t.Context(), ours, nil) }()
			<-throttled
			deleted := time.Now()
			check(t, w.process().Disconnect(t.Context(), ours, nil))
			time.Sleep(time.Until(deleted.Add(3 * time.Minute)))
			theirs := w.connect(w.Spec)
			if !w.works(theirs) || w.deletions() != 2 {
				t.Fatal("the new endpoint did not work while Azure was throttling")
			}
			err := <-done
			wantNilOr(t, err, endpoint.ErrMismatch)
			if !w.works(theirs) {
				t.Errorf("Disconnect for %s has deleted the working endpoint at %s, and returns %v", ours.PrivateIPAddress, theirs.PrivateIPAddress, err)
			}
		})
	}
}
