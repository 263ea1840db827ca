package privatelink_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/fake"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestTemporaryReplies(t *testing.T) {
	t.Parallel()
	coded := func(code string) string { return `{"error":{"code":"` + code + `","message":"m"}}` }
	const page = "<!DOCTYPE html>\n<html><title>Access denied</title></html>"
	for _, test := range []struct {
		status int
		body   string
		want   bool
	}{
		{408, "", true},
		{412, coded("PreconditionFailed"), true},
		{429, coded("TooManyRequests"), true},
		{500, coded("InternalServerError"), true},
		{501, coded("NotImplemented"), false},
		{502, page, true},
		{503, "", true},
		{504, coded("GatewayTimeout"), true},

		{409, coded("AnotherOperationInProgress"), true},
		{409, coded("CanceledAndSupersededDueToAnotherOperation"), true},
		{400, coded("RetryableError"), true},
		{400, `{"error":{"code":"Odd","message":"m","details":[{"code":"ReferencedResourceNotProvisioned"}]}}`, true},
		{400, coded("PrivateEndpointAlreadyExists"), true},
		{409, coded("PrivateEndpointAlreadyExists"), true},
		{409, coded("InvalidResourceLocation"), false},
		{409, coded("ScopeLocked"), false},
		{409, "", false},

		{400, page, true},
		{403, page, true},
		{403, "RBAC: access denied", true},
		{403, coded("AuthorizationFailed"), false},
		{403, "", false},
		{404, page, true},
		{404, "", true},
		{404, coded("ResourceNotFound"), false},
		{404, coded("SubscriptionNotFound"), false},

		{400, coded("SubnetIsFull"), false},
		{401, coded("InvalidAuthenticationToken"), false},
		{302, page, false},
		{200, page, true},
		{200, "", true},
	} {
		transport := &script{replies: []reply{{"GET " + endpointPath, test.status, nil, test.body}}}
		transport.replies = append(transport.replies, transport.replies[0]) // a 401 is retried with a new token
		_, err := newClient(transport).GetPrivateEndpoint(t.Context(), endpointID, nil)
		if err == nil || errors.Is(err, privatelink.ErrTemporary) != test.want {
			t.Errorf("%d %s: errors.Is(%v, ErrTemporary) = %t", test.status, test.body, err, !test.want)
		}
	}
}

// The response for a failed operation has status 200.
func TestTemporaryFailureOfAnOperation(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{"RetryableErrorDueToAnotherOperation": true, "InternalServerError": true, "SubnetIsFull": false} {
		put := putReply
		put.header = map[string]string{"Azure-AsyncOperation": asyncURL}
		transport := &script{replies: []reply{put, {"GET " + asyncPath, 200, nil, `{"status":"Failed","error":{"code":"` + code + `","message":"m"}}`}}}
		poller, err := newClient(transport).BeginCreatePrivateEndpoint(t.Context(), endpointID, parameters(), nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = poller.PollUntilDone(t.Context(), nil)
		if !errors.Is(err, privatelink.ErrFailed) || errors.Is(err, privatelink.ErrTemporary) != want {
			t.Errorf("%s: error %v, want ErrFailed, and ErrTemporary: %t", code, err, want)
		}
	}
}

// A request that gets no response is a transient error, unless the caller's context ended.
func TestTemporaryWithoutReply(t *testing.T) {
	t.Parallel()
	unanswered := func(req *http.Request) (*http.Response, error) {
		<-req.Context().Done()
		return nil, req.Context().Err()
	}
	brokenOff := func(req *http.Request) (*http.Response, error) {
		body := io.MultiReader(strings.NewReader(`{"id":`), brokenReader{})
		return &http.Response{StatusCode: 200, Header: http.Header{}, Request: req, Body: io.NopCloser(body)}, nil
	}
	dialTimeout := &net.OpError{Op: "dial", Net: "tcp", Err: context.DeadlineExceeded} // which a time-out of package net matches
	for name, test := range map[string]struct {
		do      transportFunc
		timeout time.Duration // of the caller
		want    bool
	}{
		"refused": {func(*http.Request) (*http.Response, error) {
			return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
		}, time.Hour, true},
		"dial timeout":        {func(*http.Request) (*http.Response, error) { return nil, dialTimeout }, time.Hour, true},
		"broken off":          {brokenOff, time.Hour, true},
		"unanswered":          {unanswered, time.Hour, true},
		"the caller gives up": {unanswered, time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				client, err := privatelink.NewClient(&fake.TokenCredential{}, &privatelink.ClientOptions{
					ClientOptions: arm.ClientOptions{ClientOptions: policy.ClientOptions{Transport: test.do}},
				})
				if err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				_, err = client.GetPrivateEndpoint(ctx, endpointID, nil)
				if err == nil || errors.Is(err, privatelink.ErrTemporary) != test.want {
					t.Errorf("errors.Is(%v, ErrTemporary) = %t", err, !test.want)
				}
				if advice := "call again with a longer timeout"; err != nil && strings.Contains(err.Error(), advice) == test.want {
					t.Errorf("error %v, want %q in it: %t", err, advice, !test.want)
				}
			})
		})
	}
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }
