package pipeline

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// headerSpeed is set on every response of privatelinksim -fast-clients. Its value is the server's URL, a
// space and the number of simulated seconds per real second.
const headerSpeed = "Simulator-Speed"

// longestPause keeps sums and multiples of pauses from overflowing on a very slow clock.
const longestPause = 365 * 24 * time.Hour

// Server is a simulator server whose speed clients may follow. A nil Server changes no options.
//
// A client follows only if the URLs of all its clouds point to the server. That alone proves nothing, because
// a transport or a proxy can send a request anywhere. So the client takes the speed from the responses, and
// it waits in real time
//   - until the server has responded,
//   - while a cloud has failed without ever responding as the server, and
//   - forever after any response that is not the server's.
type Server struct {
	host   string
	signIn *serverClock // of the Azure credential
	// authority is the host of Microsoft Entra ID, or "" for the public one.
	authority string
}

// NewServer returns the server at a URL, or nil if the URL has no host. authority is the URL at which the
// Azure credential signs in.
func NewServer(address, authority string) *Server {
	host := hostOf(address)
	if host == "" {
		return nil
	}
	return &Server{host: host, signIn: &serverClock{host: host}, authority: hostOf(authority)}
}

// Offer returns options that carry the server to [FollowServer]. They change no pause, because they can
// end up in a client whose other cloud is real.
func (s *Server) Offer(options policy.ClientOptions) policy.ClientOptions {
	if s != nil {
		options.PerCallPolicies = slices.Concat(options.PerCallPolicies, []policy.Policy{s})
	}
	return options
}

// Do implements policy.Policy, so that azcore's options can carry the server.
func (*Server) Do(req *policy.Request) (*http.Response, error) { return req.Next() }

// ForSignIn returns options for an Azure credential whose retries follow the server.
func (s *Server) ForSignIn(options policy.ClientOptions) policy.ClientOptions {
	if s == nil || s.authority != s.host {
		return options
	}
	options = s.signIn.attach(options)
	options.PerRetryPolicies = Clock{s.signIn}.WithBackoff(options.PerRetryPolicies)
	return options
}

// FollowServer returns options whose pauses follow the server from [Server.Offer], if every cloud in use
// points to that server. Use the result for the clients of all clouds, and for nothing else.
func FollowServer(options policy.ClientOptions, tidbEndpoint string, usesAzure bool) policy.ClientOptions {
	var s *Server
	for _, p := range options.PerCallPolicies {
		if offered, ok := p.(*Server); ok {
			s = offered
		}
	}
	if s == nil || hostOf(tidbEndpoint) != s.host {
		return options
	}
	clock := &serverClock{host: s.host}
	if usesAzure {
		if s.authority != s.host || hostOf(options.Cloud.Services[cloud.ResourceManager].Endpoint) != s.host {
			return options
		}
		clock.signIn = s.signIn
	}
	return clock.attach(options)
}

// hostOf returns the host and port of a URL in lowercase, or "".
func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return strings.ToLower(u.Host)
}

// serverClock is the [ClockSource] of one client of a [Server].
type serverClock struct {
	host   string
	signIn *serverClock // nil if the client does not sign in to Azure

	mu          sync.Mutex
	speed       float64 // in the last response; 0 before the first
	foreign     bool    // a request or a response was not the server's
	azure, tidb cloudEvidence
}

// cloudEvidence is what the requests to one cloud have shown.
type cloudEvidence struct{ responded, failed bool }

func (e cloudEvidence) mayBeReal() bool { return e.failed && !e.responded }

// attach returns options for clients that follow c and report their responses to it.
func (c *serverClock) attach(options policy.ClientOptions) policy.ClientOptions {
	if ClockOf(options).source != nil {
		return options
	}
	options.Retry.RetryDelay = cmp.Or(options.Retry.RetryDelay, delegatedRetryDelay)
	options.PerCallPolicies = slices.Concat([]policy.Policy{callObserver{c, options.Retry}}, options.PerCallPolicies)
	options.PerRetryPolicies = slices.Concat([]policy.Policy{tryObserver{c}}, options.PerRetryPolicies)
	return Clock{c}.AddTo(options)
}

// Real implements [ClockSource].
func (c *serverClock) Real(d time.Duration) time.Duration {
	speed, trusted := c.status()
	signInSpeed, signInTrusted := c.signIn.status()
	speed = cmp.Or(speed, signInSpeed, 1)
	if !trusted || !signInTrusted || speed == 1 {
		return d
	}
	scaled := time.Duration(min(float64(d)/speed, float64(longestPause)))
	return max(scaled, min(d, time.Millisecond))
}

// status returns the last speed, and whether no request may have gone to a real cloud.
func (c *serverClock) status() (speed float64, trusted bool) {
	if c == nil {
		return 0, true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.speed, !c.foreign && !c.azure.mayBeReal() && !c.tidb.mayBeReal()
}

// speedIn returns the speed in a response, or 0 if the response is not the server's.
func (c *serverClock) speedIn(resp *http.Response) float64 {
	address, text, _ := strings.Cut(resp.Header.Get(headerSpeed), " ")
	if speed, err := strconv.ParseFloat(text, 64); err == nil && speed > 0 && hostOf(address) == c.host {
		return speed
	}
	return 0
}

// observe records the outcome of a request. resp is nil if there was no response.
func (c *serverClock) observe(req *http.Request, resp *http.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	evidence := &c.azure
	if strings.HasPrefix(req.URL.Path, "/v1beta1/") {
		evidence = &c.tidb
	}
	c.foreign = c.foreign || !strings.EqualFold(req.URL.Host, c.host)
	if resp == nil {
		// No pause follows a request that the client has canceled.
		evidence.failed = evidence.failed || !errors.Is(req.Context().Err(), context.Canceled)
		return
	}
	c.speed, evidence.responded = c.speedIn(resp), true
	c.foreign = c.foreign || c.speed == 0
}

// tryObserver reports each try to the clock, before the policies that wait see its response.
type tryObserver struct{ clock *serverClock }

// Do implements policy.Policy.
func (o tryObserver) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	o.clock.observe(req.Raw(), resp)
	return resp, err
}

// callObserver starts the backoff of a call, and reports the calls that end before [tryObserver].
type callObserver struct {
	clock *serverClock
	retry policy.RetryOptions
}

// Do implements policy.Policy.
func (o callObserver) Do(req *policy.Request) (*http.Response, error) {
	startBackoff(req, Clock{o.clock}, o.retry)
	resp, err := req.Next()
	switch {
	case resp != nil && o.clock.speedIn(resp) == 0: // from a policy of the caller
		o.clock.observe(req.Raw(), resp)
	case resp == nil && o.clock.signIn != nil:
		// The credential may have failed, and only the server's responses show that it is not a real one.
		if speed, _ := o.clock.signIn.status(); speed == 0 {
			o.clock.observe(req.Raw(), nil)
		}
	}
	return resp, err
}
