package live

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

const (
	conditionalPath = "$NETWORK/privateEndpoints/conditional"
	wrongETag       = `W/"00000000-0000-0000-0000-00000000dead"`
)

// conditionalRequests finds out which preconditions private endpoints support. Azure documents none.
// The client relies only on If-Match with PUT, to update tags and to repair an endpoint.
var conditionalRequests = []step{
	done("create an endpoint for conditional requests", conditionalPut),
	assume(assumption{statement: "Azure honors If-Match on PUT of a private endpoint", check: honorsIfMatch(conditionalPut)}),
	assume(assumption{statement: "Azure honors If-None-Match: * on PUT of a private endpoint", optional: true, check: honorsIfNoneMatch}),
	assume(assumption{statement: "Azure honors If-Match on DELETE of a private endpoint", optional: true, check: honorsIfMatch(conditionalDelete)}),
	assume(assumption{statement: "Azure stops returning a private endpoint as soon as its deletion has finished", check: deletionIsVisible}),
}

var (
	conditionalGet    = request{method: http.MethodGet, path: conditionalPath, version: netVersion}
	conditionalPut    = request{method: http.MethodPut, path: conditionalPath, version: netVersion, body: pendingBody}
	conditionalDelete = request{method: http.MethodDelete, path: conditionalPath, version: netVersion}
)

// honorsIfMatch checks that a request fails with a wrong ETag and succeeds with the current ETag.
func honorsIfMatch(unconditional request) func(context.Context, *stage) error {
	return func(ctx context.Context, s *stage) error {
		// Azure may ignore a precondition for an endpoint that does not exist.
		if err := s.pastLag(ctx, func() error { _, err := currentETag(ctx, s); return err }); err != nil {
			return err
		}
		q := unconditional
		q.ifMatch = wrongETag
		if err := s.wantPreconditionFailed(ctx, q); err != nil {
			return err
		}
		err := s.pastLag(ctx, func() (err error) {
			if q.ifMatch, err = currentETag(ctx, s); err != nil {
				return err
			}
			return s.try(ctx, q)
		})
		return unlessControlFails(err, func() error { return s.try(ctx, unconditional) })
	}
}

// try sends a request whose response body is not needed.
func (s *stage) try(ctx context.Context, q request) error {
	_, err := s.send(ctx, q)
	return unlessReadFailed(err)
}

// wantPreconditionFailed accepts any rejection, so the caller must show that the precondition was its reason.
func (s *stage) wantPreconditionFailed(ctx context.Context, q request) error {
	err := s.try(ctx, q)
	switch other := wantStatus(err, http.StatusPreconditionFailed); {
	case err == nil, other == nil:
		return other
	case rejectsContent(err):
		s.observeResponse(err)
		return nil
	}
	return inconclusiveError{err}
}

func currentETag(ctx context.Context, s *stage) (string, error) {
	body, err := s.send(ctx, conditionalGet)
	if err != nil {
		return "", inconclusiveError{err}
	}
	var current struct{ ETag string }
	if json.Unmarshal(body, &current) != nil || current.ETag == "" {
		return "", inconclusive("the endpoint has no ETag")
	}
	return current.ETag, nil
}

// honorsIfNoneMatch checks that the request fails for an existing endpoint and succeeds for a new one.
func honorsIfNoneMatch(ctx context.Context, s *stage) error {
	q := conditionalPut
	q.ifNoneMatch = "*"
	existing := s.wantPreconditionFailed(ctx, q)
	q.path = "$NETWORK/privateEndpoints/spare"
	created := unlessControlFails(s.try(ctx, q), func() error {
		q.ifNoneMatch = ""
		return s.try(ctx, q)
	})
	s.observeFailure("delete the new endpoint", s.deleteInAzure(ctx, "spare"))
	return cmp.Or(existing, created)
}

func deletionIsVisible(ctx context.Context, s *stage) error {
	const name = "conditional"
	// The endpoint still exists if Azure rejected the conditional deletion.
	if err := s.deleteInAzure(ctx, name); err != nil {
		return inconclusiveError{err}
	}
	began := time.Now()
	if err := s.wantGoneFromAzure(ctx, name); err == nil || isUndecided(err) {
		return err
	}
	if err := s.pastLag(ctx, func() error { return s.wantGoneFromAzure(ctx, name) }); err != nil {
		return fmt.Errorf("after %v: %w", since(began), err)
	}
	return toleratedError{fmt.Errorf("the private endpoint was returned for up to %v, which is within ConfirmAfter", since(began))}
}
