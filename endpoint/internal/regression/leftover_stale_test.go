package regression

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure carries out the deletion, but its reads still show the endpoint when Disconnect ends. The
// error must not say that nothing was deleted, because only the registration remains.
func TestErrorAfterAnAcceptedDeletionWhileAzureLags(t *testing.T) {
	t.Parallel()
	requireTruth := func(w testbed, err error) {
		w.t.Helper()
		now := w.Simulator.Snapshot()
		if err == nil || len(now.PrivateEndpoints) != 0 || len(now.Connections) != 1 {
			w.t.Fatalf("the removal did not stop halfway: %v", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") || !strings.Contains(err.Error(), now.Connections[0].ID) {
			w.t.Errorf("only the registration remains, but the error is: %v", err)
		}
	}
	lagging := func(t *testing.T) testbed {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		return w
	}
	bubble(t, "the context ends", func(t *testing.T) {
		w := lagging(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		requireTruth(w, w.process().Disconnect(ctx, w.Spec, nil))
	})
	bubble(t, "TiDB Cloud goes down", func(t *testing.T) {
		w, deleted := lagging(t), false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if deleted && strings.Contains(r.URL.Host, "tidbapi") {
				return answer(r, http.StatusServiceUnavailable, `{"code":14,"message":"unavailable"}`)
			}
			deleted = deleted || r.Method == http.MethodDelete
			return w.Simulator.Do(r)
		})
		requireTruth(w, client.Disconnect(t.Context(), w.Spec, nil))
	})
}

// activeService waits for the endpoint service of a spec and returns it.
func (w testbed) activeService(spec endpoint.Spec) privatelink.Service {
	w.t.Helper()
	service, err := w.process().Service(w.t.Context(), spec.NodeGroup, nil)
	check(w.t, err)
	check(w.t, service.WaitUntilActive(w.t.Context(), nil))
	id, err := privatelink.ParsePrivateLinkServiceID(service.Snapshot().ResourceID)
	check(w.t, err)
	return id
}

// Azure accepts the deletion of an endpoint that is being replaced, but its reads still show the
// endpoint when the context ends. The error must not say that nothing was deleted.
func TestErrorOfAReplacementWhileAzureLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		spec := w.failAcceptance()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		_, err := w.process().Connect(ctx, spec, nil)
		if err == nil || len(w.Simulator.Snapshot().PrivateEndpoints) != 0 {
			t.Fatalf("the replacement did not stop halfway: %v", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") {
			t.Errorf("the private endpoint was deleted, but the error is: %v", err)
		}
	})
}

// Disconnect is still confirming that a connection is Rejected when one read misses the private endpoint
// and the context ends. No deletion was sent, so the error must not say that the endpoint is deleted.
func TestErrorAfterOneMissedReadClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 62*time.Second)
		defer cancel()
		time.AfterFunc(45*time.Second, func() { w.missOnce(w.Spec) })
		err := w.process().Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.DeadlineExceeded) || w.deletions() > 0 {
			t.Fatalf("got %v after %d deletions, want a timeout before any deletion", err, w.deletions())
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	})
}

// Azure reports that the deletion has failed, the next read misses the private endpoint, and then Azure
// is unavailable. The error must not say that the endpoint is deleted.
func TestErrorAfterAFailedDeletionAndAMissedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		var sent, missed bool
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			sent = sent || r.Method == http.MethodDelete
			switch {
			case !sent || !readsEndpoint(r, w.Spec):
				return w.Simulator.Do(r)
			case missed:
				return answer(r, http.StatusServiceUnavailable, `{"error":{"code":"ServiceUnavailable","message":"try later"}}`)
			}
			missed = true
			return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
		})
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrTemporary) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a temporary error and a remaining endpoint", err)
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	})
}

// The API key loses its role just after Disconnect has deleted the private endpoint. The caller tries
// again while Azure's reads lag. The second error must not say that the connection still works.
func TestRepeatedDisconnectDoesNotCallADeletedEndpointWorking(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		replica, denied := w.rememberReady(), false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			azure := strings.HasPrefix(r.URL.Path, "/subscriptions/")
			denied = denied || azure && r.Method == http.MethodDelete
			if body, ok := replica.bodies[r.URL.String()]; ok && azure && r.Method == http.MethodGet && time.Now().Before(replica.until) {
				return answer(r, http.StatusOK, body)
			}
			if denied && !azure && r.Method != http.MethodGet {
				return answer(r, http.StatusForbidden, `{"code":403,"message":"permission denied"}`)
			}
			return w.Simulator.Do(r)
		})
		start := time.Now()
		if err := client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrPermission) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Fatal("the first call did not stop halfway:", err)
		}
		replica.lagFor(90*time.Second - time.Since(start))
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("the second call was not denied:", err)
		}
		if strings.Contains(err.Error(), "still works") {
			t.Error("the client has deleted the private endpoint, but says:", err)
		}
	})
}

