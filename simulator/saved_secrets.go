package simulator

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/control"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/redact"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// removeSecrets redacts the steps, and adds the results that deployments need in place of their
// secrets. If that is not enough to rebuild the state, the error is a *control.IncompleteError.
func (out *saved) removeSecrets(published *kernel.Secrets) error {
	original := slices.Clone(out.Steps)
	out.Steps = slices.Clone(out.Steps)
	var deployments []redactedDeployment
	for i, sent := range original {
		q := sent.Request.withoutSecrets(published)
		out.Steps[i].Request = q
		if q == nil || world.CloudOf(q.Path) != kernel.Azure || q.Body == sent.Request.Body && !strings.Contains(q.Body, kernel.Redacted) {
			continue
		}
		// An update that changed only a secret changes nothing when it is replayed.
		out.Checksums.Versions = ""
		if strings.Contains(strings.ToLower(q.Path), "/microsoft.resources/deployments/") {
			original[i].trace = kernel.NewTemplateTrace()
			d := redactedDeployment{&out.Steps[i], original[i].trace, map[string]json.RawMessage{}}
			maps.Copy(d.given, sent.Results)
			deployments = append(deployments, d)
		}
	}
	if len(deployments) == 0 {
		return nil
	}
	want, err := out.rehearse(original, nil)
	if err != nil {
		return err
	}
	got, err := out.findResults(deployments, want.positions)
	if err != nil {
		return err
	}
	complete := !got.diverged && got.checksum == out.Checksums.Resources && got.outcome == want.outcome
	if out.Steps, out.Checksums.Resources = got.steps, got.checksum; complete {
		return nil
	}
	return &control.IncompleteError{Problems: secretProblems(deployments), SaveRest: out.write}
}

// redactedDeployment is a deployment request whose secrets were removed.
type redactedDeployment struct {
	step     *savedStep
	original *kernel.TemplateTrace      // of its replay with the secrets
	given    map[string]json.RawMessage // the results with which a rehearsal starts
}

// findResults rehearses the redacted steps, which adds the results of the deployments. It starts again
// if a failure has to be saved too, because the results after that point are wrong.
func (out *saved) findResults(deployments []redactedDeployment, positions [][]byte) (rehearsal, error) {
	for {
		for _, d := range deployments {
			original := *d.original
			original.Values = maps.Clone(original.Values) // a rehearsal uses them up
			d.step.Results, d.step.trace, d.step.original = maps.Clone(d.given), kernel.NewTemplateTrace(), &original
		}
		got, err := out.rehearse(out.Steps, positions)
		again := false
		for _, d := range deployments {
			again = d.giveMissedRejections() || again
		}
		if err != nil || !again {
			return got, err
		}
	}
}

// giveMissedRejections saves the failures that the last rehearsal did not repeat, and reports whether
// there were new ones. The other failures are not saved, so that they keep their messages.
func (d redactedDeployment) giveMissedRejections() (added bool) {
	for key, rejection := range d.original.Rejections {
		if d.given[key] == nil && !slices.Equal(d.step.trace.Rejections[key], rejection) {
			d.given[key], added = rejection, true
		}
	}
	return added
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

// rehearsal is the result of a replay that continues after a step has failed.
type rehearsal struct {
	steps     []savedStep // the steps that Load can replay
	positions [][]byte    // of the ID generator after each step
	diverged  bool        // a change had another result than it had originally
	checksum  string      // of the resources at the time of saving
	outcome   string      // after the running deployments have finished
}

// rehearse replays steps in a new simulator. If positions is not nil, it adds steps that keep the ID
// generator at these positions, so that a step that fails does not change unrelated host names.
func (h savedHead) rehearse(steps []savedStep, positions [][]byte) (r rehearsal, err error) {
	empty := saved{savedHead: h}
	empty.Now = h.Started
	s, err := rebuild(empty, &Options{Clock: Manual(), JournalLimit: -1})
	if err != nil {
		return r, err
	}
	for i, step := range steps {
		reply, err := s.playBack(step)
		r.diverged = r.diverged || err != nil || step.diverges(reply) && !step.previewsTemplate()
		if step.Status = reply.Status; err == nil {
			r.steps = append(r.steps, step)
		}
		r.positions = append(r.positions, s.state.NextIDPosition())
		if positions != nil && (err != nil || !slices.Equal(r.positions[i], positions[i])) {
			align := savedStep{At: step.At, IDs: positions[i]}
			if _, err := s.playBack(align); err != nil {
				return r, err
			}
			r.steps = append(r.steps, align)
		}
	}
	s.settle(h.Now)
	r.checksum = s.state.Checksums().Resources
	const longestDeployment = 7 * 24 * time.Hour
	s.settle(h.Now.Add(longestDeployment))
	r.outcome = s.state.Outcome()
	return r, nil
}

// previewsTemplate reports whether a step is the validation or what-if of a template with secrets.
func (s *savedStep) previewsTemplate() bool {
	return s.trace != nil && s.Request.Method == http.MethodPost
}

// secretProblems describes the deployments that create other resources without their secrets. If
// only a property differs, any of the deployments can be the cause.
func secretProblems(deployments []redactedDeployment) (problems []string) {
	differs := func(d redactedDeployment) bool { return !maps.Equal(d.step.trace.Outcome, d.original.Outcome) }
	identified := slices.ContainsFunc(deployments, differs)
	for _, d := range deployments {
		if identified && !differs(d) {
			continue
		}
		secret := "a secret in its template"
		if names := slices.Sorted(maps.Keys(d.original.Parameters)); len(names) > 0 {
			secret = "the secret value of " + strings.Join(names, " or ")
		}
		problems = append(problems, plain(fmt.Sprintf("deployment %s cannot be restored completely, because it depends on %s and secrets are not saved; "+
			"if the value is not confidential, give it a plain type and a name that does not suggest a secret", d.step.Request.Path, secret)))
	}
	slices.Sort(problems)
	return slices.Compact(problems)
}
