package objectcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
)

func newDataRequestCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "request",
		Short: "Keep track of requests for withheld data",
		Long: `Records requests for registration data that the public does not see, and their answers. An answer is
due 72 hours after the request was received; "cadastre status" reports those that are overdue. You
send the answer yourself.`,
		Example: "  cadastre disclosure request list",
	}
	cmd.AddCommand(newDataRequestAddCommand(a, flags), newDataRequestAnswerCommand(a, flags), newDataRequestListCommand(a, flags))
	return cmd
}

func newDataRequestAddCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var about, received string
	add := &fsmpb.DataRequestAdd{}
	cmd := &cobra.Command{
		Use:     "add REFERENCE --from NAME --about NAME|ID --purpose TEXT",
		Short:   "Record a request for withheld data",
		Long:    "Records a request under a reference of your choice. The 72 hours for the answer run from its receipt.",
		Example: "  cadastre disclosure request add 2027-113 --from 'Cantonal police' --about shop.example --purpose 'fraud inquiry'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if add.GetRequester() == "" || about == "" || add.GetPurpose() == "" {
				return &cli.UsageError{Reason: "give --from, --about and --purpose: who asks, about which name or contact, and why"}
			}
			add.Id = args[0]
			if add.Subject, err = cli.ParseKey(about); err != nil {
				return err
			}
			if received != "" {
				at, err := typed.Instant(received)
				if err != nil {
					return &cli.UsageError{Reason: fmt.Sprintf("--received: %v", err)}
				}
				add.ReceivedAtMs = at.UnixMilli()
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_DataRequestAdd{DataRequestAdd: add}})
				if err != nil {
					return err
				}
				receivedMs := add.GetReceivedAtMs()
				if receivedMs == 0 {
					receivedMs = result.GetTimeMs()
				}
				due := cli.FormatTime(time.UnixMilli(receivedMs).Add(registry.DataRequestTime).UnixMilli())
				return a.PrintResult(map[string]any{"id": args[0], "due_at": due, "raft_index": result.GetIndex()},
					fmt.Sprintf("Recorded %s. The answer is due by %s.", args[0], due))
			})
		},
	}
	cmd.Flags().StringVar(&add.Requester, "from", "", "who asks")
	cmd.Flags().StringVar(&about, "about", "", "the domain name or the contact id that the request is about")
	cmd.Flags().StringVar(&add.Purpose, "purpose", "", "the interest that the requester states")
	cmd.Flags().StringVar(&received, "received", "", "date or time at which it was received (default: now)")
	return cmd
}

func newDataRequestAnswerCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var granted, refused bool
	var reason string
	cmd := &cobra.Command{
		Use:     "answer REFERENCE --granted|--refused --reason TEXT",
		Short:   "Record that a request was answered",
		Long:    "Records that you gave out the data, or refused to. A granted request also appears in \"cadastre disclosure log\".",
		Example: "  cadastre disclosure request answer 2027-113 --granted --reason 'order of the prosecutor'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if granted == refused || reason == "" {
				return &cli.UsageError{Reason: "give either --granted or --refused, and --reason"}
			}
			answer := &fsmpb.DataRequestAnswer{Id: args[0], Granted: granted}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_DataRequestAnswer{DataRequestAnswer: answer}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"id": args[0], "granted": granted}, fmt.Sprintf("Recorded the answer to %s.", args[0]))
		},
	}
	cmd.Flags().BoolVar(&granted, "granted", false, "the requester got the data")
	cmd.Flags().BoolVar(&refused, "refused", false, "the requester did not get the data")
	cmd.Flags().StringVar(&reason, "reason", "", "why it was granted or refused")
	return cmd
}

func newDataRequestListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.DataRequestsRequest{}
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the requests that wait for an answer",
		Long:    "Lists the open requests, the most urgent first. With --all, those that were answered follow.",
		Example: "  cadastre disclosure request list --all --csv",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).DataRequests, request)
			if err != nil {
				return err
			}
			var rows [][]string
			for _, r := range response.GetRequests() {
				rows = append(rows, []string{
					r.GetId(), r.GetState(), cli.FormatTime(r.GetReceivedAtMs()), cli.FormatTime(r.GetDueAtMs()), r.GetRequester(), r.GetSubject(), r.GetPurpose(),
					cli.FormatTime(r.GetAnsweredAtMs()), r.GetAnsweredBy(), r.GetReason(),
				})
			}
			printer := a.NewRowPrinter()
			if err := printer.Begin([]string{
				"id", "state", "received_at", "due_at", "requester", "subject", "purpose", "answered_at", "answered_by", "reason",
			}); err != nil {
				return err
			}
			if err := printRows(printer, rows); err != nil {
				return err
			}
			return printer.End()
		},
	}
	cmd.Flags().BoolVar(&request.All, "all", false, "also list the requests that were answered")
	return cmd
}
