package e2e

import (
	"encoding"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/admin/calendar"
	"cadastre/admin/diagnose"
	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/cmd/cadastre/objectcmd"
	"cadastre/cmd/cadastre/registrarcmd"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/cmd/cadastre/staffcmd"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/escrow/migration"
	"cadastre/node"
	"cadastre/query/check"
	"cadastre/query/contactcopy"
	"cadastre/query/events"
	"cadastre/query/export"
	"cadastre/query/holds"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/search"
	"cadastre/registry/policy/document"
	"cadastre/test/released"
)

// releasedDir has the lists of what a release had.
const releasedDir = "../../testdata/released/"

const commandsDir = "../../cmd/cadastre"

// TestReleasedCommandLine: every verb and flag that the help of a release shows is there. A flag keeps
// its shorthand, and whether it takes a value.
func TestReleasedCommandLine(t *testing.T) {
	released.Require(t, releasedDir+"command-line.txt", verbsAndFlags(rootcmd.New(&cli.App{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard})))
}

func verbsAndFlags(cmd *cobra.Command) (lines []string) {
	cmd.InitDefaultVersionFlag()
	for _, name := range append([]string{cmd.Name()}, cmd.Aliases...) {
		verb := strings.TrimSpace(strings.TrimSuffix(cmd.CommandPath(), cmd.Name()) + name)
		lines = append(lines, verb)
		add := func(f *pflag.Flag) {
			if f.Hidden || f.Name == "help" { // the library sees to --help
				return
			}
			line := verb + " --" + f.Name
			if f.Value.Type() != "bool" {
				line += " VALUE"
			}
			if f.Shorthand != "" {
				line += " -" + f.Shorthand
			}
			if f.NoOptDefVal != "" && f.Value.Type() != "bool" {
				line += " alone=" + f.NoOptDefVal
			}
			lines = append(lines, line)
		}
		cmd.LocalFlags().VisitAll(add)
		cmd.InheritedFlags().VisitAll(add)
	}
	for _, child := range cmd.Commands() {
		if !child.Hidden {
			lines = append(lines, verbsAndFlags(child)...)
		}
	}
	return lines
}

// TestReleasedKeys: every key of a node's configuration, of a TLD's policy and of the other files that
// operators write is still read, and every key of what verbs print with --json is there, all of the same
// type. TestStoryReleasedOutput and its stories look at what is printed indeed.
func TestReleasedKeys(t *testing.T) {
	released.Require(t, releasedDir+"node-config.txt", documentKeys(reflect.TypeFor[node.Config](), "toml", ""))
	released.Require(t, releasedDir+"tld-policy.txt", documentKeys(document.Type(), "toml", ""))
	released.Require(t, releasedDir+"other-settings.txt", slices.Concat(
		documentKeys(reflect.TypeFor[invoice.BillingSettings](), "toml", "billing settings "),
		keysInSource(t, "billing settings ", "toml", "billingcmd/settings.go"),
		documentKeys(reflect.TypeFor[staffcmd.ApprovalRulesDocument](), "toml", "approval rules "),
		keysInSource(t, "contexts ", "toml", "cli/conn_context.go"),
	))
	var printed []string
	for verb, document := range printedTypes() {
		printed = append(printed, documentKeys(document, "json", verb)...)
	}
	for file, verbs := range printingFiles() {
		for verb := range strings.SplitSeq(verbs, ", ") {
			printed = append(printed, keysInSource(t, verb+" has ", "json", file)...)
		}
	}
	released.Require(t, releasedDir+"json-documents.txt", printed)
}

