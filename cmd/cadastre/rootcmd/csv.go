package rootcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// otherLists are the commands that print a list under another name than "list".
var otherLists = []string{
	"billing invoices", "billing overdue", "billing payments", "billing requests", "billing year",
	"cluster members", "contact erasures", "domain count", "host users", "import status",
	"launch applications", "operator revoked", "plan show", "token auctions", "zone health",
}

// offerCSV adds --csv to all lists. They print with cli.App.PrintList or a cli.RowPrinter.
func offerCSV(a *cli.App, cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		offerCSV(a, child)
	}
	if cmd.Name() == "list" || slices.Contains(otherLists, strings.TrimPrefix(cmd.CommandPath(), "cadastre ")) {
		cmd.Flags().BoolVar(&a.CSV, "csv", false, "print the list as comma-separated values")
	}
}
