package cli

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
)

// brokenNetwork fails every request for a private endpoint, and puts a different number into each error.
type brokenNetwork struct {
	clouds   policy.Transporter
	format   string // has verbs for the number and the cause
	requests atomic.Int32
}

func (n *brokenNetwork) RoundTrip(req *http.Request) (*http.Response, error) {
	if !strings.Contains(req.URL.Path, "/privateEndpoints/") {
		return n.clouds.Do(req)
	}
	cause := "INTERNAL_ERROR"
	if path.Base(req.URL.Path) == "svc-3" {
		cause = "PROTOCOL_ERROR"
	}
	return nil, fmt.Errorf(n.format, 40000+n.requests.Add(1), cause)
}

func TestFleetStatesANetworkFailureOnce(t *testing.T) {
	t.Parallel()
	const entries = 5
	for name, format := range map[string]string{
		"IPv4 port":    "read tcp 192.0.2.1:%d->192.0.2.2:443: %s",
		"IPv6 port":    "read udp [2001:db8::1]:%d->[2001:db8::2]:53: %s",
		"stream reset": "stream error: stream ID %d; %s; received from peer",
		"GOAWAY":       `http2: server sent GOAWAY and closed the connection; LastStreamID=%d, ErrCode=%s, debug=""`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.writeFleet(numberedEntries(entries, ""))
				run := func(flags string, width int) result {
					return s.runOn(applyFleet+flags, func(m *base.Machine) {
						m.Transport = &http.Client{Transport: &brokenNetwork{clouds: s, format: format}}
						m.Width, m.LogWidth = width, width
					})
				}
				// A screen has each cause in one progress line and in one error.
				s.wantTimes(run("", screenWidth).log, map[string]int{"INTERNAL_ERROR": 2, "PROTOCOL_ERROR": 2})
				s.wantTimes(run(" -o json", 0).out, map[string]int{"INTERNAL_ERROR": entries - 1, "PROTOCOL_ERROR": 1})

				progress, _, _ := strings.Cut(run("", 0).log, "Error:")
				s.wantTimes(progress, map[string]int{"read endpoint svc-": entries, `"https://management.azure.com/subscriptions/`: entries})
			})
		})
	}
}
