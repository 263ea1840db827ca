package arm

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// listOperations lists the actions that roles can grant on the simulated types of a namespace. The
// format is described, but the display texts differ from Azure's.
func (c *Call) listOperations(about []string) kernel.Reply {
	namespace := c.State.spelled(about[0])
	operations := map[string]any{}
	for _, p := range c.State.Providers {
		if p.Namespace != namespace {
			continue
		}
		for _, t := range p.types {
			for method, verb := range map[string]string{"GET": "read", "PUT": "write", "DELETE": "delete", "POST": "action"} {
				if name := t.Full + "/" + verb; t.One[method] != nil || t.All[method] != nil {
					operations[name] = map[string]any{"name": name, "display": map[string]string{
						"provider": strings.ReplaceAll(namespace, ".", " "), "resource": t.Path, "operation": verb, "description": "Allows " + method + " of " + t.Path + ".",
					}}
				}
			}
		}
	}
	if len(operations) == 0 {
		return c.Fail(GatewayError(501, "NotSimulated", "The provider '"+namespace+"' is not simulated. Simulated providers: "+strings.Join(c.State.namespaces(), ", ")+"."))
	}
	var list []any
	for _, name := range slices.Sorted(maps.Keys(operations)) {
		list = append(list, operations[name])
	}
	return c.ReplyList(list)
}
