package nodecmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/holds"
)

// namesAfterRestore is the maximum number of held names that a restore prints, so that the rest of
// its output stays on the screen.
const namesAfterRestore = 10

// HoldEndDocument is the output of "periods resume --json".
type HoldEndDocument struct {
	Held      bool   `json:"held"`
	Until     string `json:"until"`
	RaftIndex uint64 `json:"raft_index"`
}

// NewPeriodsCommand returns the command "periods".
func NewPeriodsCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "periods",
		Short: "Show, extend or end the hold of periods after a restore or a skipped entry",
		Long: `After a restore or a recovery, periods stand still while registrars repeat their lost changes. No name is
transferred, renewed, deleted or purged automatically. Afterwards each period goes on with what it had left.
After "node skip-entry" the hold has no end, and also stops what may have caused the halt.`,
		Example: "  cadastre periods status\n  cadastre periods resume --reason 'all registrars are done'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newPeriodsStatusCommand(a, flags), newPeriodsResumeCommand(a, flags))
	return cmd
}

func newPeriodsStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.HeldPeriodsRequest{}
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show until when periods are held, and the names that this protects",
		Long: `Lists the names that would have been transferred, deleted, purged or suspended before the hold ends.
A name leaves the list when its registrar has averted that.`,
		Example: "  cadastre periods status --registrar registrar-a",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).HeldPeriods, request)
			if err != nil {
				return err
			}
			var periods holds.HeldPeriods
			if err := json.Unmarshal(response.GetJson(), &periods); err != nil {
				return fmt.Errorf("read the node's answer: %w", err)
			}
			return a.PrintResult(periods, periodsText(a, &periods))
		},
	}
	cmd.Flags().StringVar(&request.Registrar, "registrar", "", "list only the names of this registrar")
	return cmd
}

func newPeriodsResumeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	resume := &fsmpb.PeriodsResume{}
	command := &fsmpb.Command{Body: &fsmpb.Command_PeriodsResume{PeriodsResume: resume}}
	cmd := &cobra.Command{
		Use:   "resume --reason TEXT",
		Short: "Let periods run again, now or later",
		Long: `Ends the hold, which cannot be undone. With --in-hours, it gives the hold an earlier or later end.
After a skipped entry, first install a program without the bug: the stopped jobs and registrars go on too.`,
		Example: "  cadastre periods resume --reason 'all registrars are done'\n  cadastre periods resume --in-hours 120 --reason 'holidays'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if command.GetReason() == "" {
				return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
			}
			if cmd.Flags().Changed("in-hours") && resume.GetInHours() == 0 {
				return &cli.UsageError{Reason: "--in-hours must be at least 1; leave it out to end the hold at once, which cannot be undone"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, command)
				if err != nil {
					return err
				}
				text := "Periods run again."
				until := cli.FormatTime(result.GetExpiresAtMs())
				if until != "" {
					text = "Periods stand still until " + until + "."
				} else if resume.GetRegistrar() != "" {
					text = resume.GetRegistrar() + " can work again. Periods still stand still."
				}
				return a.PrintResult(HoldEndDocument{Held: until != "" || resume.GetRegistrar() != "", Until: until, RaftIndex: result.GetIndex()}, text)
			})
		},
	}
	cmd.Flags().Uint32Var(&resume.InHours, "in-hours", 0, "end the hold so many hours from now instead of at once")
	cmd.Flags().StringVar(&resume.Registrar, "registrar", "", "only let this registrar work again, which a skipped entry has stopped")
	cmd.Flags().StringVar(&command.Reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func periodsText(a *cli.App, p *holds.HeldPeriods) string {
	if len(p.Names) == 0 {
		return p.Summary() + "\n"
	}
	rows := [][]string{{"NAME", "REGISTRAR", "HELD ACTION", "DUE"}}
	for _, n := range p.Names {
		rows = append(rows, []string{n.Name, n.Registrar, n.Action, n.DueAt})
	}
	return p.Summary() + "\n" + a.FormatNameTable(rows)
}

// holdsText tells the operator what a restore or a recovery has stopped.
func holdsText(a *cli.App, periods holds.HeldPeriods) string {
	text := "\nHeld back, as far as this registry uses them:\n"
	for _, h := range holds.All() {
		text += fmt.Sprintf("  %-10s %s\n             first:  %s\n             resume: %s\n", h.Name, h.Effect, h.Advice, h.Command)
	}
	periods.Names = periods.Names[:min(len(periods.Names), namesAfterRestore)]
	return text + "\n" + periodsText(a, &periods) +
		"After an outage, such as the time until you start the node, the hold begins again. For the present end and all names: cadastre periods status\n" +
		"All further steps are in docs/operators/restore.md, \"After a restore\".\n\n"
}
