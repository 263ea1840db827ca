package simulator

import (
	"fmt"
	"strings"
)

// responseText returns the cloud's status, followed by what happened to the request.
func (e Entry) responseText() string {
	notes := e.faultNames()
	if e.Waiting || e.GaveUp || e.Replayed { // otherwise, the fault's name explains it
		notes = append(notes, e.undelivered())
	}
	text := fmt.Sprintf("-> %d", e.Status)
	if len(notes) > 0 {
		text += " [" + strings.Join(notes, "] [") + "]"
	}
	return text
}

// faultNames returns the faults that a request met, for every export format.
func (e Entry) faultNames() (names []string) {
	if e.Fault != "" {
		names = append(names, string(e.Fault))
	}
	if e.FailureID != "" {
		kind, _, _ := strings.Cut(e.FailureID, "-")
		names = append(names, failureName(kind))
	}
	if e.Behind > 0 {
		names = append(names, "read "+e.Behind.String()+" behind")
	}
	return names
}

// failureName describes a failure, given its ID without the part that identifies the target.
func failureName(kind string) string {
	switch kind {
	case "endpointLimit":
		return "endpoint limit"
	case "clusterPaused":
		return "cluster paused"
	}
	return kind + " set to fail"
}

// undelivered describes why the journal cannot show a response that the client received, or returns ""
// if it can. It must agree with resultOf in the web UI.
func (e Entry) undelivered() string {
	switch {
	case e.Replayed:
		return "rebuilt, delivery unknown"
	case e.Waiting:
		return "client waiting"
	case e.GaveUp:
		return "client gave up"
	case e.Fault == FaultKindResetBefore, e.Fault == FaultKindLoseReply:
		return "no response"
	}
	return ""
}

// undeliveredText is like undelivered, and adds the status if the cloud has executed the request.
func (e Entry) undeliveredText() string {
	switch {
	case e.Replayed:
		return fmt.Sprintf("status %d, %s", e.Status, e.undelivered())
	case e.Fault == FaultKindResetBefore:
		return e.undelivered()
	}
	return fmt.Sprintf("%s, status %d not delivered", e.undelivered(), e.Status)
}
