package regression

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A replacement deletes the private endpoint, and Azure then throttles the client for five minutes. After
// three minutes, another team uses the name in its own subnet. Connect must fail with a mismatch, and the
// error must say that the registration of the deleted endpoint remains.
func TestMismatchDuringAReplacementNamesTheRegistrationThatRemains(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"same cluster", "another cluster"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, theirs, service := w.failAcceptance(), w.Spec, w.ServiceID
			registration := w.Simulator.Snapshot().Connections[0].ID
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			_, other := w.another(simulator.Cluster{})
			var deleted time.Time
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if r.URL.Host == "management.azure.com" && time.Since(deleted) < 5*time.Minute {
					return tooMany(r, "60")
				}
				if r.Method == http.MethodDelete && deleted.IsZero() {
					deleted = time.Now()
				}
				return w.Simulator.Do(r)
			})
			done := make(chan error, 1)
			go func() {
				_, err := client.Connect(t.Context(), spec, nil)
				done <- err
			}()
			for len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				time.Sleep(time.Second)
			}
			if time.Sleep(3 * time.Minute); name == "same cluster" {
				w.createInAzure(theirs, service)
			} else {
				w.createInAzure(theirs, w.alias(other.ServiceID))
			}
			err := <-done
			if !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatal("want a mismatch, got", err)
			}
			if w.stateOf(registration) != "" && !strings.Contains(err.Error(), registration) {
				t.Errorf("Connect has deleted its endpoint and left registration %s, and the error is: %v", registration, err)
			}
		})
	}
}

// TiDB Cloud is unavailable until Disconnect's deadline, and the last read of Azure misses the private
// endpoint. No deletion was sent to Azure, so the error must not say that the endpoint has been deleted.
func TestErrorDuringAnOutageAndOneMissedReadClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	wantNoClaim := func(w testbed, err error) {
		w.t.Helper()
		if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			w.t.Fatalf("got %v, want an interruption and a remaining endpoint", err)
		}
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			w.t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	}
	bubble(t, "throttled before the deletion of a working endpoint", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		posts := 0
		wantNoClaim(w, w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case !strings.Contains(r.URL.Host, "tidbapi"):
			case r.Method == http.MethodPost:
				if posts++; posts == 1 {
					w.missOnce(w.Spec)
					return tooMany(r, "30")
				}
			case posts > 0:
				return tooMany(r, "30")
			}
			return w.Simulator.Do(r)
		}).Disconnect(ctx, w.Spec, nil))
	})
	bubble(t, "failing unregistration of a rejected endpoint", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		w.refuseUnregistrations()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		refused := false
		wantNoClaim(w, w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if refused = refused || r.Method == http.MethodDelete; refused && readsEndpoint(r, w.Spec) {
				w.missOnce(w.Spec)
				time.AfterFunc(time.Second, cancel)
			}
			return w.Simulator.Do(r)
		}).Disconnect(ctx, w.Spec, nil))
	})
}

// Disconnect deletes a working endpoint, and Azure then throttles the client for five minutes. After three
// minutes, Terraform creates the endpoint again. The old registration remains and no longer works, so the
// error must name it and must not say that nothing was deleted.
func TestErrorAfterADeletionAndARecreationNamesTheRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		registration := w.connect(w.Spec).Connection.ID
		var deleted time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.URL.Host == "management.azure.com" && time.Since(deleted) < 5*time.Minute {
				return tooMany(r, "60")
			}
			if r.Method == http.MethodDelete && deleted.IsZero() {
				deleted = time.Now()
			}
			return w.Simulator.Do(r)
		})
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(3 * time.Minute)
		w.createInAzure(w.Spec, w.ServiceID)
		err := <-done
		if !errors.Is(err, endpoint.CodeChangeNotApplied) && !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatal("want an error about the new endpoint, got", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") || w.stateOf(registration) != "" && !strings.Contains(err.Error(), registration) {
			t.Errorf("Disconnect has deleted the working endpoint and left registration %s, and the error is: %v", registration, err)
		}
	})
}

// An acceptance failed, the private endpoint was deleted in Azure, and its name now serves a second cluster in the
// same subnet. One response gives the first cluster's service the resource ID of the second. Removing the first
// cluster's endpoint must not delete the working one because of that single read.
func TestRemovalSparesASuccessorAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	for _, call := range []string{"Delete", "Disconnect"} {
		bubble(t, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.failAcceptance()
			second, other := w.another(simulator.Cluster{})
			armed := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err != nil || !armed || response.StatusCode != http.StatusOK || !strings.HasSuffix(r.URL.Path, "/privateLinkService") {
					return response, err
				}
				body, err := io.ReadAll(response.Body)
				armed, body = false, bytes.ReplaceAll(body, []byte(w.ServiceID.String()), []byte(other.ServiceID))
				response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
				return response, err
			})
			ep := w.handle(client)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			seen := w.connect(second)
			armed = true
			var err error
			if call == "Delete" {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // still supported
			} else {
				err = client.Disconnect(t.Context(), w.Spec, nil)
			}
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("%s returns %v, and has deleted the working endpoint of another cluster", call, err)
			}
		})
	}
}
