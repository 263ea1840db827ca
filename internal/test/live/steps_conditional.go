package live

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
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
		q := unconditional
		q.ifMatch = wrongETag
		_, err := s.send(ctx, q)
		if err := wantStatus(err, http.StatusPreconditionFailed); err != nil {
			return err
		}
		return s.pastLag(ctx, func() error { return sendWithCurrentETag(ctx, s, q) })
	}
}

func sendWithCurrentETag(ctx context.Context, s *stage, q request) error {
	body, err := s.send(ctx, conditionalGet)
	if err != nil {
		return err
	}
	var current struct{ ETag string }
	if json.Unmarshal(body, &current) != nil || current.ETag == "" {
		return errors.New("the endpoint has no ETag")
	}
	q.ifMatch = current.ETag
	_, err = s.send(ctx, q)
	return err
}

// honorsIfNoneMatch checks that the request fails for an existing endpoint and succeeds for a new one.
func honorsIfNoneMatch(ctx context.Context, s *stage) error {
	q := conditionalPut
	q.ifNoneMatch = "*"
	_, existing := s.send(ctx, q)
	q.path = "$NETWORK/privateEndpoints/spare"
	_, created := s.send(ctx, q)
	_, deleted := s.send(ctx, request{method: http.MethodDelete, path: q.path, version: netVersion})
	return errors.Join(wantStatus(existing, http.StatusPreconditionFailed), created, deleted)
}

func deletionIsVisible(ctx context.Context, s *stage) error {
	// The endpoint still exists if Azure rejected the conditional deletion.
	if err := s.deleteInAzure(ctx, "conditional"); err != nil {
		return inconclusiveError{err}
	}
	_, err := s.send(ctx, conditionalGet)
	return wantStatus(err, http.StatusNotFound)
}
