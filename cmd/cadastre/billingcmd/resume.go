package billingcmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/smallfile"
	"cadastre/query/invoice"
)

func newResumeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		last, dir, reason string
		void              []string
	)
	cmd := &cobra.Command{
		Use:   "resume --last NUMBER",
		Short: "Issue invoices and close months again after a restore",
		Long: `A restored registry does not know which invoices were issued after its backup, so it issues none until you tell it.
Name the last invoice or credit note that was ever issued, and give a directory with the UBL files of those that
were lost. They keep their numbers, and closing their month again bills only what differs.

With no_invoices, months wait too, because one that was exported may now close with other figures. Give --last none
if the registry never issued an invoice.`,
		Example: "  cadastre billing resume --last INV-000212 --from invoices\n  cadastre billing resume --last none",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			files, err := readUBLFiles(dir)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				status, err := readStatus(ctx, client)
				if err != nil {
					return err
				}
				tlds, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				command, err := invoice.Resume(tlds.GetFeatureLevel(), status.LastNumber, last, files, void)
				if err != nil {
					return &cli.UsageError{Reason: err.Error()}
				}
				command.Reason = reason
				if _, err := client.Commit(ctx, command); err != nil {
					return err
				}
				if status, err = readStatus(ctx, client); err != nil {
					return err
				}
				text := fmt.Sprintf("Documents entered again: %d. ", len(command.GetBillingResume().GetInvoices()))
				if status.Held {
					return a.PrintResult(status, text+"There are more; run this command again.")
				}
				return a.PrintResult(status, text+statusText(status))
			})
		},
	}
	cmd.Flags().StringVar(&last, "last", "", `number of the last document that was ever issued, or "none"`)
	cmd.Flags().StringVar(&dir, "from", "", "directory with the .xml files of the lost documents; others may lie there too")
	cmd.Flags().StringSliceVar(&void, "void", nil, "lost number whose document nobody has (repeatable)")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log")
	return cmd
}

// maxUBLBytes bounds the file of one invoice.
const maxUBLBytes = 64 << 20

func readUBLFiles(dir string) (map[string][]byte, error) {
	files := map[string][]byte{}
	if dir == "" {
		return files, nil
	}
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if err == nil && strings.EqualFold(filepath.Ext(entry.Name()), ".xml") {
			files[entry.Name()], err = smallfile.ReadUpTo(filepath.Join(dir, entry.Name()), maxUBLBytes)
		}
	}
	return files, err
}
