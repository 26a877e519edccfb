package objectcmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/contactcopy"
)

func newContactExportCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var asHTML bool
	request := &clusterpb.ExportContactRequest{}
	cmd := &cobra.Command{
		Use:   "export ID",
		Short: "Make a copy of all that is stored about a contact, for the person",
		Long: `Prints all that the registry holds about a contact: its data and every earlier version, the names
that use or used it, the records that mention it, requests for its data, and who was shown it. The
output is JSON, or with --html a page to print. It also works for a deleted contact; give its ROID if
another contact has had the id since. The export is itself recorded.

Read the copy before you hand it out: it names staff and requesters, and earlier versions may be
those of another person. Records about names in secret cases are left out.`,
		Example: "  cadastre contact export sh8013 > sh8013.json\n  cadastre contact export sh8013 --html --reason 'letter of 1 March' > sh8013.html",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Id = args[0]
			if asHTML && a.JSON {
				return &cli.UsageError{Reason: "give either --html or --json"}
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			response, err := client.ExportContact(cmd.Context(), request)
			if err != nil {
				return cli.UserError(err)
			}
			var made contactcopy.Copy
			if err := json.Unmarshal(response.GetDocument(), &made); err != nil {
				return fmt.Errorf("read the copy: %w", err)
			}
			if n := response.GetSecretRecords(); n > 0 {
				a.Printf("Records left out because of secret cases: %d. The copy does not say so.\n", n)
			}
			if asHTML {
				return made.WriteHTML(a.Stdout)
			}
			encoder := json.NewEncoder(a.Stdout)
			encoder.SetIndent("", "  ")
			return encoder.Encode(&made)
		},
	}
	cmd.Flags().BoolVar(&asHTML, "html", false, "print a page for people instead of JSON")
	cmd.Flags().StringVar(&request.Reason, "reason", "", "why the copy is made, for the record")
	return cmd
}
