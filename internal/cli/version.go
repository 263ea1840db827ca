package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/common/version"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// versionView is the JSON and YAML output of the version command.
type versionView struct {
	Version string `json:"version"`
}

func versionCommand(a *base.App) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version", Long: "Print the version of tidbprivatelink.", Example: base.ExampleText([]string{"version"}), Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			a.Started = true
			v := version.Command()
			return a.Print(&output.Document{Data: versionView{v}, Table: func(w io.Writer) { _, _ = fmt.Fprintln(w, problem.Program, "version", v) }, Cells: [][]string{{v}}, Names: []string{v}, Whole: true})
		},
	}
}
