package world

import (
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
)

// defineRole defines a role of Azure, or changes one that was defined before, also for
// applications that have it.
func (s *State) defineRole(role entra.AzureRole, actions, notActions []string) error {
	if strings.TrimSpace(string(role)) == "" {
		return backdoor.Invalid("the role has no name", "pass a role name")
	}
	if s.entra.IsReserved(role) {
		return backdoor.Conflict(fmt.Sprintf("the role %q is built in and cannot be changed", role), "pass another name")
	}
	granted := entra.Permission{Actions: []string{}, NotActions: []string{}}
	for _, list := range []struct {
		from []string
		to   *[]string
	}{{actions, &granted.Actions}, {notActions, &granted.NotActions}} {
		for _, action := range list.from {
			if action = strings.TrimSpace(action); action != "*" && !strings.Contains(action, "/") {
				return backdoor.Invalid(fmt.Sprintf("%q is not a valid action", action), "pass an action such as Microsoft.Network/privateEndpoints/delete (* is a wildcard)")
			}
			*list.to = append(*list.to, action)
		}
	}
	s.entra.CustomRoles[role] = granted
	return nil
}

// checkAzureRole returns an error if there is no such role; "" means none.
func (s *State) checkAzureRole(role entra.AzureRole) error {
	if _, known := s.entra.PermissionOf(role); role == "" || known {
		return nil
	}
	return backdoor.Invalid(fmt.Sprintf("role %q is not one of %q", role, s.entra.Roles()), `pass one of these roles or "" for no role, or define the role with DefineAzureRole`)
}
