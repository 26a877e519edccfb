package escrowcmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// NewImportCommand returns the command "import".
func NewImportCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "import",
		Short:   "Import registrations from another system",
		Long:    "Imports registrations from a zone file, from escrow deposits, or from CSV files and workbooks.",
		Example: "  cadastre import zone example.zone --registrar registrar-a",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newImportZoneCommand(a, flags), newImportEscrowCommand(a, flags), newImportCSVCommand(a, flags))
	cmd.AddCommand(newImportFollowCommand(a, flags), newImportStatusCommand(a, flags), newImportFinishCommand(a, flags))
	return cmd
}
