package command

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/common/shell"
)

var exportLine = regexp.MustCompile(`(?m)^export (\w+)='`)

// forPowerShell converts the server's export lines. The result is one line, so that
// Invoke-Expression runs all of it or nothing.
func forPowerShell(variables string) string {
	var statements []string
	for _, match := range exportLine.FindAllStringSubmatch(variables, -1) {
		name := match[1]
		statements = append(statements, fmt.Sprintf("$env:%s = %s", name, shell.PowerShellString(exported(variables, name))))
	}
	return strings.Join(statements, "; ") + "\n"
}
