package main

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/handler"
)

const (
	// checkJitter is the share of the check interval by which the checks of many objects are spread out.
	checkJitter = 0.1

	// earlyCheckPause is the shortest pause before the next check of an object whose cluster is unavailable.
	earlyCheckPause = 5 * time.Minute
	// earlyCheckSpacing separates the early checks of all objects. A check costs two requests, so these
	// checks use at most a fifth of the API key's 100 requests per minute.
	earlyCheckSpacing = 6 * time.Second

	// priorityWindow is how long a change keeps its priority. It covers a creation during a short outage.
	priorityWindow = 30 * time.Minute
	// slowStep is the duration of a step after which a change loses its priority.
	slowStep = 10 * time.Second
)

// regularPause returns the pause before the next check of a connected object.
func regularPause(checkInterval time.Duration) time.Duration {
	return wait.Jitter(checkInterval, checkJitter)
}

// earlyChecks schedules the checks of objects whose cluster is unavailable, so that they become Ready
// soon after the cluster resumes.
type earlyChecks struct {
	mu   sync.Mutex
	last time.Time // when the last scheduled check is due
}

// schedule reserves the next early check, and returns the pause before it. If a regular check would be
// due first, it reserves nothing and returns the regular pause.
func (e *earlyChecks) schedule(checkInterval time.Duration) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	pause := max(earlyCheckPause, time.Until(e.last.Add(earlyCheckSpacing)))
	if pause >= checkInterval {
		return regularPause(checkInterval)
	}
	e.last = time.Now().Add(pause)
	return pause
}

// nextPriority returns the queue priority of an object's next step, or nil to keep the current priority.
//
// controller-runtime gives low priority to the objects that exist at startup. Newer objects with slow
// requests could block them forever, so only a recent change with quick steps keeps its priority.
func nextPriority(object *PrivateEndpoint, stepDuration time.Duration) *int {
	progress := meta.FindStatusCondition(object.Status.Conditions, conditionProgressing)
	changing := progress != nil && progress.Status == metav1.ConditionTrue
	if changing && time.Since(progress.LastTransitionTime.Time) < priorityWindow && stepDuration < slowStep {
		return nil
	}
	return new(handler.LowPriority)
}
