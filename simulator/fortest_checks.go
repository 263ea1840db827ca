package simulator

import (
	"net/http"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// permissionProbe ends the path of the nonexistent resource that package privatelink reads to find
// out whether it may read network interfaces.
const permissionProbe = "/networkinterfaces/none"

// noteChecks replaces the errors that precede every successful creation with short notes, so that they
// do not look like the cause of a failure. If the write never follows, the error may be that cause, and
// it stays. So does the error of a request that met a fault.
func noteChecks(entries []logEntry) {
	later := laterWrites{put: map[string]bool{}}
	for i, e := range slices.Backward(entries) {
		later.add(e.Entry)
		if note := later.noteFor(e); note != "" && e.Fault == "" {
			entries[i].cloudError, entries[i].note = cloudError{}, note
		}
	}
}

// laterWrites are the writes to Azure that follow an entry, whether or not they succeeded.
type laterWrites struct {
	exist bool
	put   map[string]bool // by pathKey
}

func (w *laterWrites) add(e Entry) {
	if e.Cloud != string(kernel.Azure) || !e.isWrite() {
		return
	}
	w.exist = true
	if e.Method == http.MethodPut {
		w.put[pathKey(e.Path)] = true
	}
}

// noteFor returns the note for a check, or "" for any other entry. A note states what the response
// means, because the simulator cannot know why a client sent the request.
func (w *laterWrites) noteFor(e logEntry) string {
	notFound := e.Method == http.MethodGet && e.code == "ResourceNotFound"
	switch {
	case notFound && w.put[pathKey(e.Path)]:
		return "not created yet"
	case notFound && w.exist && strings.HasSuffix(pathKey(e.Path), permissionProbe):
		return "read is permitted"
	case e.ValidateOnly && e.missingEndpoint != "" && w.put[pathKey(e.missingEndpoint)]:
		return "endpoint not created yet"
	}
	return ""
}
