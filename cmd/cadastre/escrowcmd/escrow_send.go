package escrowcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
)

// depositPoll is how often "escrow send" polls the status of the deposits.
const depositPoll = 500 * time.Millisecond

func newEscrowSendCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	send := &fsmpb.EscrowSend{}
	var date, reason string
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "send TLD",
		Short: "Send or resend the deposit of a day",
		Long: `Makes a node send the deposit of a day to the recipients in the TLD's policy, and waits for the
result. A deposit that failed is retried immediately, under the same name. A deposit that had
arrived is created again, with its resend number (the R in its name) raised by one. The exit status
is 1 if an attempt fails or --wait runs out; the cluster keeps trying.`,
		Example: "  cadastre escrow send example --date 2027-03-01\n  cadastre escrow send example --date 2027-03-01 --full --to sftp://example@sftp.agent.example/in/",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if date == "" {
				return &cli.UsageError{Reason: "--date is required: the day of the deposit, such as 2027-03-01"}
			}
			if send.DayMs, err = depositDay(date); err != nil {
				return err
			}
			if send.Tld, err = cli.ParseName(args[0]); err != nil {
				return err
			}
			if err := flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_EscrowSend{EscrowSend: send}})
				return err
			}); err != nil {
				return err
			}
			return awaitDeposits(a, cmd, flags, send, wait)
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&date, "date", "", "the day of the deposit, such as 2027-03-01")
	cmd.Flags().StringVar(&send.To, "to", "", "only for the recipient with this address, even if it is not scheduled for that day")
	cmd.Flags().BoolVar(&send.Full, "full", false, "a full deposit in the place of a differential one")
	cmd.Flags().BoolVar(&send.GiveUp, "give-up", false, "stop trying an open deposit, which ends its alarms")
	cmd.Flags().DurationVar(&wait, "wait", 10*time.Minute, "how long to wait for the outcome; 0: not at all")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// awaitDeposits waits until each deposit is closed or has failed, at most for wait, and prints the
// status. It connects anew for each poll, because the node that it last asked may have died.
func awaitDeposits(a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, send *fsmpb.EscrowSend, wait time.Duration) error {
	for end := time.Now().Add(wait); ; {
		var recipients []escrowRecipient
		var members *clusterpb.MembersResponse
		if err := flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
			// refused for staff who are limited to some TLDs
			members, _ = client.Members(ctx, &clusterpb.MembersRequest{})
			recipients, err = readEscrowStatus(ctx, client, &clusterpb.EscrowStatusRequest{Tld: send.GetTld(), DayMs: send.GetDayMs()})
			return err
		}); err != nil {
			return fmt.Errorf("the request was accepted, but its outcome is not known (cadastre escrow status %s): %w", send.GetTld(), err)
		}
		recipients = slices.DeleteFunc(recipients, func(r escrowRecipient) bool {
			return len(r.Deposits) == 0 || (send.GetTo() != "" && r.To != send.GetTo())
		})
		isOpen := slices.ContainsFunc(recipients, func(r escrowRecipient) bool { return r.Deposits[0].Open })
		isInProgress := slices.ContainsFunc(recipients, func(r escrowRecipient) bool {
			d := &r.Deposits[0]
			return (d.Open && d.Failures == 0) || d.State == "sending"
		})
		var outcome error
		switch {
		case !isOpen || wait == 0:
		case members != nil && !slices.ContainsFunc(members.GetMembers(), func(m *clusterpb.Member) bool { return m.GetSendsDeposits() || !m.GetReachable() }):
			outcome = errors.New(`the deposit waits: no node has [escrow] in its configuration; see docs/operators/icann.md`)
		case isInProgress && time.Now().Before(end) && pause.For(cmd.Context(), depositPoll) == nil:
			continue
		default:
			outcome = fmt.Errorf("the deposit is not through yet, and the cluster goes on trying; see: cadastre escrow status %s", send.GetTld())
		}
		return errors.Join(a.PrintResult(recipients, escrowText(a, recipients)), outcome)
	}
}
