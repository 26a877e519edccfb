package zonecmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// healthDocument is the output of "cadastre zone health --json".
type healthDocument struct {
	TLD     string                      `json:"tld"`
	Checks  bool                        `json:"checks"`
	Probers []string                    `json:"probers"`
	Failing []jsondoc.FailingDelegation `json:"failing"`
}

func newZoneHealthCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var registrar string
	cmd := &cobra.Command{
		Use:   "health TLD",
		Short: "List the delegations that keep failing their tests",
		Long: `Lists the domains whose name servers have failed at least three tests over three days.
This needs "checks = true" under [automation] in the TLD's policy, and a node with a prober. Listed
domains stay in the zone. They are tested every day, and leave the list when they pass.

With --json each finding has its sentence and evidence. "cadastre domain test" tests one name now.

Exits with status 3 if the policy asks for tests and no running node has a prober.`,
		Example: "  cadastre zone health example\n  cadastre zone health example --registrar registrar-a --json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			tld, err := registry.ParseTypedName(strings.TrimPrefix(args[0], "."))
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				out, err := readHealth(ctx, client, &clusterpb.ZoneHealthRequest{Tld: string(tld), RegistrarId: registrar})
				if err != nil {
					return err
				}
				if a.CSV && !out.Checks { // an empty list would look healthy
					a.Printf("%s\n", out.text(a))
				}
				cli.SortNames(a, out.Failing, func(f jsondoc.FailingDelegation) string { return f.Name })
				if err := a.PrintList(out, out.rows(), out.text(a)); err != nil || !out.Checks || len(out.Probers) > 0 {
					return err
				}
				return &cli.ExitStatusError{Status: cli.ExitAttention}
			})
		},
	}
	cmd.Flags().StringVar(&registrar, "registrar", "", "list only the domains of this registrar")
	return a.WithSortFlag(cmd)
}

func readHealth(ctx context.Context, client *cli.Client, req *clusterpb.ZoneHealthRequest) (*healthDocument, error) {
	out := &healthDocument{TLD: req.GetTld(), Probers: []string{}, Failing: []jsondoc.FailingDelegation{}}
	for {
		page, err := client.ZoneHealth(ctx, req)
		if err != nil {
			return nil, cli.UserError(err)
		}
		out.Checks = page.GetChecks()
		out.Probers = append(out.Probers, page.GetProbers()...)
		for _, f := range page.GetFailing() {
			out.Failing = append(out.Failing, jsondoc.FailingDelegationOf(f))
			req.AfterRegistrarId = f.GetRegistrarId()
			req.AfterName = f.GetName()
		}
		if !page.GetMore() {
			return out, nil
		}
	}
}

func (d *healthDocument) text(a *cli.App) string {
	if !d.Checks {
		return fmt.Sprintf("The delegations of .%s are not tested. To test them, set checks = true under [automation] in its policy.", d.TLD)
	}
	probers := "They are tested every week from " + strings.Join(d.Probers, ", ") + "."
	if len(d.Probers) == 0 {
		probers = `No running node has a prober, so nothing is tested now. Set "resolver" under [prober] in the configuration of a node.`
	}
	summary := fmt.Sprintf("Delegations of .%s that keep failing: %d. %s", d.TLD, len(d.Failing), probers)
	if len(d.Failing) == 0 {
		return summary
	}
	return a.FormatNameTable(d.rows()) + "\n" + summary
}

func (d *healthDocument) rows() [][]string {
	rows := [][]string{{"NAME", "REGISTRAR", "FAILING SINCE", "SEEN FROM", "FAULTS"}}
	for _, f := range d.Failing {
		rows = append(rows, []string{f.Name, f.Registrar, f.Since, strings.Join(f.Nodes, ", "), f.Codes})
	}
	return rows
}
