package simulator_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// receipt is the status and the body that a client has received. It is zero for no response.
type receipt struct {
	status int
	body   string
}

func receive(sim *simulator.Simulator, r *http.Request) receipt {
	response, err := sim.Do(r)
	if err != nil {
		return receipt{}
	}
	defer func() { _ = response.Body.Close() }()
	body, _ := io.ReadAll(response.Body) // a truncated body ends with an error
	return receipt{response.StatusCode, string(body)}
}

// wantExports checks the exports of a journal that has one request.
func wantExports(t *testing.T, sim *simulator.Simulator, want receipt, wantDiagram, wantText string) {
	t.Helper()
	a, _ := archiveOf(t, sim)
	entry := a.Log.Entries[0]
	response := entry.Response
	if got := (receipt{response.Status, response.Content.Text}); got != want || response.Content.Size != len(want.body) {
		t.Errorf("the archive has %+v and the size %d, but the client received %+v", got, response.Content.Size, want)
	}
	if want.status == 0 && (len(response.Headers) > 0 || entry.Time > 0) {
		t.Errorf("the archive has the headers %v after %v ms, but the client received none", response.Headers, entry.Time)
	}
	var diagram strings.Builder
	if err := sim.Journal().WriteMermaid(&diagram); err != nil {
		t.Fatal(err)
	}
	if _, got, _ := strings.Cut(diagram.String(), "GET /subscriptions\n"); strings.TrimSpace(got) != wantDiagram {
		t.Errorf("the diagram ends with %q, want %q", got, wantDiagram)
	}
	if _, got, _ := strings.Cut(sim.Journal()[0].String(), " -> "); got != wantText {
		t.Errorf("the text ends with %q, want %q", got, wantText)
	}
}

func TestExportsShowWhatTheClientReceived(t *testing.T) {
	t.Parallel()
	const timeout = time.Minute
	for name, test := range map[string]struct {
		fault         simulator.Fault
		diagram, text string
	}{
		"rejected":    {simulator.Fault{Status: 503}, "azure-->>client: 503 (refuse)", "503 [refuse]"},
		"garbled":     {simulator.Fault{Kind: simulator.FaultKindGarble}, "azure-->>client: 401 (garble)", "401 [garble]"},
		"truncated":   {simulator.Fault{Kind: simulator.FaultKindTruncate}, "azure-->>client: 401 (truncate)", "401 [truncate]"},
		"short delay": {simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: timeout / 2}, "azure-->>client: 401 (delay-reply)", "401 [delay-reply]"},
		"reset":       {simulator.Fault{Kind: simulator.FaultKindResetBefore}, "Note over client,azure: no response (reset-before)", "0 [reset-before]"},
		"lost": {
			simulator.Fault{Kind: simulator.FaultKindLoseReply},
			"Note over client,azure: no response, status 401 not delivered (lose-reply)", "401 [lose-reply]",
		},
		"long delay": {
			simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: 2 * timeout},
			"Note over client,azure: client gave up, status 401 not delivered (delay-reply)", "401 [delay-reply] [client gave up]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.New(nil)
				succeed(t, sim.InjectFault(test.fault))
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				wantExports(t, sim, receive(sim, anonymousRead(ctx)), test.diagram, test.text)
			})
		})
	}
}

func TestExportsShowThatTheClientIsWaiting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.New(&simulator.Options{Latency: time.Minute})
		received := make(chan receipt)
		go func() { received <- receive(sim, anonymousRead(t.Context())) }()
		synctest.Wait()
		wantExports(t, sim, receipt{}, "Note over client,azure: client waiting, status 401 not delivered", "401 [client waiting]")
		wantExports(t, sim, <-received, "azure-->>client: 401", "401")
	})
}

func TestResetConnectionHasNoResponse(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	succeed(t, sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindResetBefore}))
	receive(sim, anonymousRead(t.Context()))
	if x := sim.Journal()[0].Exchange; len(x.ResponseHeader) > 0 || x.ResponseSize > 0 {
		t.Errorf("the journal has the response %v %s", x.ResponseHeader, x.ResponseBody)
	}
}

func anonymousRead(ctx context.Context) *http.Request {
	return httptest.NewRequestWithContext(ctx, http.MethodGet, "https://management.azure.com/subscriptions?api-version=2022-12-01", nil)
}
