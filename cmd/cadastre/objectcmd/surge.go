package objectcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// NewSurgeCommand returns the command "surge".
func NewSurgeCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	group := &cobra.Command{
		Use:     "surge",
		Short:   "See who has changed unusually many delegations",
		Long:    "A registrar that changes far more delegations in an hour than it usually does may have lost its password. That is reported, and stops nothing.",
		Example: "  cadastre surge list",
	}
	flags.AddFlags(group)
	group.AddCommand(newSurgeDismissCommand(a, flags), &cobra.Command{
		Use:     "list",
		Short:   "List the surges, with the commands to look, disable and undo",
		Long:    "Lists the surges of the last seven days that nobody has dismissed.",
		Example: "  cadastre surge list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).Surges, &clusterpb.SurgesRequest{})
			if err != nil {
				return err
			}
			all := []jsondoc.Surge{}
			texts := []string{}
			rows := [][]string{{"REGISTRAR", "SINCE", "LAST", "CHANGES", "USUAL"}}
			for _, found := range response.GetSurges() {
				s := jsondoc.SurgeOf(found)
				rows = append(rows, []string{s.Registrar, s.Since, s.Last, fmt.Sprint(s.Changes), fmt.Sprint(s.Usual)})
				all, texts = append(all, s), append(texts, fmt.Sprintf(surgeText, s.Registrar, s.Since, s.Last, s.Changes, s.Usual))
			}
			return a.PrintList(all, rows, cmp.Or(strings.Join(texts, "\n\n"), "No registrar has changed unusually many delegations."))
		},
	})
	return group
}

const surgeText = `%[1]s made %[4]d changes of delegations from %[2]s to %[3]s. In a usual busy hour it makes %[5]d.
A theft may have begun earlier: agree on --since with the registrar.
  Look:    cadastre undo --actor registrar:%[1]s --since %[2]s --dry-run
  Disable: cadastre registrar set %[1]s --state disabled --reason TEXT
  Undo:    cadastre undo --actor registrar:%[1]s --since %[2]s --reason TEXT
  Dismiss: cadastre surge dismiss %[1]s --reason TEXT`

func newSurgeDismissCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "dismiss REGISTRAR --reason TEXT",
		Short:   "End the finding about a surge",
		Long:    "Ends the finding. For a day, the size of the surge counts as usual for the registrar, so that its job can finish. An undo of its changes ends that.",
		Example: "  cadastre surge dismiss reg-a --reason 'they are moving to new name servers'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				dismiss := &fsmpb.Command_SurgeDismiss{SurgeDismiss: &fsmpb.SurgeDismiss{Registrar: args[0]}}
				if _, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: dismiss}); err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"registrar": args[0]}, "The surge of "+args[0]+" is dismissed.")
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why it needs no more attention")
	return cmd
}
