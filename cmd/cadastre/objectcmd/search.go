package objectcmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/shellword"
	"cadastre/query/search"
)

// NewSearchCommand returns the command that finds domains, contacts and free names.
func NewSearchCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	request := &clusterpb.SearchRequest{}
	cmd := &cobra.Command{
		Use:   "search TEXT...",
		Short: "Find domains by a part of the name, and contacts by name, company, e-mail address or number",
		Long: `Finds the domains whose names contain the text, and gives the price if the text is a free name. It also finds the
contacts in whose names, organisations or e-mail addresses every word of the text begins a word, whatever the case
and accents. A text with at least six digits also finds the contacts with that identity or telephone number; you
can leave out punctuation and the calling code. For each contact it prints the id and the domains, and no
personal data.

Staff also find the contacts that are deleted, or that had the text only in earlier versions. They need the role
support for all TLDs, and each contact that is found is recorded in the disclosure log.
A registrar's people find that registrar's domains and contacts.`,
		Example: "  cadastre search bank\n  cadastre search jane doe\n  cadastre search jane@mail.example\n  cadastre search 555-4321",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Text = strings.Join(args, " ")
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			response, err := client.Search(cmd.Context(), request)
			if err != nil {
				return cli.UserError(err)
			}
			var result search.Result
			if err := json.Unmarshal(response.GetDocument(), &result); err != nil {
				return fmt.Errorf("read the result: %w", err)
			}
			return a.PrintResult(&result, searchText(a, &result))
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&request.After, "after", "", "search only the contacts after this id")
	return cmd
}

func searchText(a *cli.App, r *search.Result) string {
	var rows, text strings.Builder
	for _, d := range r.Domains {
		fmt.Fprintf(&rows, "domain\t%s\t%s\t%s\n", a.FormatNames(d.Name), d.Sponsor, strings.Join(d.Statuses, " "))
	}
	for _, c := range r.Contacts {
		if c.Uses.HasMore || c.Uses.Count > len(c.Uses.First) {
			c.Uses.First = append(c.Uses.First, "and more")
		}
		fmt.Fprintf(&rows, "contact\t%s\t%s\t%s\n", c.ID, c.Sponsor, a.FormatNames(strings.Join(c.Uses.First, " ")))
	}
	for _, c := range r.PastContacts {
		fmt.Fprintf(&rows, "history\t%s\t%s\t%s\n", cli.Printable(c.ID), c.ROID, c.Summary())
	}
	for _, reference := range r.SiteRequests {
		fmt.Fprintf(&rows, "request\t%s\t\tsee: cadastre portal show %[1]s\n", reference)
	}
	for _, o := range r.Free {
		fmt.Fprintf(&rows, "free\t%s\t\t%s\n", a.FormatNames(o.Name), strings.TrimSpace(o.Price+" "+o.Currency+" "+o.Class))
	}
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	_, _ = table.Write([]byte(rows.String())) // writing to a strings.Builder cannot fail
	_ = table.Flush()
	if rows.Len() == 0 {
		text.WriteString("Nothing was found.\n")
	}
	for _, c := range r.PastContacts {
		if len(c.Take) > 0 {
			fmt.Fprintf(&text, "The latest version of %s may be another person's. To erase only what was found: cadastre contact erase %[1]s", shellword.Quote(c.ROID))
			for _, versions := range c.Take {
				text.WriteString(" --take " + shellword.Quote(versions))
			}
			text.WriteString("\n")
		}
	}
	if r.IsCountPartial || r.DomainCount > len(r.Domains) {
		text.WriteString("There may be more names. To get all, run: cadastre domain list --contains TEXT\n")
	}
	if r.NextContacts != "" {
		fmt.Fprintf(&text, "There may be more contacts. To go on, add: --after %q\n", r.NextContacts)
	}
	if !r.SearchedContacts {
		text.WriteString("Contacts were not searched: that needs the role support for all TLDs.\n")
	}
	return text.String()
}
