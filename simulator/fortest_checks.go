package simulator

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// permissionProbe ends the path of the nonexistent resource that package privatelink reads to find
// out whether it may read network interfaces.
const permissionProbe = "/networkinterfaces/none"

// noteChecks replaces the errors that precede every successful creation or deletion with short notes, so
// that they do not look like the cause of a failure. If the write never follows, the error may be that
// cause, and it stays. So does the error of a request that met a fault or a stale replica.
func noteChecks(entries []logEntry) {
	later := azureWrites{}
	for i, e := range slices.Backward(entries) {
		if e.Cloud == string(kernel.Azure) && e.isWrite() {
			later[azureWrite{e.Method, pathKey(e.Path)}] = true
		}
		undisturbed := e.Fault == "" && e.Behind == 0
		if note := e.noteBefore(later); note != "" && undisturbed {
			entries[i].cloudError, entries[i].note = cloudError{}, note
		}
	}
}

// azureWrite identifies a write to Azure, whether or not it succeeded.
type azureWrite struct{ method, pathKey string }

type azureWrites map[azureWrite]bool

func (w azureWrites) has(method, path string) bool { return w[azureWrite{method, pathKey(path)}] }

// noteBefore returns the note for a check that the writes follow, or "" for any other entry. A note states
// what the response means, because the simulator cannot know why a client sent the request.
func (e logEntry) noteBefore(later azureWrites) string {
	notFound := e.Method == http.MethodGet && e.code == "ResourceNotFound"
	switch {
	case notFound && later.has(http.MethodPut, e.Path):
		return "does not exist yet"
	case notFound && len(later) > 0 && strings.HasSuffix(pathKey(e.Path), permissionProbe):
		return "read is permitted"
	case e.endpointMissing && later.has(http.MethodPut, e.validatedEndpoint()):
		return "endpoint does not exist yet"
	case e.Status == http.StatusConflict && later.has(http.MethodDelete, e.validatedEndpoint()):
		return "already registered"
	}
	return ""
}

// validatedEndpoint returns the ID of the private endpoint in a validation request, or "".
func (e logEntry) validatedEndpoint() string {
	var body struct{ EndpointID string }
	if e.ValidateOnly && e.Exchange != nil {
		_ = json.Unmarshal(e.Exchange.RequestBody, &body) // another format leaves the field empty
	}
	return body.EndpointID
}
