package live

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// recorder is a transport that keeps what was said, and returns it scrubbed. Requests to Entra ID do
// not go through it. Safe for concurrent use.
type recorder struct {
	next policy.Transporter

	mu    sync.Mutex
	scrub *scrubber
	kept  []original
	taken int // how many of them latest has returned
}

// An original is a request and its response before scrubbing. It stays in memory.
type original struct {
	method, url           string
	sentHeader, gotHeader http.Header
	sent, got             []byte
	status                int
}

// Do sends a request and keeps it with its reply. A request without a reply, and the
// first half of the Digest handshake, are not kept.
func (r *recorder) Do(req *http.Request) (*http.Response, error) {
	sent, err := drain(&req.Body)
	if err != nil {
		return nil, err
	}
	resp, err := r.next.Do(req)
	if err != nil {
		return nil, err
	}
	got, err := drain(&resp.Body)
	if err != nil {
		return nil, err
	}
	if handshake(req, resp) {
		return resp, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.kept = append(r.kept, original{req.Method, req.URL.String(), req.Header.Clone(), resp.Header.Clone(), sent, got, resp.StatusCode})
	return resp, nil
}

// handshake reports whether a reply only asks for Digest, or for its newest nonce: what
// asks for a credential, as opposed to what refuses one.
func handshake(req *http.Request, resp *http.Response) bool {
	challenge := resp.Header.Get("WWW-Authenticate")
	return resp.StatusCode == http.StatusUnauthorized && strings.HasPrefix(challenge, "Digest ") &&
		(req.Header.Get("Authorization") == "" || strings.Contains(strings.ToLower(challenge), "stale=true"))
}

// latest returns what was kept since the last call. Its messages may contain names that only later responses reveal.
func (r *recorder) latest() []interaction {
	r.mu.Lock()
	defer r.mu.Unlock()
	latest := r.kept[r.taken:]
	r.taken = len(r.kept)
	return r.scrubbed(latest)
}

// interactions returns what was kept so far.
func (r *recorder) interactions() []interaction {
	r.latest() // the scrubber must have seen every name before it scrubs the first message
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.scrub.fields)
	return r.scrubbed(r.kept)
}

func (r *recorder) scrubbed(originals []original) []interaction {
	out := make([]interaction, len(originals))
	for i, o := range originals {
		out[i] = interaction{
			Method: o.method, URL: r.scrub.url(o.url), Sent: r.scrub.sent(o.sentHeader, o.status), Request: r.scrub.body(o.sent),
			Code: o.status, Headers: r.scrub.headers(o.gotHeader), Body: r.scrub.body(o.got),
		}
	}
	return out
}

// drain reads a body to its end and puts back what it read.
func drain(body *io.ReadCloser) ([]byte, error) {
	if *body == nil || *body == http.NoBody {
		return nil, nil
	}
	text, err := io.ReadAll(*body)
	if err := (*body).Close(); err != nil {
		return nil, err
	}
	*body = io.NopCloser(bytes.NewReader(text))
	return text, err
}
