package escrowcmd

import (
	"cmp"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
)

const importCSVHelp = `Takes over a registry from tables with a row for each object, divided by commas, semicolons or tabs.
The headings are the names of facts in "cadastre show --json"; * marks those that are needed:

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

Several values stand in one cell with ";" between them, or in several columns. The map (TOML) gives
the other registry's words. Without one, a map is proposed for headings that are not known:

  created_at = 'Reg. Date'       # in every file that has this column
  date_format = 'DD.MM.YYYY'     # needed where day and month could be confused
  time_zone = 'Europe/Berlin'    # of times that name none; default UTC
  encoding = 'windows-1252'      # default UTF-8 or UTF-16; --encoding overrules it
  backslashes = 'escapes'        # \n, \t and \\ as COPY and mysql write them; or 'text'
  accept = ['phone']             # losses that do not make the exit status 1, as with --accept
  [domains]                      # also [hosts], [contacts], [registrars]
  ignore = ['Remark']            # columns that are left out; any other unknown one stops the import
  name_servers = ['NS1', 'NS2']
  [defaults]                     # stand-ins for an empty name, city, country_code, email, expires_at
  city = 'unknown'
  [status_names]
  blocked = 'serverHold'
  [values.kind]
  Firma = 'organisation'
  [registrar_ids]
  17 = 'acme'

`

func newImportCSVCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	o, source := &objectImport{}, &migration.Tables{}
	cmd := &cobra.Command{
		Use:   "csv",
		Short: "Import a registry from CSV files",
		Long:  importCSVHelp + objectImportHelp,
		Example: "  cadastre import csv --domains names.csv --zone xx.zone --registrar house\n" +
			"  cadastre import csv --domains domains.csv --contacts contacts.csv --hosts hosts.csv --registrars registrars.csv --map map.toml --dry-run",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			first := cmp.Or(source.Domains, source.Contacts, source.Hosts, source.Registrars)
			if first == "" {
				return &cli.UsageError{Reason: "--domains FILE is required, or one of --contacts, --hosts and --registrars"}
			}
			if source.Zone != "" && source.Domains == "" {
				return &cli.UsageError{Reason: "--zone needs --domains; a zone file alone is for: cadastre import zone"}
			}
			source.Encoding = a.Encoding
			return o.run(cmd.Context(), a, flags, source, first)
		},
	}
	o.register(cmd)
	f := cmd.Flags()
	f.StringVar(&source.Domains, "domains", "", "the table of domains")
	f.StringVar(&source.Contacts, "contacts", "", "the table of contacts, with all that the domains name")
	f.StringVar(&source.Hosts, "hosts", "", "the table of hosts")
	f.StringVar(&source.Registrars, "registrars", "", "the table of registrars, or their ids under the headings old,new")
	f.StringVar(&source.Zone, "zone", "", "a zone file that has the name servers, glue and DS records of the domains")
	f.StringVar(&source.Registrar, "registrar", "", "the registrar of all rows that have no sponsor")
	f.StringVar(&source.Map, "map", "", "TOML file that maps the tables' headings and values to Cadastre's")
	f.TimeVar(&source.AsOf, "as-of", time.Time{}, []string{time.RFC3339}, "when the tables were exported, such as 2027-03-01T02:00:00Z (default: now)")
	a.AddEncodingFlag(f)
	return cmd
}
