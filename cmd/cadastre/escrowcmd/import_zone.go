package escrowcmd

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/registry"
)

const importZoneHelp = `Registers every delegation of a zone file for one registrar, with its name servers, their addresses
and its DS records. The file may be any master file without $INCLUDE. If you also have the holders and
dates, use "cadastre import csv --zone". --registrar, --registrant, --period and --charged apply to new
names only. All names are renewed at the usual prices, unless --premium is given. A zone file
never deletes a name that tables or a deposit have had.

`

func newImportZoneCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	o := &objectImport{}
	source := &migration.ZoneFile{}
	tld := ""
	cmd := &cobra.Command{
		Use:     "zone FILE",
		Short:   "Import the delegations of a zone file as registrations",
		Long:    importZoneHelp + importHelp,
		Example: "  cadastre import zone example.zone --registrar registrar-a --registrant c-100",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if source.Registrar == "" {
				return &cli.UsageError{Reason: "--registrar ID is required"}
			}
			if tld != "" {
				if tld, err = cli.ParseName(tld); err != nil {
					return err
				}
			}
			source.File = args[0]
			source.TLD = registry.DomainName(tld)
			o.print = func(s *migration.Summary) error { return o.printZoneSummary(s, cmp.Or(source.TLD, s.ZoneFile.TLD)) }
			return o.run(cmd.Context(), a, flags, source, source.File)
		},
	}
	o.register(cmd)
	f := cmd.Flags()
	f.StringVar(&source.Registrar, "registrar", "", "the registrar that gets the registrations")
	f.StringVar(&source.Registrant, "registrant", "", "a contact of that registrar, who holds them")
	f.StringVar(&tld, "tld", "", "the TLD to import, with those below it (default: the owner of the file's SOA)")
	f.Uint32Var(&source.Years, "period", 1, "years from now until the registrations expire")
	f.BoolVar(&source.Charged, "charged", false, "charge the registrar as for creates")
	f.String("state", "", "has no effect: an import asks the registry how far it is")
	return cmd
}

// ImportSummary is the result of "import zone" as --json prints it.
type ImportSummary struct {
	TLD         string `json:"tld"`
	Records     int    `json:"records"`
	Delegations int    `json:"delegations"`
	// Created, Present and Refused count domains and hosts.
	Created int `json:"created"`
	Present int `json:"present"`
	Refused int `json:"refused"`
	// Deleted counts the domains that are deleted from a following TLD. Undelegated counts the
	// domains that stay registered but leave its zone.
	Deleted     int `json:"deleted"`
	Undelegated int `json:"undelegated"`
	// Incomplete counts the data that is missing from names that exist here. NotImported counts the
	// other records in which the zones differ.
	Incomplete  int    `json:"incomplete"`
	NotImported int    `json:"not_imported"`
	Report      string `json:"report,omitempty"`
	// In a dry run, Findings has the lines of the report.
	DryRun   bool     `json:"dry_run,omitempty"`
	Findings []string `json:"findings,omitempty"`
}

func (o *objectImport) printZoneSummary(all *migration.Summary, tld registry.DomainName) error {
	s := &ImportSummary{TLD: string(tld), Records: all.ZoneFile.Records, Delegations: all.ZoneFile.Delegations, DryRun: all.DryRun}
	for _, c := range []migration.Count{all.Domains, all.Hosts} {
		s.Created = s.Created + c.Created
		s.Present = s.Present + c.Present + c.Corrected
		s.Refused = s.Refused + c.Refused
	}
	deleted := ""
	if f := all.Following; f != nil {
		s.Deleted = f.Deleted.Domains
		s.Undelegated = f.Undelegated
		deleted = fmt.Sprintf(" %d names and %d hosts were deleted, and %d more names left the zone.",
			s.Deleted, f.Deleted.Hosts, s.Undelegated)
	}
	if all.Zone != nil {
		s.NotImported = all.Zone.Differences
	}
	s.Incomplete = all.Misfits - s.Refused - s.NotImported
	if all.Misfits+all.Notes > 0 {
		s.Report = o.report
	}
	text := fmt.Sprintf("Imported %s: %d delegations in %d records. %d objects were created, %d were there or completed, %d were refused, %d are incomplete; %d other records differ.%s\n",
		s.TLD, s.Delegations, s.Records, s.Created, s.Present, s.Refused, s.Incomplete, s.NotImported, deleted) + all.FindingsText(o.report)
	if s.DryRun {
		report, err := os.ReadFile(o.report)
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(report)) {
			s.Findings = append(s.Findings, strings.Join(strings.Fields(line), " "))
		}
		text = "A dry run: nothing was changed.\n" + text
	}
	return o.app.PrintResult(s, text)
}
