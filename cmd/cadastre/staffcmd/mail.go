package staffcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/mail"
	"cadastre/registry"
)

// NewMailCommand returns "cadastre mail".
func NewMailCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "mail",
		Short: "Test mail, see what was sent, and set addresses",
		Long: `Nodes with [mail] in their configuration send mail to operators, staff, registrars and registrants.
A RECIPIENT is written contact:ID, registrar:ID or staff:NAME.`,
		Example: "  cadastre mail test ops@nic.example\n  cadastre mail list --state failed",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newMailTestCommand(a, flags), newMailListCommand(a, flags), newMailDecideCommand(a, flags, false), newMailDecideCommand(a, flags, true),
		newMailSetCommand(a, flags), newMailShowCommand(a, flags), newMailTemplatesCommand(a))
	return cmd
}

func newMailTestCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var language string
	cmd := &cobra.Command{
		Use:   "test ADDRESS",
		Short: "Send a test mail",
		Long: `Has the node that you call check its templates, connect to its relay, log in and send one mail. If that
fails, it prints the relay's answer. It works without a leader, and while the outbox is held.`,
		Example: "  cadastre mail test ops@nic.example --addr n2.nic.example:7947",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).MailTest, &clusterpb.MailTestRequest{Address: args[0], Language: language})
			if err != nil {
				return err
			}
			return a.PrintResult(map[string]any{"node": response.GetNodeId(), "via": response.GetVia()},
				fmt.Sprintf("%s has handed the mail to %s. Check that it arrives.", response.GetNodeId(), response.GetVia()))
		},
	}
	cmd.Flags().StringVar(&language, "language", "", "the language of the template (default: the node's)")
	return cmd
}

func newMailListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.MailNoticesRequest{}
	cmd := &cobra.Command{
		Use:   "list [RECIPIENT]",
		Short: "List what was sent, what waits and what has failed",
		Long: `Lists the notices of the last 45 days, the latest first. Notices with the same message_id went in one
mail. For a notice that waits, "at" is the time of the next attempt. Findings for operators are not listed.`,
		Example: "  cadastre mail list --state failed\n  cadastre mail list contact:mueller-1",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				request.Recipient = args[0]
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).MailNotices, request)
			if err != nil {
				return err
			}
			if response.GetHasMore() {
				defer a.Printf("There are more: give a recipient, --state or a higher --limit. In all, %d wait and %d have failed.\n",
					response.GetWaiting(), response.GetFailed())
			}
			return printNotices(a, response.GetNotices())
		},
	}
	cmd.Flags().StringVar(&request.State, "state", "", "list only notices that are waiting, failed or done")
	cmd.Flags().Uint32Var(&request.Limit, "limit", 100, "list at most this many, up to 1000")
	return cmd
}

func printNotices(a *cli.App, notices []*clusterpb.MailNotice) error {
	printer := a.NewRowPrinter()
	if err := printer.Begin([]string{"at", "state", "recipient", "kind", "subject", "attempts", "code", "problem", "message_id"}); err != nil {
		return err
	}
	for _, n := range notices {
		code := ""
		if n.GetCode() != 0 {
			code = fmt.Sprint(n.GetCode())
		}
		row := []string{
			cli.FormatTime(n.GetAtMs()), n.GetState(), n.GetRecipient(), n.GetKind(),
			n.GetSubject(), fmt.Sprint(n.GetAttempts()), code, n.GetProblem(), n.GetMessageId(),
		}
		if err := printer.Row(row); err != nil {
			return err
		}
	}
	return printer.End()
}

