package pipeline

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

type sendByKey struct{}

// SendBy returns a context in which [SendByPolicy] starts no request after the deadline. Unlike the
// deadline of a context, it does not interrupt a request that has been sent.
func SendBy(ctx context.Context, deadline time.Time) context.Context {
	return context.WithValue(ctx, sendByKey{}, deadline)
}

var errTooLate = errors.New("the request was not sent, because signing in took so long that the resource may have changed")

// SendByPolicy enforces [SendBy]. It must come after the policy that adds the token.
type SendByPolicy struct{}

// Do implements [policy.Policy].
func (SendByPolicy) Do(req *policy.Request) (*http.Response, error) {
	if deadline, ok := req.Raw().Context().Value(sendByKey{}).(time.Time); ok && time.Now().After(deadline) {
		return nil, errTooLate
	}
	return req.Next()
}