// A cluster was deleted, and Azure has an outage from the moment that Disconnect tries to delete the
// cluster's endpoint. The error must not say that the private endpoint has been deleted.
func TestErrorOfADeletedClustersRemovalDuringAnOutage(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]int{"outage": http.StatusServiceUnavailable, "throttling": http.StatusTooManyRequests} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			key := w.Simulator.Account().APIKey
			request, err := http.NewRequest(http.MethodDelete, "https://dedicated.tidbapi.com/v1beta1/clusters/"+w.Spec.NodeGroup.Cluster, http.NoBody)
			check(t, err)
			response, err := (&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: w.Simulator}).RoundTrip(request)
			check(t, err)
			check(t, response.Body.Close())
			time.Sleep(time.Hour)

			down := false
			err = w.client(key, func(r *http.Request) (*http.Response, error) {
				if down = down || r.Method == http.MethodDelete; down && strings.HasPrefix(r.URL.Path, "/subscriptions/") {
					return answer(r, status, `{"error":{"code":"ServerBusy","message":"try again later"}}`)
				}
				return w.Simulator.Do(r)
			}).Disconnect(t.Context(), w.Spec, nil)
			if !errors.Is(err, endpoint.ErrTemporary) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
				t.Fatal("the deletion did not fail as planned:", err)
			}
			if strings.Contains(err.Error(), "the private endpoint has been deleted") {
				t.Error("the private endpoint remains, but the error is:", err)
			}
		})
	}
}

// Disconnect runs out of time just after an acceptance that TiDB Cloud's reads do not show yet. The error
// must not state that the endpoint has no registration.
func TestInterruptedDisconnectDoesNotDenyAnUnlistedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		w.acceptInterrupted()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err := w.Client.Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal("Disconnect was not interrupted:", err)
		}
		if time.Sleep(time.Hour); w.registrations() > 0 && strings.Contains(err.Error(), "is not registered") {
			t.Error("the registration remains, but the error is:", err)
		}
	})
}

// An endpoint is disconnected right after its creation. Azure accepts the deletion and then fails it, while
// a lagging replica shows neither the operation nor the endpoint. Disconnect runs out of time during its
// confirmation, and its error must not say that the private endpoint is deleted.
func TestInterruptedConfirmationClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		created, deleted := time.Now(), false
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			deleted = deleted || r.Method == http.MethodDelete
			if deleted && readsEndpoint(r, w.Spec) && time.Since(created) < 115*time.Second {
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
			}
			return w.Simulator.Do(r)
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		if time.Sleep(time.Hour); !errors.Is(err, endpoint.ErrInterrupted) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want an interruption and a remaining endpoint", err)
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	})
}

// An endpoint is disconnected just after its acceptance, while Azure lags. The deletion fails, its operation
// is too new to be read, and the next read is older than the endpoint. The deadline passes while TiDB Cloud
// deletes the registration. The error must not say that the private endpoint has been deleted.
func TestInterruptedDisconnectDoesNotClaimAnUnprovenDeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		created, deleted := time.Now(), false
		w.connectByHand(w.Spec)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			deleted = deleted || r.Method == http.MethodDelete
			if deleted && readsEndpoint(r, w.Spec) && time.Since(created) < time.Minute {
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
			}
			return w.Simulator.Do(r)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		if time.Sleep(time.Hour); !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a timeout and a remaining endpoint", err)
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	})
}

// Disconnect is confirming that a connection is Rejected when somebody deletes the registration. One read
// misses the private endpoint, and the deadline passes while Disconnect waits for TiDB Cloud. No deletion
// was sent to Azure, so the error must not say that the private endpoint is deleted.
func TestErrorWhileWaitingForTiDBCloudClaimsNoDeletionInAzure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		registration := w.connect(w.Spec).Connection
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()
		done := make(chan error, 1)
		go func() { done <- w.process().Disconnect(ctx, w.Spec, nil) }()
		time.Sleep(45 * time.Second)
		_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), registration.NodeGroup.Cluster, registration.NodeGroup.ID, registration.ID, nil)
		check(t, err)
		w.missOnce(w.Spec)
		err = <-done
		if time.Sleep(time.Hour); !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a timeout and a remaining endpoint", err)
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Error("the private endpoint remains, but the error is:", err)
		}
	})
}

// TiDB Cloud has an outage. It fails the deletion of a rejected endpoint's registration, and then reports
// the endpoint service as not found once. The deadline passes before the next read. The error must not say
// that the registration is deleted.
func TestErrorAfterAFailedUnregistrationAndAMissedService(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		registration := w.connect(w.Spec).Connection.ID
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var sent, missed bool
		err := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case r.Method == http.MethodDelete:
				sent = true
				return answer(r, http.StatusServiceUnavailable, `{"code":14,"message":"unavailable"}`)
			case sent && !missed && strings.HasSuffix(r.URL.Path, "/privateLinkService"):
				missed = true
				time.AfterFunc(2*time.Second, cancel)
				return answer(r, http.StatusNotFound, `{"code":49900004,"message":"not found"}`)
			}
			return w.Simulator.Do(r)
		}).Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.Canceled) || w.stateOf(registration) != "ACTIVE" {
			t.Fatalf("got %v, want an interruption and a remaining registration", err)
		}
		if strings.Contains(err.Error(), "has already been deleted") {
			t.Error("the registration remains, but the error is:", err)
		}
	})
}

