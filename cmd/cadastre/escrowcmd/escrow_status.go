package escrowcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/holds"
)

// escrowRecipient is the output of "cadastre escrow status --json" for one recipient.
type escrowRecipient struct {
	TLD      string          `json:"tld"`
	To       string          `json:"to"`
	Type     string          `json:"type"`
	Next     string          `json:"next"`
	Deposits []escrowDeposit `json:"deposits"`
}

type escrowDeposit struct {
	Date         string `json:"date"`
	Type         string `json:"type"`
	Resend       uint32 `json:"resend"`
	State        string `json:"state"`
	Open         bool   `json:"open"`
	Held         bool   `json:"held,omitempty"`
	DueAt        string `json:"due_at"`
	ArrivedAt    string `json:"arrived_at,omitempty"`
	ReportedAt   string `json:"reported_at,omitempty"`
	Node         string `json:"node,omitempty"`
	Failures     uint32 `json:"failures"`
	Problem      string `json:"problem,omitempty"`
	RetrySeconds uint32 `json:"retry_seconds,omitempty"`
	Parts        uint32 `json:"parts"`
	Bytes        uint64 `json:"bytes"`
	Domains      uint64 `json:"domains"`
	Omitted      uint64 `json:"omitted_names"`
}

func newEscrowStatusCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var date string
	cmd := &cobra.Command{
		Use:   "status [TLD]",
		Short: "Show which deposits have arrived, and why others have not",
		Long: `Shows for each recipient the open deposits and the last one; for one TLD the last seven. States: waiting, sending, failed (it is tried
again), reporting (it has arrived, ICANN is yet to be told), reported, delivered (without a report to ICANN), given-up.`,
		Example: "  cadastre escrow status\n  cadastre escrow status example --date 2027-03-01 --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			request := &clusterpb.EscrowStatusRequest{}
			if request.DayMs, err = depositDay(date); err == nil && len(args) > 0 {
				request.Tld, err = cli.ParseName(args[0])
			}
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				recipients, err := readEscrowStatus(ctx, client, request)
				if err != nil {
					return err
				}
				return a.PrintResult(recipients, escrowText(a, recipients)+senderNote(ctx, client, recipients))
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&date, "date", "", "only the deposits of this day, such as 2027-03-01")
	return cmd
}

// senderNote returns a note if no node is configured to send deposits. It returns "" if the caller
// may not list the nodes.
func senderNote(ctx context.Context, client *cli.Client, recipients []escrowRecipient) string {
	if len(recipients) == 0 {
		return ""
	}
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil || slices.ContainsFunc(members.GetMembers(), (*clusterpb.Member).GetSendsDeposits) {
		return ""
	}
	return "\nNo node that answers sends deposits: set [escrow] in a node's configuration. See docs/operators/icann.md."
}

// depositDay parses the value of --date into Unix milliseconds. It returns 0 for an empty value.
func depositDay(date string) (ms int64, _ error) {
	if date == "" {
		return 0, nil
	}
	day, err := cli.ParseDay("date", date)
	if err != nil {
		return 0, err
	}
	return day.UnixMilli(), nil
}

func readEscrowStatus(ctx context.Context, client *cli.Client, request *clusterpb.EscrowStatusRequest) ([]escrowRecipient, error) {
	status, err := client.EscrowStatus(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	day := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateOnly) }
	recipients := []escrowRecipient{}
	for _, r := range status.GetRecipients() {
		recipient := escrowRecipient{TLD: r.GetTld(), To: r.GetTo(), Type: r.GetType(), Next: day(r.GetNextMs()), Deposits: []escrowDeposit{}}
		for _, d := range r.GetDeposits() {
			recipient.Deposits = append(recipient.Deposits, escrowDeposit{
				Date: day(d.GetDayMs()), Type: d.GetType(), Resend: d.GetResend(), State: d.GetState(), Open: d.GetOpen(),
				DueAt: cli.FormatTime(d.GetDueAtMs()), ArrivedAt: cli.FormatTime(d.GetArrivedAtMs()), ReportedAt: cli.FormatTime(d.GetReportedAtMs()),
				Node: d.GetNode(), Failures: d.GetFailures(), Problem: d.GetProblem(), RetrySeconds: d.GetRetrySeconds(),
				Parts: d.GetParts(), Bytes: d.GetOctets(), Domains: d.GetDomains(), Omitted: d.GetOmitted(), Held: d.GetHeld(),
			})
		}
		recipients = append(recipients, recipient)
	}
	return recipients, nil
}

func escrowText(a *cli.App, recipients []escrowRecipient) string {
	if len(recipients) == 0 {
		return `No deposits are sent: there is no [[escrow]] in the policy. See docs/operators/icann.md.`
	}
	rows := [][]string{{"TLD", "DATE", "TYPE", "RESEND", "STATE", "DOMAINS", "ARRIVED", "NODE", "TO"}}
	notes := ""
	for _, r := range recipients {
		if len(r.Deposits) == 0 {
			rows = append(rows, []string{r.TLD, r.Next, r.Type, "-", "planned", "-", "-", "-", r.To})
		}
		for i, d := range r.Deposits {
			domains := "-"
			if d.Parts > 0 {
				domains = fmt.Sprint(d.Domains)
			}
			rows = append(rows, []string{r.TLD, d.Date, d.Type, fmt.Sprint(d.Resend), d.State, domains, cmp.Or(d.ArrivedAt, "-"), cmp.Or(d.Node, "-"), r.To})
			subject := fmt.Sprintf("\n%s %s to %s: ", r.TLD, d.Date, r.To)
			if d.Held {
				notes += subject + "a restore holds it back; " + holds.Named(holds.Outbox).Step()
			} else if d.Open && d.Problem != "" {
				notes += fmt.Sprintf("%s%s.\n  Due by %s; attempt %d follows in %s or a little later. The log of %s says more.",
					subject, d.Problem, d.DueAt, d.Failures+1, time.Duration(d.RetrySeconds)*time.Second, d.Node)
			}
			if d.Omitted > 0 && i == len(r.Deposits)-1 {
				notes += fmt.Sprintf("%s%d names of registrars without an IANA number are left out; all_registrars takes them in.", subject, d.Omitted)
			}
		}
	}
	return a.FormatNameTable(rows) + notes
}
