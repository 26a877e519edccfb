package objectcmd

import (
	"cmp"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// NewUndoCommand returns the command "undo".
func NewUndoCommand(a *cli.App) *cobra.Command {
	var (
		flags                       cli.ConnFlags
		plan                        planning
		actor, since, until, reason string
	)
	cmd := &cobra.Command{
		Use:   "undo --actor ID --since TIME --reason TEXT",
		Short: "Take back what a stolen password or a mistaken job has changed",
		Long: `Finds in the history what a registrar, a person, an API token or a plan changed in a span of time,
shows a plan that takes it back, and asks. A value goes back only if it is still what that actor
left. Conflicts, locked names, completed transfers, purges, erasures, new objects and money are
listed and stay. The exit status is 1 if nothing was taken back. Disable the credential first; see
docs/staff/undo.md, "A password was stolen".`,
		Example: "  cadastre undo --actor reg-a --since 3h --dry-run\n  cadastre undo --actor reg-a --since 2027-03-16T09:00:00Z --reason 'stolen password'\n" +
			"  cadastre undo --actor plan:7 --reason 'wrong list'",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case actor == "":
				return &cli.UsageError{Reason: "--actor is missing: whose changes are to be undone"}
			case reason == "" && !plan.dryRun:
				return &cli.UsageError{Reason: "--reason is missing: the registrars are told why"}
			}
			client, err := flags.Dial(cmd.Context()) // without a time limit: it waits for the plan
			if err != nil {
				return err
			}
			defer client.Close()
			clock, err := client.ClockGet(cmd.Context(), &clusterpb.ClockGetRequest{})
			if err != nil {
				return cli.UserError(err)
			}
			action, err := plans.ParseUndo(actor, since, until, time.UnixMilli(clock.GetTimeMs()))
			if err != nil {
				return err
			}
			u := action.GetUndo()
			if since != "" {
				exact := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }
				plan.again = "To undo again without touching later changes, give: --since " +
					exact(u.GetSinceMs()) + " --until " + exact(cmp.Or(u.GetUntilMs(), clock.GetTimeMs()))
			}
			return plan.run(cmd.Context(), a, client, action, nil, reason)
		},
	}
	flags.AddFlags(cmd)
	plan.addFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&actor, "actor", "", "a registrar, a person, the id of an API token, or plan:NUMBER")
	f.StringVar(&since, "since", "", "from when on: a time, a date, or a span such as 3h; a plan needs none")
	f.StringVar(&until, "until", "", "up to when (default: now)")
	f.StringVar(&reason, "reason", "", "reason, which the registrars see")
	return cmd
}