// TiDB Cloud accepts an endpoint quickly, and it is disconnected as soon as it is ready. Azure accepts the
// deletion and then fails it. The operation is too new to be read, and a replica that is older than the
// endpoint answers the next reads. Disconnect must not report success.
func TestFailedDeletionOfAYoungActiveEndpointWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 5 * time.Second, Acceptance: 10 * time.Second}})
		created, deleted := time.Now(), false
		w.connect(w.Spec)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		err := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			deleted = deleted || r.Method == http.MethodDelete
			if deleted && readsEndpoint(r, w.Spec) && time.Since(created) < 115*time.Second {
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
			}
			return w.Simulator.Do(r)
		}).Disconnect(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.ErrTemporary, endpoint.ErrFailed, endpoint.CodeChangeNotApplied)
		if time.Sleep(time.Hour); err == nil && w.remains() != "" {
			t.Error("Disconnect succeeds, and this remains:", w.remains())
		}
	})
}

// Only the registration is left, and TiDB Cloud fails to delete it until Disconnect's deadline. The error
// must name the registration that remains, and must not claim that the private endpoint remains.
func TestInterruptedDisconnectOfALeftoverSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusConflict, http.StatusServiceUnavailable} {
		bubble(t, fmt.Sprint(status), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			leftover := w.connect(w.Spec).Connection.ID
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: status, Times: -1}))
			ctx, cancel := context.WithTimeout(t.Context(), 220*time.Second)
			defer cancel()
			err := w.process().Disconnect(ctx, w.Spec, nil)
			if !errors.Is(err, endpoint.ErrInterrupted) {
				t.Fatal("Disconnect was not interrupted:", err)
			}
			if text := err.Error(); !strings.Contains(text, "still has its registration "+leftover) || strings.Contains(text, "remains in Azure") {
				t.Error("only the registration remains, but the error is:", text)
			}
		})
	}
}

// An endpoint with a FAILED registration is re-created while Azure's reads lag. Azure accepts its deletion,
// which then fails, and Disconnect never sees the result of that operation. Stale reads show the gap between
// the two endpoints. Disconnect must not report success while the endpoint remains.
func TestUnseenFailureOfTheDeletionOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	for name, disconnect := range map[string]func(testbed) error{
		"the operation cannot be polled": func(w testbed) error {
			return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if strings.Contains(strings.ToLower(r.URL.Path), "/operation") {
					return answer(r, http.StatusServiceUnavailable, `{"error":{"code":"ServiceUnavailable","message":"try later"}}`)
				}
				return w.Simulator.Do(r)
			}).Disconnect(w.t.Context(), w.Spec, nil)
		},
		"a short call continues another": func(w testbed) (err error) {
			client := w.process()
			for _, limit := range []time.Duration{5 * time.Second, 3 * time.Minute} {
				ctx, cancel := context.WithTimeout(w.t.Context(), limit)
				err = client.Disconnect(ctx, w.Spec, nil)
				cancel()
				time.Sleep(15 * time.Second)
			}
			return err
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.failAcceptance()
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 115 * time.Second, Steady: true}))
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(85 * time.Second)
			w.startCreating(w.Spec)
			time.Sleep(25 * time.Second)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
			err = disconnect(w)
			wantNilOr(t, err, endpoint.ErrFailed, endpoint.ErrTemporary, endpoint.ErrInterrupted, endpoint.CodeChangeNotApplied)
			if time.Sleep(time.Hour); err == nil && w.remains() != "" {
				t.Errorf("Disconnect succeeds and leaves %s", w.remains())
			}
		})
	}
}

// An endpoint was never accepted, so its DISCOVERED entry disappears when Disconnect deletes it in Azure.
// TiDB Cloud's list lags by 40 seconds, and the request to delete that entry gets a 403. Nothing remains, so
// Disconnect must succeed.
func TestDisconnectOfADiscoveredEndpointSucceedsWhileTheListLags(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]int{"404 for a missing entry": http.StatusNotFound, "403 for a missing entry": http.StatusForbidden} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 40 * time.Second, Steady: true}})
			check(t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: status}))
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			err := w.process().Disconnect(t.Context(), w.Spec, nil)
			if left := w.remains(); left != "" {
				t.Fatal("this remains:", left)
			}
			if err != nil {
				t.Errorf("nothing remains, but Disconnect fails with %s: %v", endpoint.CodeOf(err), err)
			}
		})
	}
}
