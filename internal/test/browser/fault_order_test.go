package browser

import (
	"strings"
	"testing"
)

func TestFaultThatClientsMeetLeads(t *testing.T) {
	t.Parallel()
	const (
		listed    = `[...document.querySelectorAll('.panel .verdict, .panel .todo b')].map(e => e.innerText).join('; ')`
		azureDown = `faults {"cloud":"azure","status":503,"times":-1}`
		tidbDown  = `faults {"cloud":"tidbcloud","status":503,"times":-1}`
		full      = `commands/LimitPrivateEndpoints {"most":0,"full":true,"for":"5m"}`
		stale     = `commands/SetReadLag {"azure":"20s","tidbCloud":"20s","for":"5m"}`
		operation = `commands/FailNextOperation {"resourceId":"ENDPOINT"}`
		accepting = `commands/FailNextAcceptance {"clusterId":"CLUSTER"}`
	)
	for name, test := range map[string]struct {
		calls []string
		want  string
	}{
		"outage":       {[]string{azureDown, full}, "Azure is down; All virtual networks are full (overridden)"},
		"other cloud":  {[]string{tidbDown, full}, "TiDB Cloud is down; All virtual networks are full"},
		"half the lag": {[]string{azureDown, stale}, "Azure is down; Reads are stale"},
		"all the lag":  {[]string{azureDown, tidbDown, stale}, "Azure is down; TiDB Cloud is down; Reads are stale (overridden)"},
		"lag of Azure": {[]string{azureDown, `commands/SetReadLag {"operations":"20s"}`}, "Azure is down; Reads are stale (overridden)"},
		"operation":    {[]string{operation, accepting, azureDown}, "Azure is down; The next acceptance will fail; The next operation will fail (overridden)"},
		"acceptance":   {[]string{operation, accepting, tidbDown}, "TiDB Cloud is down; The next operation will fail; The next acceptance will fail (overridden)"},
		"some methods": {[]string{`faults {"method":"DELETE, PUT","kind":"reset-before","times":-1}`, full, stale}, "Reset the connection; Reads are stale; All virtual networks are full (overridden)"},
		"one path":     {[]string{`faults {"path":"privateEndpoints/*","status":403,"times":-1}`, full}, "Return error 403; All virtual networks are full"},
		"older path":   {[]string{`faults {"path":"subnets/*","status":403,"times":-1}`, azureDown, full}, "Azure is down; Return error 403; All virtual networks are full (overridden)"},
		"one request":  {[]string{`faults {"status":403}`, full}, "Return error 403; All virtual networks are full"},
		"one write":    {[]string{`faults {"method":"DELETE","status":403}`, full}, "All virtual networks are full; Return error 403"},
		"slow first":   {[]string{`faults {"cloud":"azure","kind":"delay-reply","delay":"1s","times":-1}`, azureDown, full}, "Azure is slow; All virtual networks are full; Azure is down (overridden)"},
		"later first":  {[]string{`faults {"method":"PUT","later":true,"times":-1}`, azureDown, full}, "Azure is down; All virtual networks are full; Fail the operation"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			ids := strings.NewReplacer("ENDPOINT", w.endpointID("pe"), "CLUSTER", w.cluster.ClusterID)
			for _, call := range test.calls {
				path, body, _ := strings.Cut(ids.Replace(call), " ")
				w.post(path, body)
			}
			b := open(t, w.page("#/faults/now"))
			b.until(heading)
			b.wantText(listed, test.want)
			if name == "outage" {
				b.sees("All virtual networks are full (overridden)\nNo effect until “Azure is down” ends.")
				b.review("overridden-limit")
			}
			b.quiet()
		})
	}
}