// printedTypes has the exported types that verbs print, by the verb and the path to them. They have
// the keys too that a session does not get to see.
func printedTypes() map[string]reflect.Type {
	return map[string]reflect.Type{
		"approval list [].":            reflect.TypeFor[jsondoc.Proposal](),
		"approval rules ":              reflect.TypeFor[staffcmd.ApprovalRulesDocument](),
		"audit changes[].":             reflect.TypeFor[staffcmd.AuditEntryDocument](),
		"case show ":                   reflect.TypeFor[jsondoc.Case](),
		"person list [].":              reflect.TypeFor[staffcmd.PersonDocument](),
		"cluster members members[].":   reflect.TypeFor[clustercmd.MemberDocument](),
		"disclosure list [].":          reflect.TypeFor[objectcmd.GrantDocument](),
		"disclosure log [].":           reflect.TypeFor[objectcmd.DisclosureDocument](),
		"history [].":                  reflect.TypeFor[jsondoc.Version](),
		"host users ":                  reflect.TypeFor[objectcmd.HostUsersDocument](),
		"key list keys[].":             reflect.TypeFor[zonecmd.KeyDocument](),
		"launch applications [].":      reflect.TypeFor[tldcmd.ApplicationDocument](),
		"maintenance show ":            reflect.TypeFor[registrarcmd.MaintenanceDocument](),
		"registrar ledger ":            reflect.TypeFor[jsondoc.Statement](),
		"registrar list [].":           reflect.TypeFor[jsondoc.Registrar](),
		"tld show ":                    document.Type(),
		"token list [].":               reflect.TypeFor[jsondoc.AllocationToken](),
		"zone secondaries [].":         reflect.TypeFor[zonecmd.SecondaryDocument](),
		"zone status [].":              reflect.TypeFor[zonecmd.ZoneStatusDocument](),
		"abuse show ":                  reflect.TypeFor[jsondoc.AbuseReport](),
		"backup verify ":               reflect.TypeFor[node.VerifiedBackup](),
		"billing close ":               reflect.TypeFor[invoice.ClosedMonth](),
		"billing details ":             reflect.TypeFor[invoice.RegistrarBilling](),
		"billing import ":              reflect.TypeFor[invoice.ImportPlan](),
		"billing invoices [].":         reflect.TypeFor[invoice.Invoice](),
		"billing overdue [].":          reflect.TypeFor[invoice.OpenInvoice](),
		"billing payments [].":         reflect.TypeFor[invoice.BankPayment](),
		"billing resume ":              reflect.TypeFor[invoice.BillingStatus](),
		"billing revenue ":             reflect.TypeFor[ledger.RevenueReport](),
		"billing settings ":            reflect.TypeFor[invoice.BillingSettings](),
		"billing status ":              reflect.TypeFor[invoice.BillingStatus](),
		"billing year ":                reflect.TypeFor[ledger.YearReport](),
		"lost list ":                   reflect.TypeFor[holds.LostTime](),
		"periods status ":              reflect.TypeFor[holds.HeldPeriods](),
		"periods resume ":              reflect.TypeFor[nodecmd.HoldEndDocument](),
		"case open left_out[].":        reflect.TypeFor[jsondoc.LeftOut](),
		"check problems[].":            reflect.TypeFor[check.Problem](),
		"surge list [].":               reflect.TypeFor[jsondoc.Surge](),
		"billing requests [].":         reflect.TypeFor[invoice.PaymentRequest](),
		"plan list [].":                reflect.TypeFor[jsondoc.Plan](),
		"plan show objects[].":         reflect.TypeFor[jsondoc.PlanObject](),
		"contact erasures erasures[].": reflect.TypeFor[jsondoc.Erasure](),
		"contact export ":              reflect.TypeFor[contactcopy.Copy](),
		"domain count [].":             reflect.TypeFor[jsondoc.DomainCount](),
		"domain test ":                 reflect.TypeFor[diagnose.TestResult](),
		"domain why ":                  reflect.TypeFor[diagnose.Explanation](),
		"events ":                      reflect.TypeFor[events.Event](),
		"export ":                      reflect.TypeFor[export.Manifest](),
		"import csv ":                  reflect.TypeFor[migration.Summary](),
		"import escrow ":               reflect.TypeFor[migration.Summary](),
		"portal show ":                 reflect.TypeFor[jsondoc.PortalRequest](),
		"registrar show ":              reflect.TypeFor[jsondoc.Registrar](),
		"rehearse ":                    reflect.TypeFor[calendar.Report](),
		"search ":                      reflect.TypeFor[search.Result](),
		"token auctions [].":           reflect.TypeFor[jsondoc.Auction](),
		"webhook show ":                reflect.TypeFor[jsondoc.Webhook](),
		"zone health failing[].":       reflect.TypeFor[jsondoc.FailingDelegation](),
	}
}

