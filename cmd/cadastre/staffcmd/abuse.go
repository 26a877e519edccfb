package staffcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewAbuseCommand returns the command "abuse".
func NewAbuseCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "abuse",
		Short: "Work through reports of abuse",
		Long: `Reports come from the public form, the API and staff, and wait for a decision. A report does nothing
to the name; a case can. "cadastre report show abuse" gives a month's figures by registrar.`,
		Example: "  cadastre abuse list",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newAbuseAddCommand(a, flags), newAbuseListCommand(a, flags),
		newAbuseShowCommand(a, flags), newAbuseDecideCommand(a, flags), newAbuseEraseCommand(a, flags))
	cmd.AddCommand(newAbuseDismissCommand(a, flags))
	return cmd
}

func newAbuseAddCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	add := &fsmpb.AbuseReportAdd{}
	cmd := &cobra.Command{
		Use:     "add NAME --category CATEGORY --details TEXT",
		Short:   "Record a report about a registered name",
		Long:    "Puts a report that reached you in another way into the queue, and prints its reference.",
		Example: "  cadastre abuse add shop.example --category phishing --details 'The page /login imitates a bank.' --reporter cert@bank.example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if add.GetCategory() == "" || add.GetDetails() == "" {
				return &cli.UsageError{Reason: "give --category and --details: what kind of abuse it is, and what was seen"}
			}
			if add.Name, err = cli.ParseKey(args[0]); err != nil {
				return err
			}
			add.Details = registry.PlainLines(add.GetDetails())
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_AbuseReportAdd{AbuseReportAdd: add}})
				if err != nil {
					return err
				}
				id := result.GetAbuseReport()
				return a.PrintResult(map[string]any{"id": id, "raft_index": result.GetIndex()}, fmt.Sprintf("Recorded the report %s.", id))
			})
		},
	}
	cmd.Flags().StringVar(&add.Category, "category", "", "one of: "+strings.Join(registry.AbuseCategories(), ", "))
	cmd.Flags().StringVar(&add.Details, "details", "", "what was seen, where and when")
	cmd.Flags().StringVar(&add.Reporter, "reporter", "", "who reports, and how to reach them")
	return cmd
}

func newAbuseListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.AbuseReportsRequest{}
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the reports that wait for a decision",
		Long:    "Lists the open reports, the oldest first. \"cadastre abuse show\" prints what the reporter wrote.",
		Example: "  cadastre abuse list --decided --csv",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return printAbuseReports(ctx, client, request, a.NewRowPrinter())
			})
		},
	}
	cmd.Flags().BoolVar(&request.Decided, "decided", false, "list the decided reports instead")
	return cmd
}

func printAbuseReports(ctx context.Context, client *cli.Client, request *clusterpb.AbuseReportsRequest, printer cli.RowPrinter) error {
	for {
		response, err := client.AbuseReports(ctx, request)
		if err != nil {
			return cli.UserError(err)
		}
		if request.GetAfter() == "" {
			if err := printer.Begin([]string{"id", "state", "received_at", "name", "registrar", "category", "decided_at", "decided_by", "case"}); err != nil {
				return err
			}
		}
		for _, r := range response.GetReports() {
			request.After = r.GetCursor()
			err := printer.Row([]string{
				r.GetId(), r.GetState(), cli.FormatTime(r.GetReceivedAtMs()), r.GetName(), r.GetRegistrar(), r.GetCategory(),
				cli.FormatTime(r.GetDecidedAtMs()), r.GetDecidedBy(), r.GetCaseId(),
			})
			if err != nil {
				return err
			}
		}
		if !response.GetMore() {
			return printer.End()
		}
	}
}

func newAbuseShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show REFERENCE",
		Short:   "Print a report",
		Long:    "Prints a report with what the reporter wrote. Nobody has checked that text; be careful with addresses in it.",
		Example: "  cadastre abuse show K7QW2M4A",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[0] == "" {
				return &cli.UsageError{Reason: "give the reference of a report; see: cadastre abuse list"}
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).AbuseReports, &clusterpb.AbuseReportsRequest{Id: args[0]})
			if err != nil {
				return err
			}
			r := jsondoc.AbuseReportOf(response.GetReports()[0])
			var text strings.Builder
			for _, line := range [][2]string{
				{"report", r.ID}, {"state", r.State}, {"name", r.Name}, {"registrar", r.Registrar}, {"category", r.Category}, {"received", r.ReceivedAt},
				{"recorded by", r.RecordedBy}, {"reporter", r.Reporter}, {"decided", r.DecidedAt}, {"decided by", r.DecidedBy}, {"reason", r.Reason}, {"case", r.Case},
			} {
				if line[1] != "" {
					fmt.Fprintf(&text, "%-13s%s\n", line[0], line[1])
				}
			}
			return a.PrintResult(r, text.String()+"\n> "+strings.ReplaceAll(r.Details, "\n", "\n> "))
		},
	}
}

func newAbuseDecideCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	decide := &fsmpb.AbuseReportDecide{}
	cmd := &cobra.Command{
		Use:   "decide REFERENCE case|referred|dismissed --reason TEXT",
		Short: "Open a case for a report, refer it or dismiss it",
		Long: `Takes a report out of the queue.

case       opens a case of the type abuse about the name. "cadastre case act" then locks or holds it.
referred   records that you have passed the report to the registrar. Cadastre sends nothing.
dismissed  records that nothing is to be done.`,
		Example: "  cadastre abuse decide K7QW2M4A case --reason 'phishing confirmed'",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is missing"}
			}
			decide.Id, decide.Decision = args[0], args[1]
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_AbuseReportDecide{AbuseReportDecide: decide}})
				if err != nil {
					return err
				}
				done := fmt.Sprintf("The report %s is %s.", args[0], args[1])
				caseID := ""
				if decide.GetDecision() == registry.AbuseCase {
					response, err := client.AbuseReports(ctx, &clusterpb.AbuseReportsRequest{Id: args[0]})
					if err != nil {
						return fmt.Errorf("the decision is recorded, but its case could not be read: %w", cli.UserError(err))
					}
					caseID = response.GetReports()[0].GetCaseId()
					done = fmt.Sprintf("The report %s is in the case %s.", args[0], caseID)
				}
				return a.PrintResult(map[string]any{"id": args[0], "state": args[1], "case": caseID, "raft_index": result.GetIndex()}, done)
			})
		},
	}
	cmd.Flags().StringVar(&decide.CaseId, "case", "",
		"the id of a new case, or of an open one that has the name (default: the name's open abuse case, or abuse-REFERENCE)")
	cmd.Flags().StringVar(&reason, "reason", "", "why it is decided so")
	return cmd
}

func newAbuseEraseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "erase REFERENCE --reason TEXT",
		Short:   "Erase what the reporter wrote",
		Long:    "Erases the details and the reporter of a decided report, for good. The name, the category and the decision stay. An open case prevents it.",
		Example: "  cadastre abuse erase K7QW2M4A --reason 'the reporter asks for it'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is missing"}
			}
			erase := &fsmpb.AbuseReportErase{Id: args[0]}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_AbuseReportErase{AbuseReportErase: erase}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"id": args[0]}, fmt.Sprintf("Erased the texts of the report %s.", args[0]))
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why it is erased")
	return cmd
}
