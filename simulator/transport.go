package simulator

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"sync/atomic"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Do answers a request in the process, without a socket. It makes the simulator a
// policy.Transporter: set it as ClientOptions.Transport of any Azure SDK client. The
// path of a request decides which cloud answers; the host does not count.
//
// Do returns the error of the request's context if the context has ended, and
// [ErrConnectionReset] if a fault breaks the connection. Safe for concurrent use.
func (s *Simulator) Do(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	body, _, err := readBody(r, nil)
	if err != nil {
		return response(r, refuseBody(err)), nil
	}
	answered := s.answer(call{Request: r, scheme: r.URL.Scheme, host: r.URL.Host, body: body})
	reply := answered.Reply
	if answered.err != nil {
		return nil, answered.err
	}
	switch answered.fault.Kind {
	case FaultKindResetBefore, FaultKindLoseReply:
		return nil, ErrConnectionReset
	case FaultKindTruncate:
		resp := response(r, reply)
		resp.Body = io.NopCloser(io.MultiReader(io.LimitReader(resp.Body, int64(truncatedSize(len(reply.Body)))), cut{}))
		return resp, nil
	}
	return response(r, reply), nil
}

// cut is a reader that fails where a truncated body ends.
type cut struct{}

func (cut) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// RoundTrip is [Simulator.Do] by the name in [http.RoundTripper]. So the simulator can
// be the Transport of an http.Client, or httpmock's responder for all calls that have
// no other.
func (s *Simulator) RoundTrip(r *http.Request) (*http.Response, error) { return s.Do(r) }

// held is a response whose body is in memory, in one allocation.
type held struct {
	http.Response
	body heldBody
}

// heldBody is a reader that needs no closing.
type heldBody struct{ bytes.Reader }

func (*heldBody) Close() error { return nil }

func response(r *http.Request, reply reply) *http.Response {
	h := &held{Response: http.Response{
		StatusCode: reply.Status, Status: statusLine(reply.Status),
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: make(http.Header, len(reply.Header)+1), Body: http.NoBody, Request: r,
	}}
	setFields(h.Header, reply.Header)
	if len(reply.Body) > 0 && r.Method != http.MethodHead {
		h.body.Reset(reply.Body)
		h.Body, h.ContentLength = &h.body, int64(len(reply.Body))
	}
	return &h.Response
}

// headerSimulated marks every reply of the simulator, through whichever door. By it
// clients know that the names and addresses in the reply lead nowhere on a real network.
// It belongs to the doors, not to the clouds: the journal and saved worlds are without it.
const headerSimulated = "Simulated-By"

// setFields sets the fields of a reply and the simulator's mark. Their values share one
// array: an array for each would dominate the cost of a reply.
func setFields(header http.Header, fields []kernel.HeaderField) {
	values := make([]string, len(fields)+1)
	for i, f := range fields {
		values[i] = f.Value
		header[f.Name] = values[i : i+1 : i+1]
	}
	values[len(fields)] = "tidbprivatelink"
	header[headerSimulated] = values[len(fields):]
}

const (
	// maxBody bounds a request's body: Azure Resource Manager's limit is 4 MB
	// (documented for templates).
	maxBody = 4 << 20
	// smallBody is the size up to which a body does not count against the budget.
	smallBody = 4 << 10
	// defaultBodyBytes holds sixteen of the largest bodies at once.
	defaultBodyBytes = 64 << 20
)

var (
	errTooLarge = errors.New("simulator: request body larger than 4 MiB")
	errBusy     = errors.New("simulator: the bodies of requests exceed Options.BodyBytes")
)

// budget counts the bytes that are held and bounds them if it has a limit.
type budget struct {
	limit int64 // zero for none
	used  atomic.Int64
}

func newBudget(option int) budget { return budget{limit: int64(limitOf(option, defaultBodyBytes))} }

// take adds n bytes and reports whether there was room for them.
func (b *budget) take(n int) bool {
	if used := b.used.Add(int64(n)); b.limit > 0 && used > b.limit {
		b.used.Add(int64(-n))
		return false
	}
	return true
}

// readBody reads a request's body and closes it. It allocates memory as bytes
// arrive, whatever Content-Length announces. The bytes beyond smallBody count
// against b, unless b is nil; the caller subtracts taken from it in the end.
func readBody(r *http.Request, b *budget) (body []byte, taken int, err error) {
	if r.Body == nil || r.Body == http.NoBody {
		return nil, 0, nil
	}
	defer r.Body.Close()
	if r.ContentLength > maxBody {
		return nil, 0, errTooLarge
	}
	size := smallBody
	if n := r.ContentLength; n >= 0 && n < smallBody {
		size = int(n) + 1 // one more, to read the end of the body
	}
	body = make([]byte, 0, size)
	for {
		n, err := r.Body.Read(body[len(body):cap(body)])
		body = body[:len(body)+n]
		switch {
		case len(body) > maxBody:
			return nil, taken, errTooLarge
		case err == io.EOF && r.ContentLength > 0 && int64(len(body)) < r.ContentLength:
			return nil, taken, io.ErrUnexpectedEOF
		case err == io.EOF:
			return body, taken, nil
		case err != nil:
			return nil, taken, err
		case len(body) < cap(body):
			continue
		}
		more := min(len(body), maxBody+1-len(body))
		if b != nil {
			if !b.take(more) {
				return nil, taken, errBusy
			}
			taken += more
		}
		grown := make([]byte, len(body), len(body)+more)
		copy(grown, body)
		body = grown
	}
}

// refuseBody answers a request whose body could not be read.
func refuseBody(err error) kernel.Reply {
	switch {
	case errors.Is(err, errTooLarge):
		return refuse(http.StatusRequestEntityTooLarge, "RequestEntityTooLarge", "The request body is larger than 4 MiB.")
	case errors.Is(err, errBusy):
		reply := refuse(http.StatusServiceUnavailable, "ServerBusy", "The bodies of concurrent requests exceed the simulator's limit, Options.BodyBytes: send fewer requests at once.")
		reply.Header.Set("Retry-After", "1")
		return reply
	}
	return refuse(http.StatusBadRequest, "InvalidRequestContent", "The request body could not be read.")
}
