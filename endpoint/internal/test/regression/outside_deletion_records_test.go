package regression

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// inspectedError is a network error that calls a function whenever [errors.As] inspects it. A test can use
// it to act between two statements of the code that handles the error.
type inspectedError struct{ inspected func() }

func (*inspectedError) Error() string { return "connection reset by peer" }

// NonRetriable keeps the Azure SDK from hiding the error behind a retry.
func (*inspectedError) NonRetriable() {}

func (e *inspectedError) As(any) bool {
	e.inspected()
	return false
}

// A cloud carries out a deletion, the response is lost, and reads lag. Whenever the client inspects that
// error, Connect runs on the same client. It must never report the deleted endpoint as ready.
func TestEndpointIsNotReadyWhileItsLostDeletionIsHandled(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(testbed, *endpoint.Client) error{
		"Disconnect": func(w testbed, client *endpoint.Client) error { return client.Disconnect(w.t.Context(), w.Spec, nil) },
		"Unregister": func(w testbed, client *endpoint.Client) error { return w.call(w.handle(client), "Unregister") },
	} {
		bubble(t, name, func(t *testing.T) {
			options := laggingBy(time.Minute)
			options.RateLimit = -1 // throttling would also keep Connect from succeeding
			w := newTestbed(t, options)
			w.connect(w.Spec)
			time.Sleep(time.Hour)
			lost := &inspectedError{}
			client := w.process(w.on(deletes).once().replace(func(*http.Request) (*http.Response, error) { return nil, lost }))
			start, inspections := time.Now(), 0
			lost.inspected = func() {
				if time.Since(start) >= time.Minute {
					return // the reads show the deletion
				}
				inspections++
				ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
				defer cancel()
				if _, err := client.Connect(ctx, w.Spec, nil); endpoint.CodeOf(err) != endpoint.CodeTimeout {
					t.Errorf("at inspection %d, Connect returned %v, want a timeout", inspections, err)
				}
			}
			check(t, remove(w, client))
			if inspections == 0 {
				t.Error("the client never inspected the error")
			}
		})
	}
}

// A removal must not take its own deletion for an earlier one, which would need two minutes of confirmation.
func TestOrdinaryRemovalNeedsNoConfirmation(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		start := time.Now()
		w.finalize(w.Spec, "")
		if took, want := time.Since(start), 70*time.Second; took != want {
			t.Errorf("the removal took %v, want %v", took, want)
		}
		w.wantNothingLeft()
	})
}
