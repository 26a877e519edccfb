package escrowcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/query/invoice"
	"cadastre/registry"
)

const importCSVHelp = `Takes over a registry from tables with a row for each object: .xlsx workbooks, or text divided by commas,
semicolons or tabs. The headings are the names of facts in "cadastre show --json"; * marks the needed ones:

  domains     name* expires_at* registrant contact_admin contact_tech contact_billing name_servers
              host_attributes ("ns1.a.example 192.0.2.1") ds ("7 13 2 AB12...") key idn ttl_ns ttl_ds
              max_sig_life_seconds grace ("auto-renew until 2027-03-01") deletion_phase phase_ends_at
              transfer ("pending, LOSING to GAINING") transfer_requested_at transfer_act_at
              transfer_expires_at expiry_grace_ends_at has_registry_lock price_class
  hosts       name* addresses ttl_a ttl_aaaa; hosts that appear only in domains are created automatically
  contacts    id* email* voice voice_extension fax fax_extension disclosed not_disclosed transfer...
              kind (person, organisation) identity ("company:CH:CHE-123.456.789") has_unconfirmed_email,
              and with _int or _loc: name* organization street city* state_province postal_code
              country_code*, or address for the last five
  all three   sponsor* roid statuses creator created_at updater updated_at transferred_at
  registrars  id* name iana_id email url currency street city state_province postal_code country_code
              phone fax abuse_email abuse_phone whois_server rdap_base_url created_at updated_at

One sheet is enough: the table of domains can describe their holders in columns such as registrant_name,
registrant_email and registrant_city, and --zone takes the name servers, glue and DS records from a zone file.
Repeat --zone for each second level that has a zone of its own. A name on hold keeps the name servers of its row.

Several values stand in one cell with ";" between them, or in several columns. The map (TOML) gives
the other registry's words. Without one, a map is proposed for headings that are not known, and a dry run
goes on with it:

  created_at = 'Reg. Date'       # in every file that has this column
  date_format = 'DD.MM.YYYY'     # where day and month could be confused; or a list, as ['DD/MM/YYYY', 'DD-MMM-YY']
  time_zone = 'Europe/Berlin'    # of all dates; without it, times are in UTC, and days the registry's
  language = 'pl'                # of months and countries; most need none, and the default is that of your country
  encoding = 'windows-1252'      # default UTF-8 or UTF-16; --encoding overrules it
  backslashes = 'escapes'        # \n, \t and \\ as COPY and mysql write them; or 'text'
  struck_out = 'drop'            # or 'keep': a row with struck-out text waits for this line
  accept = ['phone']             # losses that you can live with, as with --accept
  [domains]                      # also [hosts], [contacts], [registrars]
  ignore = ['Remark']            # columns that are left out; any other unknown one stops the import
  name_servers = ['NS1', 'NS2']
  [defaults]                     # stand-ins for an empty name, city, country_code, email, expires_at
  city = 'unknown'
  [status_names]
  blocked = 'serverHold'
  expired = 'ok'                 # no status: the date says so
  [values.kind]
  Firma = 'organisation'
  [registrar_ids]
  17 = 'acme'

`

func newImportCSVCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	o := &tableImport{}
	o.prepare = o.readSettings
	source := &o.source
	var zones []string
	cmd := &cobra.Command{
		Use:   "csv",
		Short: "Import a registry from CSV files or workbooks",
		Long:  importCSVHelp + objectImportHelp,
		Example: "  cadastre import csv --domains names.csv --zone xx.zone --registrar house\n" +
			"  cadastre import csv --domains register.xlsx --sheet Names --zone xx=xx.zone --zone co.xx=co.zone --registrar house --dry-run\n" +
			"  cadastre import csv --domains domains.csv --contacts contacts.csv --hosts hosts.csv --registrars registrars.csv --map map.toml --dry-run",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			first := cmp.Or(source.Domains, source.Contacts, source.Hosts, source.Registrars)
			if first == "" {
				return &cli.UsageError{Reason: "--domains FILE is required, or one of --contacts, --hosts and --registrars"}
			}
			for _, file := range zones {
				if file != "" && !slices.Contains(source.Zones, file) {
					source.Zones = append(source.Zones, file)
				}
			}
			if len(source.Zones) > 0 && source.Domains == "" {
				return &cli.UsageError{Reason: "--zone needs --domains; a zone file alone is for: cadastre import zone"}
			}
			err := o.chooseSheets()
			if err != nil {
				return err
			}
			source.Encoding = a.Encoding
			return o.runOrPropose(cmd.Context(), a, flags, first)
		},
	}
	o.register(cmd)
	f := cmd.Flags()
	f.StringVar(&source.Domains, "domains", "", "the table of domains")
	f.StringVar(&source.Contacts, "contacts", "", "the table of contacts, with all that the domains name")
	f.StringVar(&source.Hosts, "hosts", "", "the table of hosts")
	f.StringVar(&source.Registrars, "registrars", "", "the table of registrars, or their ids under the headings old,new")
	f.StringArrayVar(&o.sheets, "sheet", nil, "a sheet of the workbook to read, as NAME, or as in contacts=NAME if there are several tables (repeatable)")
	f.StringArrayVar(&zones, "zone", nil, "a zone file with the name servers, glue and DS records of the domains, as FILE or TLD=FILE (repeatable)")
	f.StringVar(&source.Registrar, "registrar", "", "the registrar of all rows that have no sponsor")
	f.StringVar(&source.Map, "map", "", "TOML file that maps the tables' headings and values to Cadastre's")
	f.TimeVar(&source.AsOf, "as-of", time.Time{}, []string{time.RFC3339}, "when the tables were exported, such as 2027-03-01T02:00:00Z (default: now)")
	a.AddEncodingFlag(f)
	return cmd
}

// tableImport is an import of tables.
type tableImport struct {
	objectImport
	source migration.Tables
	// sheets has the values of --sheet.
	sheets []string
}

// chooseSheets assigns each value of --sheet to its table.
func (o *tableImport) chooseSheets() error {
	s := &o.source
	files := map[string]string{"domains": s.Domains, "contacts": s.Contacts, "hosts": s.Hosts, "registrars": s.Registrars}
	var given []string
	for table, file := range files {
		if file != "" {
			given = append(given, table)
		}
	}
	s.Sheets = map[string][]string{}
	for _, value := range o.sheets {
		table, name, hasTable := strings.Cut(value, "=")
		_, isTable := files[table]
		if !hasTable || !isTable {
			if len(given) > 1 {
				return &cli.UsageError{Reason: fmt.Sprintf("--sheet %q: there are several tables, so say whose sheet it is, as in domains=NAME", value)}
			}
			table = given[0]
			name = value
		}
		if files[table] == "" {
			return &cli.UsageError{Reason: fmt.Sprintf("--sheet %q needs --%s FILE", value, table)}
		}
		if name != "" && !slices.Contains(s.Sheets[table], name) {
			s.Sheets[table] = append(s.Sheets[table], name)
		}
	}
	return nil
}

// runOrPropose runs the import. If a dry run stops because it has proposed a map for unknown
// headings, the dry run is repeated with that map, so that it also shows what the rows lack.
func (o *tableImport) runOrPropose(ctx context.Context, a *cli.App, flags *cli.ConnFlags, first string) error {
	err := o.run(ctx, a, flags, &o.source, first)
	proposed, isProposed := errors.AsType[*migration.MapProposedError](err)
	if !isProposed || !o.dryRun {
		return err
	}
	a.Printf("The headings need a map, so the dry run goes on with %s.\n", proposed.Map)
	o.source.Map = proposed.Map
	err = o.run(ctx, a, flags, &o.source, first)
	_, isSummarised := errors.AsType[*cli.ExitStatusError](err)
	if err != nil && !isSummarised {
		return fmt.Errorf("%w\n%s", err, proposed.Advice())
	}
	return errors.New(proposed.Advice())
}

// readSettings takes the registry's time zone and country from its billing settings, if it has any.
func (o *tableImport) readSettings(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	settings, err := o.billingSettings(ctx)
	if errors.Is(err, registry.CodeObjectDoesNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the registry's time zone: %w", err)
	}
	o.source.Country = settings.Seller.Country
	o.source.TimeZone, err = invoice.LoadTimeZone(settings.TimeZone)
	return err
}

func (o *tableImport) billingSettings(ctx context.Context) (*invoice.BillingSettings, error) {
	stream, err := o.client.Billing(ctx, &clusterpb.BillingRequest{What: invoice.WhatSettings})
	if err != nil {
		return nil, cli.UserError(err)
	}
	var content []byte
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		content = append(content, chunk.GetData()...)
		if chunk.GetSummary() != nil {
			settings := &invoice.BillingSettings{}
			return settings, json.Unmarshal(content, settings)
		}
	}
}
