package views

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// With --no-azure, one note says that Azure is not checked, so the text of a result does not repeat that.

func azureSkipped(e endpoint.EndpointSnapshot) bool { return e.ReadError == endpoint.CodeAzureSkipped }

// StateText returns an endpoint's state as text shows it.
func StateText(state endpoint.State, e endpoint.EndpointSnapshot) string {
	if state == endpoint.StateUnknown && azureSkipped(e) && e.Connection.Status == endpoint.StatusActive {
		return output.Unverified
	}
	return string(state)
}

// registrationRows returns the text of an endpoint for which Azure was skipped.
func registrationRows(view Endpoint, e endpoint.EndpointSnapshot) [][]string {
	state := StateText(endpoint.State(view.State), e)
	rows := [][]string{{"endpoint", view.ID}, {"status", state}, {"address", view.PrivateIPAddress}, {"host", HostAndPort(e.Connection)}}
	if view.Message != "" {
		rows = append(rows, []string{"message", view.Message})
	} else if view.Reason != "" && state != output.Unverified {
		rows = append(rows, []string{"reason", view.Reason})
	}
	return rows
}

// azureChecks are the checks of Verify that read Azure.
var azureChecks = []endpoint.CheckName{
	endpoint.CheckNameProvisioned, endpoint.CheckNameTarget, endpoint.CheckNameRegion, endpoint.CheckNamePrivateIPAddress, endpoint.CheckNameConnection,
}

// checksText returns the text of a report for which Azure was skipped. There is nothing to compare side by side.
func checksText(r endpoint.Report) string {
	var skipped []string
	short := endpoint.Report{ResourceID: r.ResourceID}
	for _, check := range r.Checks {
		if check.Outcome == endpoint.OutcomeSkipped && slices.Contains(azureChecks, check.Name) {
			skipped = append(skipped, string(check.Name))
		} else {
			short.Checks = append(short.Checks, check)
		}
	}
	text := short.String() + "  Skipped: " + strings.Join(skipped, ", ") + "\n"
	if message := r.Endpoint.Connection.Message; message != "" {
		text += "  TiDB Cloud's message: " + failure.Plain(message) + "\n"
	}
	return text
}

// PausedWarning returns a warning if the cluster of a service is paused, or else nil.
func PausedWarning(service endpoint.ServiceSnapshot) []string {
	if Paused(service.ClusterState) {
		return []string{"applications cannot connect: the cluster is " + string(service.ClusterState)}
	}
	return nil
}
