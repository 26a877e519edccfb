package objectcmd

import (
	"context"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
)

// maxDryRun bounds a dry run, which reads all contacts.
const maxDryRun = 30 * time.Minute

// NewRetentionCommand returns the command "retention".
func NewRetentionCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "retention",
		Short:   "Show and set how long personal data is kept",
		Long:    "The retention periods hold for the whole cluster. All are off at first, so that everything is kept for ever.",
		Example: "  cadastre retention show\n  cadastre retention set --unused-contacts 180d --history 7y --dry-run",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newRetentionSetCommand(a, flags), &cobra.Command{
		Use:     "show",
		Short:   "Show the retention periods",
		Long:    "Shows how long unused contacts, former versions of contacts, the disclosure log and unread messages are kept.",
		Example: "  cadastre retention show",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error { return showRetention(ctx, a, client, nil) })
		},
	})
	return cmd
}

func newRetentionSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		reason string
		dryRun bool
	)
	set := &fsmpb.RetentionSet{}
	cmd := &cobra.Command{
		Use:   "set",
		Short: "Change the retention periods",
		Long: `Changes the periods that you name and leaves the others. A period is a number of days or years, such
as 180d or 7y, or "off". What is older begins to go at once and cannot be brought back, so look at
the counts of --dry-run first. An unused contact goes only after its registrar has had 30 days'
notice, or as long as the period if that is shorter.`,
		Example: "  cadastre retention set --unused-contacts 180d --history 7y --disclosure-log 2y --messages 1y\n  cadastre retention set --history 5y --dry-run",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if proto.Size(set) == 0 && !dryRun {
				return &cli.UsageError{Reason: "name a period: --unused-contacts, --history, --disclosure-log or --messages"}
			}
			if _, err := privacy.ChangedRetention(registry.Retention{}, set); err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
			if dryRun {
				return countRetention(cmd.Context(), a, flags, set)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if _, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_RetentionSet{RetentionSet: set}}); err != nil {
					return err
				}
				return showRetention(ctx, a, client, nil)
			})
		},
	}
	cmd.Flags().StringVar(&set.UnusedContacts, "unused-contacts", "", "delete a contact this long after it was last used or changed")
	cmd.Flags().StringVar(&set.History, "history", "", "erase personal data this long after it was replaced or its contact was deleted")
	cmd.Flags().StringVar(&set.DisclosureLog, "disclosure-log", "", "delete the records of who saw personal data after this long")
	cmd.Flags().StringVar(&set.Messages, "messages", "", "delete messages that a registrar has not acknowledged after this long")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "change nothing, and count what is older than the periods")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log")
	return cmd
}

func countRetention(ctx context.Context, a *cli.App, flags *cli.ConnFlags, set *fsmpb.RetentionSet) error {
	ctx, cancel := context.WithTimeout(ctx, maxDryRun)
	defer cancel()
	client, err := flags.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	return showRetention(ctx, a, client, set)
}

// showRetention prints the retention periods. If dryRun is not nil, it prints the periods that this
// change would set, with counts of the data that is older.
func showRetention(ctx context.Context, a *cli.App, client *cli.Client, dryRun *fsmpb.RetentionSet) error {
	answer, err := client.Retention(ctx, &clusterpb.RetentionRequest{DryRun: dryRun})
	if err != nil {
		return cli.UserError(err)
	}
	periods := answer.GetPeriods()
	table := [][]string{{"DATA", "KEPT FOR"}}
	note := ""
	document := map[string]any{}
	counts := map[string]uint64{}
	if dryRun != nil {
		table[0] = append(table[0], "OLDER NOW")
		document["older"] = counts
		note = "\nThis was a dry run: nothing was changed."
	}
	for _, row := range []struct {
		key, label, period, unit string
		older                    uint64
	}{
		{"unused_contacts", "unused contacts", periods.GetUnusedContacts(), "contacts", answer.GetUnusedContacts()},
		{"history", "history", periods.GetHistory(), "contacts", answer.GetContactsWithOldVersions()},
		{"disclosure_log", "disclosure log", periods.GetDisclosureLog(), "records", answer.GetDisclosures()},
		{"messages", "messages", periods.GetMessages(), "messages", answer.GetMessages()},
	} {
		document[row.key] = row.period
		counts[row.key] = row.older
		if row.period == (registry.RetentionPeriod{}).String() {
			row.period = "ever (off)"
		}
		table = append(table, []string{row.label, row.period, row.unit + ": " + strconv.FormatUint(row.older, 10)}[:len(table[0])])
	}
	return a.PrintResult(document, cli.FormatTable(table)+note)
}
