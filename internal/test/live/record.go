package live

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// surroundings are what a run takes from its process.
type surroundings struct {
	credential azcore.TokenCredential
	transport  policy.Transporter
	variables  []string  // in the form of os.Environ
	deadline   time.Time // when go test ends the process, or zero
}

// result is what came of a run.
type result struct {
	file     string   // the recording, "" if there is none
	kept     int      // interactions in it
	findings []string // where the clouds are not as the suite expects
	summary  string   // which assumptions hold
}

// record runs the suite and writes the recording, also of a run that failed or was
// interrupted. What the suite made is removed in any case, for which a ctx that has
// ended does not matter.
func record(ctx context.Context, s settings, from surroundings, log func(string, ...any)) (_ result, err error) {
	available := timeForSteps(from.deadline)
	ctx, stop := context.WithTimeoutCause(ctx, available, errOutOfTime)
	defer stop()
	plain, err := s.open(from.credential, from.transport)
	if err != nil {
		return result{}, err
	}
	token, err := s.ready(ctx, plain)
	if err := errors.Join(err, checkEnvironment(from.variables)); err != nil {
		return result{}, err
	}
	log("%s", plan(&s))
	if available < s.estimate() {
		log("warning: the steps must stop after %v, so some may not run; use -timeout 3h", available.Round(time.Minute))
	}
	if err := plain.clean(ctx, &s, false, log); err != nil {
		return result{}, err
	}
	run := newRun()
	tape := &recorder{next: from.transport, scrub: &scrubber{newReplacements(s.subscription, run, slices.Concat(ownNames, []string{s.region, s.otherRegion})), s.publicHosts()}}
	stage, err := newStage(ctx, tape, plain, s, run, log)
	if err != nil {
		return result{}, err
	}
	secrets := guard{}
	secrets.addEnvironment(from.variables)
	secrets.add("the subscription", s.subscription)
	secrets.addToken(token)
	secrets.add("the random part of the run's names", run)

	defer func() {
		after, cancel := context.WithTimeout(context.WithoutCancel(ctx), removal)
		defer cancel()
		log("cleaning up: deleting %s and its registrations; if you interrupt this, run with %s=clean", prefix+run, envSwitch)
		stage.lag.awaitAcceptances(after)
		if removed := plain.remove(after, &s, prefix+run); removed != nil {
			err = errors.Join(err, fmt.Errorf("remove what the run has made: %w", removed))
		}
	}()
	watch := collisionWatch{tape, secrets, map[string]bool{}}
	played := stage.playSuite(ctx, watch.check)
	interactions := tape.interactions()
	summary, refuted := stage.summary(suite)
	out := result{summary: summary, kept: len(interactions), findings: stage.findings}
	file := filepath.Join(s.folder, s.recordingName(time.Now()))
	written := write(file, interactions, secrets)
	if written == nil {
		out.file = file
	}
	return out, errors.Join(played, refuted, written)
}

// recordingName is the name of a recording's file: what it is of, and when.
func (s *settings) recordingName(now time.Time) string {
	what := "azure"
	if s.withTiDBCloud() {
		what = "azure-and-tidbcloud"
	}
	return "live." + what + "." + now.UTC().Format("20060102T150405Z") + ".jsonl"
}

// cleanUp removes what all earlier runs have left behind.
func cleanUp(ctx context.Context, s settings, log func(string, ...any)) error {
	credential, err := s.signIn()
	if err != nil {
		return err
	}
	plain, err := s.open(credential, newTransport())
	if err != nil {
		return err
	}
	return plain.clean(ctx, &s, true, log)
}
