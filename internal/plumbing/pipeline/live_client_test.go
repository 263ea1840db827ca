package pipeline_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// teapot is a mock that responds to every request with 418.
type teapot struct{}

func (teapot) RoundTrip(req *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusTeapot, Body: http.NoBody, Request: req}, nil
}

func (t teapot) Do(req *http.Request) (*http.Response, error) { return t.RoundTrip(req) }

// wrapper stands for an application's tracing transport.
type wrapper struct{ http.RoundTripper }

func statusOf(t *testing.T, transport policy.Transporter, method, url string) (int, error) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := transport.Do(req)
	if err != nil {
		return 0, err
	}
	return resp.StatusCode, resp.Body.Close()
}

// The test replaces http.DefaultTransport, so it cannot run in parallel.
func TestEndOfAMock(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	own := http.DefaultTransport.(*http.Transport)
	defer func() { http.DefaultTransport = own }()
	for name, test := range map[string]struct {
		atCreation, restored http.RoundTripper
		want                 int
	}{
		"created before the mock":           {own, own, http.StatusOK},
		"Go's transport is restored":        {teapot{}, own, http.StatusTeapot},
		"application's clone is restored":   {teapot{}, own.Clone(), http.StatusOK},
		"application's wrapper is restored": {teapot{}, wrapper{own}, http.StatusOK},
	} {
		http.DefaultTransport = test.atCreation
		transport := pipeline.NewTransport(nil, 1<<10)
		http.DefaultTransport = teapot{}
		if got, err := statusOf(t, transport, http.MethodGet, server.URL); got != http.StatusTeapot {
			t.Errorf("%s: got %d and %v during the mock, want 418", name, got, err)
		}
		http.DefaultTransport = test.restored
		if got, err := statusOf(t, transport, http.MethodGet, server.URL); got != test.want {
			t.Errorf("%s: got %d and %v after the mock, want %d", name, got, err, test.want)
		}
	}
}

func TestGuardedClientKeepsItsOwnRedirectPolicy(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.RedirectHandler("/elsewhere", http.StatusTemporaryRedirect))
	defer server.Close()
	errOwn := errors.New("the application's error")
	guarded := pipeline.WithoutResending(&http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return errOwn }})
	for _, transport := range []policy.Transporter{guarded, pipeline.Frozen(guarded).(*http.Client)} {
		if got, err := statusOf(t, transport, http.MethodPost, server.URL); got != http.StatusTemporaryRedirect {
			t.Errorf("%T: a POST got %d and %v, want the redirect itself", transport, got, err)
		}
		if _, err := statusOf(t, transport, http.MethodGet, server.URL); !errors.Is(err, errOwn) {
			t.Errorf("%T: a GET got %v, want the application's error", transport, err)
		}
	}
}

func TestOtherTransportsAreNeitherGuardedNorFrozen(t *testing.T) {
	t.Parallel()
	if got := pipeline.Frozen(pipeline.WithoutResending(teapot{})); got != (teapot{}) {
		t.Errorf("got a %T, want the transport itself", got)
	}
}
