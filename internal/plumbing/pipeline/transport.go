package pipeline

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/common/secret"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// headerSimulated is set on every simulator response, including errors. The real clouds never set it.
const headerSimulated = "Simulated-By"

// NewTransport returns a transport that wraps inner, or the shared transport if inner is nil.
// It
//   - follows no redirect if inner is an *http.Client, because the Authorization header would
//     go to an address that the caller never named;
//   - ends the body of a success after maxReply bytes, or where it is nested too deeply, with a
//     [*TooLargeError], and cuts the body of a refusal short;
//   - removes the credential and the body from the Request of a reply, which errors hold and
//     programs print;
//   - bounds the wait that a reply asks for;
//   - makes the errors of a request that gets no whole reply match [failure.ErrTemporary];
//   - reports responses to [Call].Simulated.
func NewTransport(inner policy.Transporter, maxReply int64) policy.Transporter {
	if inner == nil {
		inner = &http.Client{Transport: SharedRoundTripper()}
	}
	if client, ok := inner.(*http.Client); ok && client != nil {
		inner = newLiveClient(client, func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse })
	}
	return transport{inner: inner, maxReply: maxReply}
}

type transport struct {
	inner    policy.Transporter
	maxReply int64
}

// Do implements policy.Transporter.
func (t transport) Do(req *http.Request) (resp *http.Response, err error) {
	defer func() { traceResponse(req.Context(), resp) }()
	resp, err = t.inner.Do(req)
	if err != nil {
		return resp, unanswered(req.Context(), withoutQuery(err))
	}
	if resp == nil {
		return nil, nil // azcore reports it
	}
	if simulated := CallOf(req.Context()).Simulated; simulated != nil && resp.Header.Get(headerSimulated) != "" {
		simulated.Store(true)
	}
	if resp.Request == nil {
		resp.Request = req
	}
	resp.Request = Unsigned(resp.Request)
	boundRetryAfter(resp, time.Now())
	if resp.Body == nil {
		resp.Body = http.NoBody // a test's stub can omit the body, but azcore's pollers close it
	}
	body := &limitedBody{ctx: req.Context(), inner: resp.Body, limit: t.maxReply}
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		body.cut, body.limit = true, min(maxRefusal, t.maxReply)
	}
	body.left = body.limit
	resp.Body = hiddenBody{secret.Hide(body)}
	return resp, nil
}

// unanswered marks the error of a request that got no whole reply as one that may pass,
// unless the caller has ended the wait or the error contains a permanent response.
func unanswered(ctx context.Context, err error) error {
	var response *azcore.ResponseError
	if errors.As(err, &response) && !failure.TemporaryStatus(response.StatusCode) {
		return err // the Azure SDK's fake servers return a failed response as an error
	}
	if cause := context.Cause(ctx); cause != nil && !errors.Is(cause, errTryTimeout) {
		return err
	}
	return failure.Mark(failure.ErrTemporary, err)
}

// RemedyNotNetwork is the remedy for an unknown error that does not match [failure.ErrTemporary]. The transport marks
// every network failure, so the error comes from one of the caller's policies or from an unusable response.
const RemedyNotNetwork = "in Go, check whether a custom policy returned this error. Otherwise, check that no proxy is intercepting requests"

// Unsigned returns a copy of a request without its credentials and its body, which must not be
// printed.
func Unsigned(req *http.Request) *http.Request {
	unsigned := req.WithContext(req.Context())
	unsigned.Header = req.Header.Clone()
	for _, name := range []string{"Authorization", "X-Ms-Authorization-Auxiliary", "Proxy-Authorization", "Cookie"} {
		unsigned.Header.Del(name)
	}
	unsigned.Body, unsigned.GetBody = nil, nil
	unsigned.Response = nil // a redirect, which holds the previous request
	return unsigned
}

// withoutQuery removes the query from an error's URL: that of an Azure operation holds a
// signature.
func withoutQuery(err error) error {
	var failed *url.Error
	if errors.As(err, &failed) {
		if u, parseErr := url.Parse(failed.URL); parseErr == nil && u.RawQuery != "" {
			u.RawQuery = ""
			failed.URL = u.String()
		}
	}
	return err
}
