// Command privatelinksim runs the simulator as a server, so that other processes and languages can
// use it. It serves Azure Resource Manager, Microsoft Entra ID and the TiDB Cloud Dedicated API on
// one HTTPS port. Run privatelinksim -help for usage.
package main

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/command"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/inspection"
)

func main() { command.Main("privatelinksim", command.Options{Library: inspection.Library{}}) }
