package staffcmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// NewOutboxCommand returns the command "outbox".
func NewOutboxCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "outbox",
		Short: "Stop or resume the sending of webhooks and mail",
		Long: `Webhooks and mail are sent by one node at a time. After a restore or a recovery nothing is sent until
you resume it, because the registry may be a drill, and would repeat what it sent since its backup.
Escrow deposits wait then too, but not after "cadastre outbox hold".`,
		Example: "  cadastre outbox status\n  cadastre outbox resume",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(&cobra.Command{
		Use:     "status",
		Short:   "Show whether anything is sent, and by which node",
		Long:    "Shows whether sending is stopped, and which node sends webhooks and mail.",
		Example: "  cadastre outbox status",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error { return printOutbox(ctx, a, client) })
		},
	}, outboxSwitch(a, flags, true, &cobra.Command{
		Use:     "hold",
		Short:   "Stop sending webhooks and mail",
		Long:    "Stops all webhooks, mail, monthly reports and exchanges with the Trademark Clearinghouse\nuntil \"cadastre outbox resume\". No event is lost meanwhile.",
		Example: "  cadastre outbox hold --reason 'receiver is being replaced'",
	}), outboxSwitch(a, flags, false, &cobra.Command{
		Use:     "resume",
		Short:   "Send webhooks and mail again",
		Long:    "Resumes sending after a restore, a recovery or \"cadastre outbox hold\". Each webhook goes on where the\nregistry's data says that it stopped.",
		Example: "  cadastre outbox resume",
	}))
	return cmd
}

func outboxSwitch(a *cli.App, flags *cli.ConnFlags, hold bool, cmd *cobra.Command) *cobra.Command {
	var reason string
	cmd.Flags().StringVar(&reason, "reason", "", "why, for the audit log")
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			if _, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_OutboxHold{OutboxHold: &fsmpb.OutboxHold{Hold: hold}}}); err != nil {
				return err
			}
			return printOutbox(ctx, a, client)
		})
	}
	return cmd
}

func printOutbox(ctx context.Context, a *cli.App, client *cli.Client) error {
	status, err := client.OutboxStatus(ctx, &clusterpb.OutboxStatusRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	isHeld, since := status.GetHeldAtMs() != 0, cli.FormatTime(status.GetHeldAtMs())
	text := "Webhooks and mail are sent, as far as they are set up.\n"
	senders := map[string]string{}
	if isHeld {
		text = cli.Printable(fmt.Sprintf("Stopped by %s at %s.", cmp.Or(status.GetHeldBy(), "a restore or a recovery"), since)) + " " + heldNote
	}
	if isHeld && status.GetHeldBy() == "" {
		text += "What was sent after the backup is then sent again. To see the mail that waits: cadastre mail list --state waiting\n"
	}
	for _, lease := range status.GetSenders() {
		senders[lease.GetJob()] = lease.GetNode()
		text += fmt.Sprintf("Node %s sends %s.\n", lease.GetNode(), lease.GetJob())
	}
	return a.PrintResult(map[string]any{"held": isHeld, "held_at": since, "held_by": status.GetHeldBy(), "senders": senders}, text)
}
