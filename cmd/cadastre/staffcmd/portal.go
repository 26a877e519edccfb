package staffcmd

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/texts"
	"cadastre/registry"
)

// NewPortalCommand returns the command "portal".
func NewPortalCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "portal",
		Short: "Decide on applications and other requests from the site for registrants",
		Long: `On the site for registrants, people apply for names and ask for their data to be erased. Their
requests wait here for staff with the role support.`,
		Example: "  cadastre portal list\n  cadastre portal approve K7M2QX9ABC --reason 'paid on 3 March'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newPortalListCommand(a, flags), newPortalShowCommand(a, flags), newPortalTextsCommand(a), newPortalDismissCommand(a, flags))
	cmd.AddCommand(
		withPortalDecision(a, flags, fsmpb.PortalDecide_APPROVE, "approved", &cobra.Command{
			Use:     "approve REFERENCE",
			Short:   "Register the name of an application",
			Long:    "Creates the applicant's contact and registers the name with the house registrar, at today's price. The applicant gets a mail.",
			Example: "  cadastre portal approve K7M2QX9ABC --reason 'paid on 3 March'",
		}),
		withPortalDecision(a, flags, fsmpb.PortalDecide_REFUSE, "refused", &cobra.Command{
			Use:     "refuse REFERENCE --reason TEXT",
			Short:   "Refuse an application or a request for erasure",
			Long:    "Refuses a request that waits. The reason is mailed to who asked.\nIt also closes an application in the state refund_due, once you have paid the money back.",
			Example: "  cadastre portal refuse K7M2QX9ABC --reason 'Somebody else paid for the name first.'",
		}),
		withPortalDecision(a, flags, fsmpb.PortalDecide_ERASE, "erased", &cobra.Command{
			Use:     "erase REFERENCE",
			Short:   "Delete a request with its personal data",
			Long:    "Deletes a request in any state, and tells nobody. To erase a contact, use \"cadastre contact erase\".",
			Example: "  cadastre portal erase K7M2QX9ABC",
		}),
	)
	return cmd
}

func withPortalDecision(a *cli.App, flags *cli.ConnFlags, decision fsmpb.PortalDecide_Decision, done string, cmd *cobra.Command) *cobra.Command {
	var reason string
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if decision == fsmpb.PortalDecide_REFUSE && reason == "" {
			return &cli.UsageError{Reason: "give --reason: it is mailed to who asked"}
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			id := strings.ToUpper(args[0])
			result, err := client.Commit(ctx,
				&fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PortalDecide{PortalDecide: &fsmpb.PortalDecide{Id: id, Decision: decision}}})
			if err != nil {
				return err
			}
			a.NoteGift(result.GetIsGift())
			text, isPending := "The request "+id+" is "+done+".", registry.Code(result.GetCode()) == registry.CodeOKPending
			if decision == fsmpb.PortalDecide_APPROVE {
				text += " The house registrar is charged " + registry.FormatMoney(result.GetChargedMinor(), result.GetCurrency()) + "."
			}
			if isPending {
				text += " The registration waits for manual review; see: cadastre approval list"
			}
			return a.PrintResult(map[string]any{"id": id, "state": done, "waits_for_review": isPending, "raft_index": result.GetIndex()}, text)
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why; the audit log keeps it")
	return cmd
}

func newPortalListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.PortalRequestsRequest{}
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the requests that wait for staff",
		Long:    "Lists the requests that wait, the oldest first, without personal data. \"taken\" says that somebody else has got the name.",
		Example: "  cadastre portal list --all --csv",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).PortalRequests, request)
			if err != nil {
				return err
			}
			return printPortalRequests(a, response.GetRequests())
		},
	}
	cmd.Flags().BoolVar(&request.All, "all", false, "also list those that wait for a link in a mail, and those that have ended")
	return cmd
}

func printPortalRequests(a *cli.App, requests []*clusterpb.PortalRequest) error {
	printer := a.NewRowPrinter()
	if err := printer.Begin([]string{"id", "kind", "state", "name", "contact", "years", "price", "currency", "taken", "created_at"}); err != nil {
		return err
	}
	for _, request := range requests {
		r := jsondoc.PortalRequestOf(request)
		years := ""
		taken := ""
		if r.Years > 0 {
			years = strconv.Itoa(int(r.Years))
			taken = strconv.FormatBool(r.IsTaken)
		}
		if err := printer.Row([]string{r.ID, r.Kind, r.State, r.Name, r.Contact, years, r.Price, r.Currency, taken, r.CreatedAt}); err != nil {
			return err
		}
	}
	return printer.End()
}

func newPortalShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show REFERENCE",
		Short:   "Show a request with its personal data",
		Long:    "Shows who has made a request. \"cadastre disclosure log\" records that you have looked.",
		Example: "  cadastre portal show K7M2QX9ABC",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).PortalRequestShow, &clusterpb.PortalRequestShowRequest{Id: strings.ToUpper(args[0])})
			if err != nil {
				return err
			}
			r := jsondoc.PortalRequestOf(response)
			lines := []string{fmt.Sprintf("%s: %s, %s", r.ID, r.Kind, r.State)}
			for _, pair := range append([][2]string{
				{"Domain", r.Name}, {"Contact", r.Contact}, {"ROID", r.ContactROID},
				{"Price", strings.TrimSpace(r.Price + " " + r.Currency)}, {"Received", r.CreatedAt}, {"Decided by", r.DecidedBy},
			}, r.Person.Facts()...) {
				if pair[1] != "" {
					lines = append(lines, fmt.Sprintf("  %-16s %s", pair[0], pair[1]))
				}
			}
			return a.PrintResult(r, strings.Join(lines, "\n"))
		},
	}
}

func newPortalTextsCommand(a *cli.App) *cobra.Command {
	var checks bool
	cmd := &cobra.Command{
		Use:     "texts DIR",
		Short:   "Write the built-in texts of the site into a directory",
		Long:    "Writes the files LANGUAGE/NAME.toml, which you can edit or translate, and name in text_dir of the section [portal]. It replaces no file.",
		Example: "  cadastre portal texts /etc/cadastre/texts",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if checks {
				return checkTexts(a, args[0])
			}
			if err := os.CopyFS(args[0], texts.BuiltIn()); err != nil {
				return fmt.Errorf("write the texts: %w; name a new directory", err)
			}
			return a.PrintResult(map[string]any{"dir": args[0]}, "Wrote the texts into "+args[0]+". Delete those that you do not change.")
		},
	}
	cmd.Flags().BoolVar(&checks, "check", false, "write nothing; check the directory, and list the texts that each language lacks")
	return cmd
}

func checkTexts(a *cli.App, dir string) error {
	catalogue, err := texts.Load(dir)
	if err != nil {
		return err
	}
	missing := map[string][]string{}
	var lines []string
	for _, tag := range slices.Sorted(maps.Keys(catalogue)) {
		if missing[tag] = catalogue.Missing(tag); len(missing[tag]) == 0 {
			lines = append(lines, tag+" is complete.")
		} else {
			lines = append(lines, tag+" shows these texts in English:\n  "+strings.Join(missing[tag], "\n  "))
		}
	}
	return a.PrintResult(map[string]any{"dir": dir, "missing": missing}, strings.Join(lines, "\n"))
}