// printingFiles has the verbs whose keys stand in a file below cmd/cadastre: in its maps, and in the
// tags of its types, which other packages cannot name.
func printingFiles() map[string]string {
	return map[string]string{
		"billingcmd/bank.go":                    "billing import",
		"billingcmd/close.go":                   "billing close",
		"billingcmd/shares.go":                  "billing divide, billing unassign",
		"billingcmd/unpaid.go":                  "billing release",
		"cli/dry_run.go":                        "domain delete",
		"clustercmd/ca_rotate.go":               "ca rotate",
		"clustercmd/clock_confirm.go":           "clock confirm",
		"clustercmd/cluster_features.go":        "cluster features",
		"clustercmd/cluster_members.go":         "cluster members",
		"clustercmd/cluster_role.go":            "cluster promote, cluster demote",
		"clustercmd/cluster_transfer_leader.go": "cluster transfer-leader",
		"clustercmd/doctor.go":                  "doctor",
		"clustercmd/location.go":                "status",
		"clustercmd/overview.go":                "status",
		"clustercmd/overview_offsite.go":        "status",
		"devcmd/demo.go":                        "demo",
		"devcmd/dev.go":                         "dev",
		"devcmd/dev_settings.go":                "dev",
		"eppcmd/epp_print.go":                   "epp, house",
		"escrowcmd/escrow_status.go":            "escrow status",
		"escrowcmd/escrow_verify.go":            "escrow verify",
		"escrowcmd/escrow_write.go":             "escrow write",
		"escrowcmd/import_follow.go":            "import status",
		"escrowcmd/import_objects.go":           "import csv, import escrow",
		"escrowcmd/import_zone.go":              "import zone",
		"escrowcmd/report.go":                   "report send",
		"nodecmd/drill.go":                      "backup verify",
		"nodecmd/find_peers.go":                 "cluster recover",
		"nodecmd/lost.go":                       "lost admit, lost release",
		"nodecmd/node_file.go":                  "setup",
		"nodecmd/node_rebuild.go":               "node rebuild",
		"nodecmd/offline.go":                    "cluster recover",
		"nodecmd/own_edits.go":                  "setup",
		"nodecmd/periods.go":                    "periods resume",
		"nodecmd/restore.go":                    "restore",
		"nodecmd/setup_join.go":                 "setup",
		"nodecmd/setup_record.go":               "setup",
		"nodecmd/setup_start.go":                "setup",
		"nodecmd/setup_texts.go":                "setup",
		"nodecmd/setup_workstation.go":          "setup",
		"nodecmd/skip_entry.go":                 "node skip-entry",
		"objectcmd/contact_erase.go":            "contact erase",
		"objectcmd/contact_unconfirmed.go":      "contact verify",
		"objectcmd/disclosure.go":               "disclosure list",
		"objectcmd/host.go":                     "host users, host return",
		"objectcmd/plan.go":                     "plan stop",
		"objectcmd/surge.go":                    "surge dismiss",
		"registrarcmd/maintenance_list.go":      "maintenance show",
		"registrarcmd/registrar_open.go":        "registrar open",
		"registryfile/init.go":                  "init",
		"staffcmd/api_token.go":                 "api token list",
		"staffcmd/approval.go":                  "approval approve",
		"staffcmd/audit.go":                     "audit",
		"staffcmd/person.go":                    "person list",
		"tldcmd/launch.go":                      "launch applications",
		"tldcmd/second_levels.go":               "tld apply, tld set",
		"tldcmd/tld_tables.go":                  "tld tables",
		"tldcmd/tmch.go":                        "tmch status, tmch resend, tmch dismiss",
		"zonecmd/key.go":                        "key list, key ds-gone",
		"zonecmd/zone.go":                       "zone secondaries",
		"zonecmd/zone_export.go":                "zone export",
		"zonecmd/zone_health.go":                "zone health",
		"zonecmd/zone_status.go":                "zone status, zone release",
	}
}

