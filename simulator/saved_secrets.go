package simulator

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/redact"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

var errDependsOnSecret = errors.New("simulator: save: the state could not be loaded again, because a deployment depends on a secret and secrets are not saved: " +
	"create the state again without that dependency. If the value is not confidential, give it a plain type and a name that does not suggest a secret")

// removeSecrets redacts the steps. It reports whether that changed a deployment, whose template may then
// create other resources.
func (out *saved) removeSecrets(published *kernel.Secrets) (deployment bool) {
	out.Steps = slices.Clone(out.Steps)
	for i := range out.Steps {
		sent := out.Steps[i].Request
		q := sent.withoutSecrets(published)
		if q != nil && world.CloudOf(q.Path) == kernel.Azure && (q.Body != sent.Body || strings.Contains(q.Body, kernel.Redacted)) {
			// An update that changed only a secret changes nothing when it is replayed.
			out.Checksums.Versions = ""
			deployment = deployment || strings.Contains(strings.ToLower(q.Path), "/microsoft.resources/deployments/")
		}
		out.Steps[i].Request = q
	}
	return deployment
}

// withoutSecrets returns a copy of the request that makes the same resources.
func (q *savedRequest) withoutSecrets(published *kernel.Secrets) *savedRequest {
	if q == nil {
		return nil
	}
	clean := *q
	clean.Query = redact.Query(q.Query)
	clean.Body = redact.Body(world.CloudOf(q.Path), q.Path, q.Body, published)
	return &clean
}

// sameOutcome reports whether a redacted state can be loaded, and has the resources of the original after
// the running deployments have finished.
func sameOutcome(original, redacted saved) bool {
	const longestDeployment = 7 * 24 * time.Hour
	var outcomes [2]string
	for i, state := range []saved{original, redacted} {
		s, err := rebuild(state, &Options{Clock: Manual(), JournalLimit: -1, RecordBytes: -1})
		if err != nil {
			return false
		}
		// The last step may have used fewer IDs in one replay. Later IDs must not count as a difference.
		s.state.RewindIDs()
		s.settle(state.Now.Add(longestDeployment))
		outcomes[i] = s.state.Outcome()
	}
	return outcomes[0] == outcomes[1]
}
