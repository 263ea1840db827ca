package world

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// PendingFailure is simulator.PendingFailure, which describes its fields.
type PendingFailure struct{ ID, Command, Target, Message, Code string }

// operationFailed is the code of an operation that was told to fail without one.
const operationFailed = "InternalServerError"

// acceptanceFailed is the default message of a registration that is scripted to fail.
const acceptanceFailed = "internal error"

// maxPending is how many failures may be pending. It bounds the memory of failures that
// never happen.
const maxPending = 1000

// PendingFailures returns the pending failures: those of operations first, each kind in
// the order of its targets.
func (s *State) PendingFailures() []PendingFailure {
	all := []PendingFailure{}
	if len(s.arm.Failing)+len(s.tidb.FailingAcceptances) == 0 {
		return all // every write asks, and sorting nothing would still allocate
	}
	for _, key := range slices.Sorted(maps.Keys(s.arm.Failing)) {
		for _, f := range s.arm.Failing[key] {
			if f.Code == operationFailed {
				f.Code = ""
			}
			all = append(all, PendingFailure{numbered(operationFailureID(key), f), "FailNextOperation", key, f.Message, f.Code})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.tidb.FailingAcceptances)) {
		for _, f := range s.tidb.FailingAcceptances[id] {
			all = append(all, PendingFailure{numbered(acceptanceFailureID(id), f), "FailNextAcceptance", id, f.Message, ""})
		}
	}
	return all
}

// numbered returns the ID of a failure, given the ID of its target's first failure.
func numbered(firstID string, f kernel.Failure) string {
	if f.Number == 1 {
		return firstID
	}
	return fmt.Sprintf("%s.%d", firstID, f.Number)
}

// operationFailureID returns an ID that is short and has no slash, unlike key.
func operationFailureID(key string) string {
	h := fnv.New64a()
	_, _ = h.Write([]byte(key))
	return fmt.Sprintf("operation-%016x", h.Sum64())
}

func acceptanceFailureID(clusterID string) string { return "acceptance-" + clusterID }

// failNextOperation makes the next long-running operation on a resource, which need not
// exist yet, end Failed.
func (s *State) failNextOperation(resourceID, code, message string) (failureID string, err error) {
	key := kernel.Lower(strings.TrimSpace(resourceID))
	if _, named, found := strings.Cut(key, "/providers/"); !strings.HasPrefix(key, "/subscriptions/") || !found || !strings.Contains(named, "/") {
		return "", backdoor.Invalid(fmt.Sprintf("%q is not an Azure resource ID", resourceID), "pass an ID such as /subscriptions/{id}/resourceGroups/{name}/providers/Microsoft.Network/privateEndpoints/{name}")
	}
	f, err := s.schedule(&s.arm.Failing, key, kernel.Failure{Code: cmp.Or(code, operationFailed), Message: cmp.Or(message, "An error occurred.")})
	return numbered(operationFailureID(key), f), err
}

// failNextAcceptance makes the next acceptance of an endpoint on any node group of the
// cluster end FAILED.
func (s *State) failNextAcceptance(clusterID, message string) (failureID string, err error) {
	cl, err := s.tidb.ClusterNamed(clusterID)
	if err != nil {
		return "", err
	}
	f, err := s.schedule(&s.tidb.FailingAcceptances, cl.ID, kernel.Failure{Message: cmp.Or(message, acceptanceFailed)})
	return numbered(acceptanceFailureID(cl.ID), f), err
}

// schedule adds a failure for a target. It returns an error if maxPending failures are pending.
func (s *State) schedule(all *kernel.Failures, target string, f kernel.Failure) (kernel.Failure, error) {
	if !s.kernel.Has(kernel.FailuresQueue) {
		delete(*all, target)
	}
	if s.arm.Failing.Len()+s.tidb.FailingAcceptances.Len() >= maxPending {
		return f, backdoor.Conflict(fmt.Sprintf("the limit of %d pending failures is reached", maxPending), "remove some with RemoveFault, or all with ClearFaults")
	}
	return all.Add(target, f), nil
}

// removeFailure removes one pending failure.
func (s *State) removeFailure(id string) error {
	remove := func(all kernel.Failures, firstID func(target string) string) bool {
		for target, queue := range all {
			if i := slices.IndexFunc(queue, func(f kernel.Failure) bool { return numbered(firstID(target), f) == id }); i >= 0 {
				all.Remove(target, i)
				return true
			}
		}
		return false
	}
	if remove(s.arm.Failing, operationFailureID) || remove(s.tidb.FailingAcceptances, acceptanceFailureID) {
		return nil
	}
	return backdoor.Missing("pending failure", id, "list the IDs with PendingFailures")
}

// clearFailures removes all pending failures.
func (s *State) clearFailures() {
	clear(s.arm.Failing)
	clear(s.tidb.FailingAcceptances)
}
