package tldcmd

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/idnfile"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry/idn"
)

type tableLoad struct {
	tag, name, tld, reason string
	replaces               []string
	dryRun                 bool
}

func newTablesLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var how tableLoad
	cmd := &cobra.Command{
		Use:   "load FILE",
		Short: "Load an IDN table of RFC 7940 or in IANA's plain form",
		Long: `Reads a label generation ruleset in XML (RFC 7940), or a list with one code point such as U+00E1 on
each line, and stores it in the cluster. It has no effect until a policy names its tag in idn_tables.
A tag keeps its table, so a new edition needs a new tag.

The report says for each TLD which registered names neither this table nor the TLD's other ones would
allow, which would become variants of each other, and which would lose variants. Such names stay.`,
		Example: "  cadastre tld tables load icelandic.txt --tag is --name Icelandic\n  cadastre tld tables load german.xml --tag de-2 --tld example --replaces de --dry-run",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			table, err := how.compile(args[0])
			if err == nil && how.tld != "" {
				how.tld, err = cli.ParseName(how.tld)
			}
			if err != nil {
				return err
			}
			// The report reads all internationalised names, which may take longer than the usual timeout.
			return flags.WithAdmin(cmd, func(_ context.Context, client *cli.Client) error { return how.run(cmd.Context(), a, client, table) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&how.tag, "tag", "", "the tag by which policies and registrars name the table (default: the first language of an XML file)")
	f.StringVar(&how.name, "name", "", "what lists call the table")
	f.StringVar(&how.tld, "tld", "", "report on this TLD only")
	f.StringSliceVar(&how.replaces, "replaces", nil, "report as if the policy no longer had the tables with these tags")
	f.BoolVar(&how.dryRun, "dry-run", false, "only check the file and print the report")
	f.StringVar(&how.reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func (how *tableLoad) compile(path string) (*idnfile.Compiled, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	table, err := idnfile.Compile(file, how.tag, how.name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return table, nil
}

func (how *tableLoad) run(ctx context.Context, a *cli.App, client *cli.Client, table *idnfile.Compiled) error {
	preview, err := client.PreviewIDNTable(ctx, &clusterpb.PreviewIDNTableRequest{Table: []byte(table.Data), Tld: how.tld, Replaces: how.replaces})
	if err != nil {
		return err
	}
	if !table.Has('-') && !table.Has('0') && !table.Has('a') {
		a.Printf("Warning: the table lists neither the hyphen nor the digit 0 nor the letter a. A label can have only what its table lists.\n")
	}
	var text strings.Builder
	reports := []map[string]any{}
	for _, tld := range preview.GetTlds() {
		reports = append(reports, describePreview(&text, tld))
	}
	document := map[string]any{"tag": table.Tag, "entries": table.Entries, "loaded": !how.dryRun, "tlds": reports}
	if how.dryRun {
		return a.PrintResult(document, fmt.Sprintf("%sThe table %s has %d code points and sequences; nothing was changed.", &text, table.Tag, table.Entries))
	}
	for _, part := range core.IDNTableParts(table.Tag, table.Data) {
		sending, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
		_, err := client.Commit(sending, &fsmpb.Command{Reason: how.reason, Body: &fsmpb.Command_IdnTableLoad{IdnTableLoad: part}})
		cancel()
		if err != nil {
			return err
		}
	}
	return a.PrintResult(document, fmt.Sprintf("%sLoaded the table %s with %d code points and sequences. To offer it, add %[2]q to idn_tables in a TLD's policy.",
		&text, table.Tag, table.Entries))
}

// describePreview writes the report on one TLD, and returns it for --json.
func describePreview(text *strings.Builder, p *clusterpb.IDNTablePreview) map[string]any {
	total := p.GetRefused() + p.GetJoined() + p.GetLosingVariants()
	tld := idn.Display(p.GetTld())
	switch {
	case p.GetConflict() != "":
		fmt.Fprintf(text, ".%s: %s.\n", tld, p.GetConflict())
	case total == 0:
		fmt.Fprintf(text, ".%s: all registered names would be allowed, and none would become the variant of another.\n", tld)
	default:
		fmt.Fprintf(text, ".%s: of the registered names, %d would not be allowed and %d would become variants of others. They stay, and can be renewed.\n",
			tld, p.GetRefused(), p.GetJoined())
	}
	if p.GetLosingVariants() > 0 {
		fmt.Fprintf(text, "  Warning: %d would lose variants. Anybody could register those that a table allows.\n", p.GetLosingVariants())
	}
	findings := []map[string]any{}
	for _, f := range p.GetFindings() {
		findings = append(findings, map[string]any{
			"name": f.GetName(), "reason": f.GetReason(), "variant_of": f.GetVariantOf(), "loses_variants": f.GetLosesVariants(), "parted_from": f.GetPartedFrom(),
		})
		why := f.GetReason()
		switch {
		case f.GetPartedFrom() != "":
			why = "no longer a variant of " + idn.Display(f.GetPartedFrom())
		case f.GetLosesVariants():
			why = "loses variants"
		case why == "":
			why = "a variant of " + idn.Display(f.GetVariantOf())
		}
		fmt.Fprintf(text, "  %s (%s): %s\n", idn.Display(f.GetName()), f.GetName(), why)
	}
	if rest := total - uint64(len(findings)); rest > 0 {
		fmt.Fprintf(text, "  and %d more\n", rest)
	}
	for _, warning := range p.GetWarnings() {
		fmt.Fprintf(text, "  Warning: %s.\n", warning)
	}
	return map[string]any{
		"tld": p.GetTld(), "conflict": p.GetConflict(), "not_allowed": p.GetRefused(), "new_variants": p.GetJoined(),
		"losing_variants": p.GetLosingVariants(), "findings": findings, "warnings": append([]string{}, p.GetWarnings()...),
	}
}
