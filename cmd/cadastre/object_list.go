package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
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

// request returns the parameters given, once it is seen that they make sense.
func (p *listParameters) request() ([]*clusterpb.ListParameter, error) {
	filter, err := listing.NewFilter(p.kind)
	if err != nil {
		return nil, err
	}
	var given []*clusterpb.ListParameter
	for i, parameter := range listing.Parameters(p.kind) {
		if p.values[i] == "" {
			continue
		}
		if err := filter.Set(parameter.Name, p.values[i]); err != nil {
			return nil, &usageError{fmt.Sprintf("--%s: %v", strings.ReplaceAll(parameter.Name, "_", "-"), err)}
		}
		given = append(given, &clusterpb.ListParameter{Name: parameter.Name, Value: p.values[i]})
	}
	return given, nil
}

func newObjectListCommand(a *app, flags *connFlags, kind registry.ObjectKind) *cobra.Command {
	var (
		asCSV      bool
		parameters *listParameters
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
			given, err := parameters.request()
			if err != nil {
				return err
			}
			client, err := flags.dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.close()
			return printObjects(cmd.Context(), client, &clusterpb.ListObjectsRequest{Kind: uint32(kind), Parameters: given}, a.rowPrinter(asCSV))
		},
	}
	if kind == registry.KindDomain {
		cmd.Example += "\n  cadastre domain list --tld example --expires-before 2027-03-01 --csv --dev /tmp/cadastre > expiring.csv"
	}
	parameters = registerListParameters(cmd, kind)
	cmd.Flags().BoolVar(&asCSV, "csv", false, "print comma-separated values")
	return cmd
}

// printObjects prints what a node sends, as it comes.
func printObjects(ctx context.Context, client *admin, request *clusterpb.ListObjectsRequest, printer rowPrinter) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := client.ListObjects(ctx, request)
	if err != nil {
		return plainError(err)
	}
	for begun, done := false, false; !done; {
		chunk, err := nextChunk(stream)
		if err != nil {
			return err
		}
		if !begun {
			if err := printer.begin(chunk.GetColumns()); err != nil {
				return err
			}
			begun = true
		}
		for _, object := range chunk.GetObjects() {
			if err := printer.row(object.GetCells()); err != nil {
				return err
			}
		}
		done = chunk.GetDone()
	}
	return printer.end()
}

// domainCountDocument is what "cadastre domain count --json" prints for each TLD, registrar and status.
type domainCountDocument struct {
	TLD     string `json:"tld"`
	Sponsor string `json:"sponsor"`
	Status  string `json:"status"`
	Domains uint64 `json:"domains"`
}

func newDomainCountCommand(a *app, flags *connFlags) *cobra.Command {
	var (
		asCSV      bool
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
			given, err := parameters.request()
			if err != nil {
				return err
			}
			client, err := flags.dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.close()
			counted, err := client.CountDomains(cmd.Context(), &clusterpb.CountDomainsRequest{Parameters: given})
			if err != nil {
				return plainError(err)
			}
			documents, total := []domainCountDocument{}, uint64(0)
			rows := [][]string{{"tld", "sponsor", "status", "domains"}}
			for _, c := range counted.GetCounts() {
				documents = append(documents, domainCountDocument{TLD: c.GetTld(), Sponsor: c.GetSponsor(), Status: c.GetStatus(), Domains: c.GetDomains()})
				rows = append(rows, []string{c.GetTld(), c.GetSponsor(), c.GetStatus(), fmt.Sprint(c.GetDomains())})
				if c.GetStatus() == listing.AnyStatus {
					total += c.GetDomains()
				}
			}
			if a.json {
				return a.result(documents, "")
			}
			printer := a.rowPrinter(asCSV)
			if err := errors.Join(printer.begin(rows[0]), printRows(printer, rows[1:]), printer.end()); err != nil || asCSV {
				return err
			}
			_, err = fmt.Fprintf(a.stdout, "In all: %d\n", total)
			return err
		},
	}
	parameters = registerListParameters(cmd, registry.KindDomain)
	cmd.Flags().BoolVar(&asCSV, "csv", false, "print comma-separated values")
	return cmd
}

func printRows(printer rowPrinter, rows [][]string) error {
	for _, row := range rows {
		if err := printer.row(row); err != nil {
			return err
		}
	}
	return nil
}