// keysInSource lists the keys in the tags of a file below cmd/cadastre. For JSON it adds those of its
// maps.
func keysInSource(t *testing.T, prefix, tag, path string) (lines []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(commandsDir, path), nil, parser.SkipObjectResolution)
	noError(t, err)
	add := func(key ast.Expr) {
		if text, isText := key.(*ast.BasicLit); isText && text.Kind == token.STRING && tag == "json" {
			lines = append(lines, prefix+strings.Trim(text.Value, `"`))
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			if n.Tag != nil {
				if name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(n.Tag.Value, "`")).Get(tag), ","); name != "" && name != "-" {
					lines = append(lines, prefix+name)
				}
			}
		case *ast.KeyValueExpr:
			add(n.Key)
		case *ast.IndexExpr:
			add(n.Index)
		case *ast.SelectorExpr:
			if n.Sel.Name == "CommitAndPrint" { // which adds its own keys to the document
				lines = append(lines, keysInSource(t, prefix, tag, "cli/commit.go")...)
			}
		}
		return true
	})
	return lines
}

// TestEveryVerbIsOnTheLists: every verb takes --json, so each must be run by a session or have its
// keys read from its types or its file. So must each file with the tags of a document.
func TestEveryVerbIsOnTheLists(t *testing.T) {
	known := map[string]bool{}
	for _, script := range []string{releasedSession, string(readScript(t, featuresScript).Comment), string(readScript(t, verbsScript).Comment)} {
		for _, line := range scriptLines(script) {
			args, outcome := splitLine(t, line)
			if outcome != "waits" {
				known[verbOf(args)] = true
			}
		}
	}
	for verb := range printedTypes() {
		known[verb[:strings.LastIndex(verb, " ")]] = true
	}
	for _, verbs := range printingFiles() {
		for verb := range strings.SplitSeq(verbs, ", ") {
			known[verb] = true
		}
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		if verb := strings.TrimPrefix(cmd.CommandPath(), "cadastre "); !cmd.HasSubCommands() && !cmd.Hidden && !known[verb] {
			t.Errorf("nothing keeps what %q prints with --json: run it in testdata/%s, or else add it to printedTypes or printingFiles", verb, verbsScript)
		}
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(rootcmd.New(&cli.App{}))
	files, err := fs.Glob(os.DirFS(commandsDir), "*/*.go")
	noError(t, err)
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(commandsDir, file))
		if noError(t, err); !strings.HasSuffix(file, "_test.go") && strings.Contains(string(text), `json:"`) && printingFiles()[file] == "" {
			t.Errorf("%s has the keys of a document: add it to printingFiles", file)
		}
	}
}

// TestReleasedEventTypes: every type of event of a release is there. Their members are among the keys
// of the verb events.
func TestReleasedEventTypes(t *testing.T) {
	released.Require(t, releasedDir+"event-types.txt", slices.Concat(events.Types(), events.ZoneTypes(), []string{events.TestType}))
}

// documentKeys lists the keys that a document has by the tags of its type, with their types. A type
// within itself is not entered again.
func documentKeys(document reflect.Type, tag, prefix string, within ...reflect.Type) (lines []string) {
	if slices.Contains(within, document) {
		return []string{prefix + " again"}
	}
	within = append(within, document)
	for i := range document.NumField() {
		field := document.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get(tag), ",")
		if name == "-" || (name == "" && !field.Anonymous) {
			continue
		}
		key, kind := prefix+name, field.Type
		for kind.Kind() == reflect.Slice || kind.Kind() == reflect.Pointer {
			if kind.Kind() == reflect.Slice {
				key += "[]"
			}
			kind = kind.Elem()
		}
		isText := reflect.PointerTo(kind).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
		switch {
		case isText:
			lines = append(lines, key+" string")
		case kind.Kind() == reflect.Struct && name == "":
			lines = append(lines, documentKeys(kind, tag, prefix, within...)...)
		case kind.Kind() == reflect.Struct:
			lines = append(lines, documentKeys(kind, tag, key+".", within...)...)
		case kind.Kind() >= reflect.Int && kind.Kind() <= reflect.Uint64:
			lines = append(lines, key+" integer")
		default:
			lines = append(lines, key+" "+strings.TrimSuffix(kind.Kind().String(), "64"))
		}
	}
	return lines
}
