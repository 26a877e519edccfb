package staffcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
)

func newAbuseDismissCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withDismissal(a, flags, &cobra.Command{
		Short:   "Dismiss many reports at once",
		Long:    "Dismisses the open reports that you name. Other references are left out and listed, and the exit status is then 1.",
		Example: "  cadastre abuse dismiss K7QW2M4A M3XA7PQ2 --reason flood\n  cadastre abuse dismiss --file flood.csv --reason flood",
	}, func(ids []string) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_AbuseReportsDismiss{AbuseReportsDismiss: &fsmpb.AbuseReportsDismiss{Ids: ids}}}
	})
}

func newPortalDismissCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withDismissal(a, flags, &cobra.Command{
		Short: "Dismiss many applications at once",
		Long: `Dismisses the applications that you name. One that is not confirmed is deleted. One that waits for staff
is refused, and the reason is mailed to who applied. Other references are left out and listed, and the
exit status is then 1.`,
		Example: "  cadastre portal dismiss --file flood.csv --reason 'Your application came with many false ones.'",
	}, func(ids []string) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_ApplicationsDismiss{ApplicationsDismiss: &fsmpb.ApplicationsDismiss{Ids: ids}}}
	})
}

func withDismissal(a *cli.App, flags *cli.ConnFlags, cmd *cobra.Command, commandFor func(ids []string) *fsmpb.Command) *cobra.Command {
	var file, reason string
	cmd.Use = "dismiss [REFERENCE...] --reason TEXT"
	cmd.Args = cobra.ArbitraryArgs
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if reason == "" {
			return &cli.UsageError{Reason: "--reason is missing"}
		}
		ids, err := chosenReferences(a, args, file)
		if err != nil {
			return err
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			parts := slices.Collect(slices.Chunk(ids, core.MaxDismissed))
			commands := make([]*fsmpb.Command, len(parts))
			for i, part := range parts {
				commands[i] = commandFor(part)
				commands[i].Reason = reason
			}
			if a.DryRun {
				return client.Try(ctx, commands...)
			}
			dismissed := 0
			leftOut := []jsondoc.LeftOut{}
			for i, part := range parts {
				result, err := client.Commit(ctx, commands[i])
				if err != nil && dismissed > 0 {
					return fmt.Errorf("only %d of %d are dismissed: %w", dismissed, len(ids), err)
				} else if err != nil {
					return err
				}
				dismissed += len(part) - len(result.GetErrors())
				for _, e := range result.GetErrors() {
					leftOut = append(leftOut, jsondoc.LeftOut{Name: e.GetValue(), Message: e.GetReason()})
				}
			}
			return printDismissal(a, dismissed, leftOut)
		})
	}
	cmd.Flags().StringVarP(&file, "file", "f", "", "a file with one reference a line, or the CSV of the list; - is standard input")
	cmd.Flags().StringVar(&reason, "reason", "", "why they are dismissed")
	a.AddEncodingFlag(cmd.Flags())
	return cmd
}

func chosenReferences(a *cli.App, args []string, file string) ([]string, error) {
	if (len(args) == 0) == (file == "") {
		return nil, &cli.UsageError{Reason: "give either references or --file; nothing was changed"}
	}
	if file == "" {
		return listing.ReadReferences(strings.NewReader(strings.Join(args, "\n")))
	}
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	ids, err := listing.ReadReferences(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return ids, nil
}

func printDismissal(a *cli.App, dismissed int, leftOut []jsondoc.LeftOut) error {
	lines := []string{fmt.Sprintf("Dismissed %d of %d.", dismissed, dismissed+len(leftOut))}
	for _, r := range leftOut {
		lines = append(lines, fmt.Sprintf("Left out %s: %s", r.Name, r.Message))
	}
	err := a.PrintResult(map[string]any{"dismissed": dismissed, "left_out": leftOut}, strings.Join(lines, "\n"))
	if err == nil && len(leftOut) > 0 {
		err = fmt.Errorf("left out %d of the references", len(leftOut))
	}
	return err
}
