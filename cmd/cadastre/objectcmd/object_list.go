package objectcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/listing"
	"cadastre/registry"
)

// listParameters are the flags by which lists are filtered, in the order of listing.Parameters.
type listParameters struct {
	kind   registry.ObjectKind
	values []string
}

func registerListParameters(cmd *cobra.Command, kind registry.ObjectKind) *listParameters {
	known := listing.Parameters(kind)
	p := &listParameters{kind: kind, values: make([]string, len(known))}
	for i, parameter := range known {
		cmd.Flags().StringVar(&p.values[i], strings.ReplaceAll(parameter.Name, "_", "-"), "", parameter.Meaning)
	}
	return p
}

// request validates the filters that were given, and returns them as the parameters of a request.
func (p *listParameters) request() ([]*clusterpb.ListParameter, error) {
	filter, err := listing.NewFilter(p.kind)
	if err != nil {
		return nil, err
	}
	var params []*clusterpb.ListParameter
	for i, parameter := range listing.Parameters(p.kind) {
		if p.values[i] == "" {
			continue
		}
		if err := filter.Set(parameter.Name, p.values[i]); err != nil {
			return nil, &cli.UsageError{Reason: fmt.Sprintf("--%s: %v", strings.ReplaceAll(parameter.Name, "_", "-"), err)}
		}
		params = append(params, &clusterpb.ListParameter{Name: parameter.Name, Value: p.values[i]})
	}
	return params, nil
}

func newObjectListCommand(a *cli.App, flags *cli.ConnFlags, kind registry.ObjectKind) *cobra.Command {
	var (
		parameters *listParameters
		newPrinter = a.NewRowPrinter
	)
	plural := kind.String() + "s"
	if kind == registry.KindOrg {
		plural = "organisations"
	}
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List " + plural,
		Long: fmt.Sprintf(`Lists the %s that pass all filters, by name, as they are now. Columns, also of --csv and --json: %s.
The values are those of "cadastre %s status", with all statuses that EPP shows. In --csv an apostrophe stands before what a
spreadsheet would take for a formula.`, plural, strings.Join(listing.Columns(kind), ", "), kind),
		Example: fmt.Sprintf("  cadastre %s list --registrar registrar-a", kind),
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			params, err := parameters.request()
			if err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			return printObjects(cmd.Context(), client, &clusterpb.ListObjectsRequest{Kind: uint32(kind), Parameters: params}, newPrinter())
		},
	}
	if kind == registry.KindDomain {
		cmd.Example += "\n  cadastre domain list --tld example --expires-before 2027-03-01 --csv --dev /tmp/cadastre > expiring.csv"
	}
	if kind == registry.KindDomain || kind == registry.KindHost {
		cmd = a.WithSortFlag(cmd)
		newPrinter = a.NewNamePrinter
	}
	parameters = registerListParameters(cmd, kind)
	return cmd
}

// printObjects prints the rows that a node streams, as they arrive.
func printObjects(ctx context.Context, client *cli.Client, request *clusterpb.ListObjectsRequest, printer cli.RowPrinter) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := client.ListObjects(ctx, request)
	if err != nil {
		return cli.UserError(err)
	}
	for started, done := false, false; !done; {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return err
		}
		if !started {
			if err := printer.Begin(chunk.GetColumns()); err != nil {
				return err
			}
			started = true
		}
		for _, object := range chunk.GetObjects() {
			if err := printer.Row(object.GetCells()); err != nil {
				return err
			}
		}
		done = chunk.GetDone()
	}
	return printer.End()
}

func newDomainCountCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		parameters *listParameters
	)
	cmd := &cobra.Command{
		Use:   "count",
		Short: "Count domains by TLD, registrar and status",
		Long: `Counts the domains that pass all filters by TLD, registrar and status. A domain may have several statuses: the rows with the status
"` + listing.AnyStatus + `" count each domain once.`,
		Example: "  cadastre domain count\n  cadastre domain count --tld example --status serverHold",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			params, err := parameters.request()
			if err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			counted, err := client.CountDomains(cmd.Context(), &clusterpb.CountDomainsRequest{Parameters: params})
			if err != nil {
				return cli.UserError(err)
			}
			documents := []jsondoc.DomainCount{}
			total := uint64(0)
			rows := [][]string{{"tld", "sponsor", "status", "domains"}}
			for _, c := range counted.GetCounts() {
				documents = append(documents, jsondoc.DomainCountOf(c))
				rows = append(rows, []string{c.GetTld(), c.GetSponsor(), c.GetStatus(), fmt.Sprint(c.GetDomains())})
				if c.GetStatus() == listing.AnyStatus {
					total += c.GetDomains()
				}
			}
			if a.JSON {
				return a.PrintResult(documents, "")
			}
			printer := a.NewRowPrinter()
			if err := errors.Join(printer.Begin(rows[0]), printRows(printer, rows[1:]), printer.End()); err != nil || a.CSV {
				return err
			}
			_, err = fmt.Fprintf(a.Stdout, "In all: %d\n", total)
			return err
		},
	}
	parameters = registerListParameters(cmd, registry.KindDomain)
	return cmd
}

func printRows(printer cli.RowPrinter, rows [][]string) error {
	for _, row := range rows {
		if err := printer.Row(row); err != nil {
			return err
		}
	}
	return nil
}
