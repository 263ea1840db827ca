package regression

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Terraform has re-created an endpoint at another address, and Connect uses its only replacement to delete
// the old registration. The response is lost, and the retries are throttled. Meanwhile,
// somebody accepts the endpoint in the console, and that acceptance fails. Connect must keep the endpoint
// and report ErrUnusable, as it does when the response arrives.
func TestLostUnregistrationCountsAsAReplacement(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, old, theirs := w.recreateAtAnotherAddress()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			accepted := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if !accepted && w.stateOf(old) == "" {
					accepted = true
					w.register(spec, recreatedAddress)
				}
				deletes := lost && r.Method == http.MethodDelete && strings.HasSuffix(r.URL.Path, old)
				if deletes && w.stateOf(old) != "ACTIVE" {
					return tooMany(r, "60")
				}
				response, err := w.Simulator.Do(r)
				if deletes && err == nil && response.StatusCode == http.StatusOK {
					return answer(r, http.StatusGatewayTimeout, `{"code":504,"message":"timeout"}`)
				}
				return response, err
			})
			_, err := client.Connect(t.Context(), spec, nil)
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted Terraform's endpoint in a second replacement")
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
}

// Connect uses its only replacement to delete a failed endpoint, and a gateway reports a timeout for that
// deletion. An operator finishes the repair by hand, and that acceptance fails too. Connect must not delete
// a second endpoint.
func TestLostDeletionCountsAsAReplacement(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.failAcceptance()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			var theirs string
			deletions, repaired := 0, make(chan struct{})
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if r.Method != http.MethodDelete || r.URL.Host != "management.azure.com" {
					return response, err
				}
				if deletions++; deletions > 1 {
					return response, err
				}
				go func() {
					defer close(repaired)
					w.unregister()
					created := w.createInAzure(spec, w.ServiceID)
					theirs = created.NetworkInterfaceID
					w.register(spec, created.PrivateIPAddress)
				}()
				if lost {
					return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"timeout"}}`)
				}
				return response, err
			})
			_, err := client.Connect(t.Context(), spec, nil)
			<-repaired
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs {
				t.Errorf("with MaxReplacements 1, Connect has deleted %d private endpoints", deletions)
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
}

// Connect deletes a rejected endpoint, and Azure then throttles it. Meanwhile, somebody else creates and
// accepts the new endpoint, and that acceptance fails. Connect may replace twice, so it must succeed.
func TestReplacementContinuesAfterAnotherProgramsAcceptanceFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 2
		w.connect(spec)
		check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
		check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			azure := r.URL.Host == "management.azure.com"
			if azure && time.Now().Before(until) {
				return tooMany(r, "60")
			}
			if azure && r.Method == http.MethodDelete && until.IsZero() {
				until = time.Now().Add(150 * time.Second)
				time.AfterFunc(15*time.Second, func() { w.connectByHand(spec) })
			}
			return w.Simulator.Do(r)
		})
		_, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
	})
}

// Connect uses its only replacement to delete a rejected endpoint, and the response takes 50 seconds.
// Meanwhile, Terraform creates the endpoint again, and that connection is rejected too. Connect must keep the
// second endpoint and report ErrUnusable, whether or not the response is a gateway's timeout.
func TestRejectedSuccessorNeedsAnotherReplacement(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"the response arrives": false, "the response is lost": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.connect(spec)
			check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			time.Sleep(time.Hour)
			deletions := 0
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if r.Method != http.MethodDelete || r.URL.Host != "management.azure.com" {
					return response, err
				}
				if deletions++; deletions > 1 {
					return response, err
				}
				time.Sleep(15 * time.Second)
				w.startCreating(spec)
				time.Sleep(35 * time.Second)
				check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
				if lost {
					return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"timeout"}}`)
				}
				return response, err
			})
			_, err := client.Connect(t.Context(), spec, nil)
			if deletions > 1 {
				t.Errorf("with MaxReplacements 1, Connect has deleted %d private endpoints", deletions)
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
}

// Terraform has re-created an endpoint at another address, and Connect uses its only replacement to delete the
// old registration. The response is lost, and the retries are throttled. Meanwhile, somebody accepts the
// endpoint in the console, and that acceptance fails. One read of Azure then misses the endpoint. That read must
// not give the replacement back.
func TestOneMissedReadDoesNotRefundAReplacement(t *testing.T) {
	t.Parallel()
	for name, missed := range map[string]bool{"correct reads": false, "one missed read": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, old, theirs := w.recreateAtAnotherAddress()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			accepted := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if !accepted && w.stateOf(old) == "" {
					accepted = true
					if w.register(spec, recreatedAddress); missed {
						w.missOnce(spec)
					}
				}
				deletes := r.Method == http.MethodDelete && strings.HasSuffix(r.URL.Path, old)
				if deletes && w.stateOf(old) != "ACTIVE" {
					return tooMany(r, "60")
				}
				response, err := w.Simulator.Do(r)
				if deletes && err == nil && response.StatusCode == http.StatusOK {
					return answer(r, http.StatusGatewayTimeout, `{"code":504,"message":"timeout"}`)
				}
				return response, err
			})
			_, err := client.Connect(t.Context(), spec, nil)
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted Terraform's endpoint in a second replacement")
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
}

// Terraform has re-created an endpoint at another address, and Connect uses its only replacement to delete the
// old registration. While TiDB Cloud deletes it, the new endpoint's connection is rejected. Deleting that
// endpoint would be a second replacement, so Connect must keep it and report ErrUnusable.
func TestRejectionDuringAnUnregistrationNeedsAnotherReplacement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, old, theirs := w.recreateAtAnotherAddress()
		rejected := false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if !rejected && w.stateOf(old) == "DELETING" {
				rejected = true
				check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			}
			return w.Simulator.Do(r)
		})
		_, err := client.Connect(t.Context(), spec, nil)
		if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Error("Connect has deleted Terraform's endpoint in a second replacement")
		}
		if !errors.Is(err, endpoint.ErrUnusable) {
			t.Errorf("got %v, want ErrUnusable", err)
		}
	})
}

// Connect uses its only replacement, and the acceptance of the new endpoint fails too. The error must not
// advise the caller to set MaxReplacements, which is already set.
func TestErrorAfterTheLastReplacementDoesNotAskToEnableReplacements(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
		_, err := w.process().Connect(t.Context(), spec, nil)
		if !errors.Is(err, endpoint.ErrUnusable) || w.deletions() != 2 {
			t.Fatalf("got %v after %d deletions, want ErrUnusable after one in each cloud", err, w.deletions())
		}
		if strings.Contains(err.Error(), "set Spec.MaxReplacements") {
			t.Errorf("the error reads as if no replacement had been allowed or made: %v", err)
		}
	})
}
