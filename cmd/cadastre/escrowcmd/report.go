package escrowcmd

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/pause"
	"cadastre/query/report"
	"cadastre/registry"
)

// reportPause is the pause between sending two reports. ICANN limits logins to about one a second.
const reportPause = time.Second

// NewReportCommand returns the command "report".
func NewReportCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "report",
		Short:   "Show and send monthly reports",
		Long:    "The transactions and the activity of a TLD as ICANN asks for them, and the statement of a registrar's account, as CSV. Months are in UTC.",
		Example: "  cadastre report show transactions --tld example --month 2027-03\n  cadastre report send --tld example",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newReportShowCommand(a, flags), newReportSendCommand(a, flags))
	return cmd
}

const reportShowHelp = `Prints a report: exactly the bytes that "report send" delivers. That of the present month reaches up to now.

transactions (--tld) has a line for each registrar and follows from the history:
  - Registrations, renewals and transfers count when their grace period ends, unless they were
    undone before. A transfer ends the periods that it does not undo. What a direct customer has
    paid for has no grace period, and counts at once.
  - A deletion counts at the purge, a restore at its request, restored-noreport when the report
    is overdue. The year that a restore adds is a renewal.
  - Imports without a charge and transfers by staff show in total-domains alone.
  - total-nameservers has each host that the TLD's names use once, at its sponsor.
  - The columns of transfer disputes and exemptions are zero: the registry keeps none.

activity (--tld) counts what all nodes answered, whatever the result:
  - A request counts for each TLD that it names. One about a domain under no TLD here does not count.
  - Contacts, outside hosts, help and commands that break the schema count for every TLD.
  - WHOIS and RDAP queries beyond the rate limit, and queries to secondaries, are not counted.

statement (--registrar) is the month of "registrar ledger" with opening and closing balance.

service-levels (--tld) has availability, response times and the delay of publication as the nodes
measured them, beside ICANN's limits. It names what only an outside monitor can measure.

abuse (--tld) counts the month's abuse reports by registrar, kind and decision.`

func newReportShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.ReportRequest{}
	cmd := &cobra.Command{
		Use:     "show transactions|activity|statement|service-levels|abuse",
		Short:   "Print a monthly report",
		Long:    reportShowHelp,
		Example: "  cadastre report show activity --tld example --month 2027-03\n  cadastre report show statement --registrar acme --month 2027-03",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Kind = args[0]
			if err := checkReportRequest(request); err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			var content strings.Builder
			out := a.Stdout
			if a.JSON {
				out = &content
			}
			summary, err := copyReport(cmd.Context(), client, request, out)
			if err != nil {
				return err
			}
			printGaps(a, summary)
			if !a.JSON {
				return nil
			}
			return a.PrintResult(map[string]any{
				"file": summary.GetFileName(), "csv": content.String(), "partial": summary.GetIsPartial(), "silent_nodes": cli.NonNil(summary.GetSilentNodes()),
				"unnumbered_registrars": cli.NonNil(summary.GetUnnumberedRegistrars()),
			}, "")
		},
	}
	registerReportFlags(cmd, request)
	cmd.Flags().StringVar(&request.RegistrarId, "registrar", "", "whose statement it is")
	cmd.Flags().StringVar(&request.Currency, "currency", "", "currency of the statement's account (default: the main account)")
	return cmd
}

func registerReportFlags(cmd *cobra.Command, request *clusterpb.ReportRequest) {
	cmd.Flags().StringVar(&request.Tld, "tld", "", "the TLD that is reported on")
	cmd.Flags().StringVar(&request.Month, "month", "", "such as 2027-03 (default: the last complete month)")
}

func checkReportRequest(request *clusterpb.ReportRequest) (err error) {
	r := report.Request{TLD: registry.DomainName(request.GetTld()), Registrar: registry.RegistrarID(request.GetRegistrarId())}
	if r.Kind, err = report.ParseKind(request.GetKind()); err == nil {
		err = r.Check()
	}
	if err == nil && request.GetMonth() != "" {
		_, err = report.ParseMonth(request.GetMonth())
	}
	if err != nil {
		return &cli.UsageError{Reason: err.Error()}
	}
	return nil
}

func copyReport(ctx context.Context, client *cli.Client, request *clusterpb.ReportRequest, w io.Writer) (*clusterpb.ReportSummary, error) {
	stream, err := client.ReportShow(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(chunk.GetData()); err != nil || chunk.GetSummary() != nil {
			return chunk.GetSummary(), err
		}
	}
}

// printGaps prints what a report may be missing.
func printGaps(a *cli.App, summary *clusterpb.ReportSummary) {
	if summary.GetIsPartial() {
		a.Printf("The month is not over: %s reaches up to now.\n", summary.GetFileName())
	}
	if silent := summary.GetSilentNodes(); len(silent) > 0 {
		a.Printf("No answer from %s: %s may lack the latest counts from there.\n", strings.Join(silent, ", "), summary.GetFileName())
	}
	if names := summary.GetUnnumberedRegistrars(); len(names) > 0 {
		a.Printf("Warning: %s has no IANA number for %q. Deposits without all_registrars leave their names out, so that ICANN gets two "+
			"different totals. Set the numbers (cadastre registrar set ID --iana-id N) before you send it, or send it again then.\n", summary.GetFileName(), names)
	}
}

func newReportSendCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.ReportRequest{}
	cmd := &cobra.Command{
		Use:   "send [transactions|activity]",
		Short: "Deliver the reports of a month to ICANN",
		Long: `Has the node that answers deliver both reports of a TLD, or the one named, to "escrow.icann_url" of
its configuration. They are due 20 days after the month. Sending one again replaces it.`,
		Example:   "  cadastre report send --tld example\n  cadastre report send activity --tld example --month 2027-03",
		ValidArgs: []string{report.Transactions.String(), report.Activity.String()},
		Args:      cobra.MatchAll(cobra.MaximumNArgs(1), cobra.OnlyValidArgs),
		RunE: func(cmd *cobra.Command, kinds []string) error {
			if len(kinds) == 0 {
				kinds = cmd.ValidArgs
			}
			request.Kind = kinds[0]
			if err := checkReportRequest(request); err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			return sendReports(cmd.Context(), a, client, request, kinds)
		},
	}
	registerReportFlags(cmd, request)
	return cmd
}

func sendReports(ctx context.Context, a *cli.App, client *cli.Client, request *clusterpb.ReportRequest, kinds []string) error {
	var documents []map[string]any
	text := ""
	for i, kind := range kinds {
		if i > 0 {
			_ = pause.For(ctx, reportPause) // if ctx has ended, the call below fails
		}
		request.Kind = kind
		sent, err := client.ReportSend(ctx, request)
		if err != nil {
			a.Printf("%s", text)
			return cli.UserError(err)
		}
		summary := sent.GetSummary()
		printGaps(a, summary)
		documents = append(documents, map[string]any{
			"file": summary.GetFileName(), "sha256": hex.EncodeToString(sent.GetSha256()), "silent_nodes": cli.NonNil(summary.GetSilentNodes()),
			"unnumbered_registrars": cli.NonNil(summary.GetUnnumberedRegistrars()),
		})
		text += fmt.Sprintf("ICANN has accepted %s.\n", summary.GetFileName())
	}
	return a.PrintResult(documents, text)
}
