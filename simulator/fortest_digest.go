package simulator

import (
	"net/http"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// digestRole is the part that a request has in TiDB Cloud's HTTP Digest authentication.
type digestRole uint8

const (
	digestNone      digestRole = iota
	digestChallenge            // the 401 response only supplies a nonce, and does not reject the key
	digestAnswer               // the request has credentials, which may be wrong
)

func digestRoleOf(r *kernel.Request, reply *kernel.Reply) digestRole {
	if reply.Cloud != kernel.TiDBCloud {
		return digestNone
	}
	signed := r.Authorization != ""
	if reply.Status == http.StatusUnauthorized {
		challenge := reply.Header.Get("Www-Authenticate") // an injected 401 has none
		needsNonce := !signed || strings.HasSuffix(challenge, "stale=true")
		if challenge != "" && needsNonce {
			return digestChallenge
		}
	}
	if signed {
		return digestAnswer
	}
	return digestNone
}

// withoutAnsweredChallenges omits each challenge after which the caller repeated its request with
// credentials. The repeated request shows whether the key was accepted. A challenge that met a
// fault stays, so that the log shows every fault.
func withoutAnsweredChallenges(entries []logEntry) []logEntry {
	open := map[requestKey][]int{} // entry numbers; several goroutines can send the same request
	answered := map[int]bool{}
	for _, e := range entries {
		key := e.request()
		switch last := len(open[key]) - 1; {
		case e.digest == digestChallenge:
			open[key] = append(open[key], e.Number)
		case e.digest == digestAnswer && last >= 0:
			answered[open[key][last]] = true
			open[key] = open[key][:last]
		}
	}
	return slices.DeleteFunc(entries, func(e logEntry) bool { return answered[e.Number] && e.Fault == "" })
}
