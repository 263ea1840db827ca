package suggest

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const noAzure = "--no-azure"

// Command returns a command line for one endpoint. It works with the credentials of this run.
func (s Suggester) Command(verb string, id privatelink.PrivateEndpointID, group endpoint.NodeGroupID, flags ...string) string {
	args := []string{verb, id.String(), "--cluster", group.Cluster}
	if group.ID != "" {
		args = append(args, "--node-group", group.ID)
	}
	args = append(args, flags...)
	if s.session.NoAzure && !slices.Contains(flags, noAzure) {
		args = append(args, noAzure)
	}
	return problem.CommandLine(append(args, s.global...))
}

// NameDeletions puts complete commands into the remedies of a run without Azure, which cannot refer to inspect.
// In an incomplete command, a default could select a working endpoint of the same name.
func (s Suggester) NameDeletions(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) {
	if s.session.NoAzure && service.NodeGroup.ID != "" {
		s.session.Words[endpoint.TermUnregister] = s.Command("disconnect", e.ID, service.NodeGroup)
		s.session.Words[endpoint.TermReject] = s.Command("reject", e.ID, service.NodeGroup)
	}
}