func newMailDecideCommand(a *cli.App, flags *cli.ConnFlags, drops bool) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:     "retry RECIPIENT|--all",
		Short:   "Send failed mail again",
		Long:    "Queues the failed notices again. A contact that is named also gets the mail about its deadlines for\nverification again, with a new link.",
		Example: "  cadastre mail retry contact:mueller-1",
	}
	done := "Notices queued again"
	if drops {
		cmd = &cobra.Command{
			Use:     "drop RECIPIENT|--all",
			Short:   "Drop mail that waits or has failed",
			Long:    "Marks the notices that wait or have failed as dropped, so that they are never sent.",
			Example: "  cadastre mail drop --all",
		}
		done = "Notices dropped"
	}
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if all == (len(args) > 0) {
			return &cli.UsageError{Reason: "give either a recipient or --all"}
		}
		var to registry.Recipient
		if !all {
			if to, err = registry.ParseRecipient(args[0]); err != nil {
				return err
			}
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			var count uint32
			for more := true; more; {
				result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_MailDecide{MailDecide: &fsmpb.MailDecide{Recipient: string(to), Drop: drops}}})
				if err != nil {
					return err
				}
				count = count + result.GetNotices()
				more = result.GetMoreDue()
			}
			return a.PrintResult(map[string]any{"notices": count}, fmt.Sprintf("%s: %d.", done, count))
		})
	}
	cmd.Flags().BoolVar(&all, "all", false, "do it for all recipients")
	return cmd
}

func newMailSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var address, language string
	var digest bool
	cmd := &cobra.Command{
		Use:   "set registrar:ID|staff:NAME",
		Short: "Set the address and language of a registrar or a member of staff",
		Long: `Changes only what you give. Staff get mail once they have an address here. A registrar without one gets
it at the e-mail address in its record.`,
		Example: "  cadastre mail set staff:alice --address alice@nic.example\n  cadastre mail set registrar:acme --language de --digest",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.ParseMailAddress("address", &address); err != nil {
				return err
			}
			set := &fsmpb.MailSet{Recipient: args[0]}
			if cmd.Flags().Changed("address") {
				set.Address = &address
			}
			if cmd.Flags().Changed("language") {
				set.Language = &language
			}
			if cmd.Flags().Changed("digest") {
				set.Digest = &digest
			}
			if set.Address == nil && set.Language == nil && set.Digest == nil {
				return &cli.UsageError{Reason: "give --address, --language or --digest"}
			}
			command := &fsmpb.Command{Body: &fsmpb.Command_MailSet{MailSet: set}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"recipient": args[0]}, "Changed the mail settings of "+args[0]+".")
		},
	}
	cmd.Flags().StringVar(&address, "address", "", "the e-mail address; empty removes it")
	cmd.Flags().StringVar(&language, "language", "", "the language, such as en or de; empty means the sending node's")
	cmd.Flags().BoolVar(&digest, "digest", false, "send a registrar a daily list of its unread poll messages; --digest=false ends that")
	return cmd
}

func newMailShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show registrar:ID|staff:NAME",
		Short:   "Show how a registrar or a member of staff gets mail",
		Long:    "Prints the address to which mail goes, the language, and whether a registrar gets a digest.",
		Example: "  cadastre mail show registrar:acme",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := cli.Call(cmd, flags, (*cli.Client).MailSettings, &clusterpb.MailSettingsRequest{Recipient: args[0]})
			if err != nil {
				return err
			}
			text := fmt.Sprintf("Mail goes to %s, in the language %s.", cmp.Or(s.GetSentTo(), "nobody"), cmp.Or(s.GetLanguage(), "of the sending node"))
			if s.GetDigest() {
				text += " It includes a daily list of unread poll messages."
			}
			return a.PrintResult(map[string]any{"address": s.GetAddress(), "sent_to": s.GetSentTo(), "language": s.GetLanguage(), "digest": s.GetDigest()}, text)
		},
	}
}

func newMailTemplatesCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "templates DIR",
		Short:   "Write the built-in templates into a directory",
		Long:    "Writes the files LANGUAGE/KIND.txt, which you can edit and name in template_dir of the section [mail]. It replaces no file.",
		Example: "  cadastre mail templates /etc/cadastre/mail",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := os.CopyFS(args[0], mail.BuiltInTemplates()); err != nil {
				return fmt.Errorf("write the templates: %w; name a new directory", err)
			}
			return a.PrintResult(map[string]any{"dir": args[0]}, "Wrote the templates into "+args[0]+". Delete those that you do not change.")
		},
	}
}
