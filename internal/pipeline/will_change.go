package pipeline

import (
	"context"
	"net/http"
)

type willChangeKey struct{}

// WillChange returns the context of an operation that may create or delete private endpoints. If Azure
// denies one of its reads, the remedy suggests a role that also allows those changes.
func WillChange(ctx context.Context) context.Context {
	return context.WithValue(ctx, willChangeKey{}, true)
}

// PartOfChange reports whether the context of a request comes from [WillChange].
func PartOfChange(request *http.Request) bool {
	return request != nil && request.Context().Value(willChangeKey{}) != nil
}
