package e2e

import (
	"encoding"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/cmd/cadastre/objectcmd"
	"cadastre/cmd/cadastre/registrarcmd"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/cmd/cadastre/staffcmd"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/node"
	"cadastre/registry/policy/document"
	"cadastre/test/released"
)

// releasedDir has the lists of what a release had.
const releasedDir = "../../testdata/released/"

// TestReleasedCommandLine: every verb and flag of a release is there, a flag with its shorthand and
// type.
func TestReleasedCommandLine(t *testing.T) {
	released.Require(t, releasedDir+"command-line.txt", verbsAndFlags(rootcmd.New(&cli.App{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard})))
}

func verbsAndFlags(cmd *cobra.Command) (lines []string) {
	cmd.InitDefaultVersionFlag()
	for _, name := range append([]string{cmd.Name()}, cmd.Aliases...) {
		verb := strings.TrimSpace(strings.TrimSuffix(cmd.CommandPath(), cmd.Name()) + name)
		lines = append(lines, verb)
		add := func(f *pflag.Flag) {
			if f.Name == "help" {
				return // the library sees to it
			}
			line := fmt.Sprintf("%s --%s %s", verb, f.Name, f.Value.Type())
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
		lines = append(lines, verbsAndFlags(child)...)
	}
	return lines
}

// TestReleasedKeys: every key of a node's configuration and of a TLD's policy is still read, and
// every key of what verbs print with --json is there, all of the same type. TestReleasedOutput
// looks at what is printed indeed.
func TestReleasedKeys(t *testing.T) {
	released.Require(t, releasedDir+"node-config.txt", documentKeys(reflect.TypeFor[node.Config](), "toml", ""))
	released.Require(t, releasedDir+"tld-policy.txt", documentKeys(document.Type(), "toml", ""))
	var printed []string
	for verb, document := range map[string]reflect.Type{
		"approval list [].":          reflect.TypeFor[jsondoc.Proposal](),
		"approval rules ":            reflect.TypeFor[staffcmd.ApprovalRulesDocument](),
		"audit changes[].":           reflect.TypeFor[staffcmd.AuditEntryDocument](),
		"case show ":                 reflect.TypeFor[jsondoc.Case](),
		"person list [].":            reflect.TypeFor[staffcmd.PersonDocument](),
		"cluster members members[].": reflect.TypeFor[clustercmd.MemberDocument](),
		"disclosure list [].":        reflect.TypeFor[objectcmd.GrantDocument](),
		"disclosure log [].":         reflect.TypeFor[objectcmd.DisclosureDocument](),
		"history [].":                reflect.TypeFor[jsondoc.Version](),
		"host users ":                reflect.TypeFor[objectcmd.HostUsersDocument](),
		"key list keys[].":           reflect.TypeFor[zonecmd.KeyDocument](),
		"launch applications [].":    reflect.TypeFor[tldcmd.ApplicationDocument](),
		"maintenance show ":          reflect.TypeFor[registrarcmd.MaintenanceDocument](),
		"registrar ledger ":          reflect.TypeFor[jsondoc.Statement](),
		"registrar list [].":         reflect.TypeFor[jsondoc.Registrar](),
		"tld show ":                  document.Type(),
		"token list [].":             reflect.TypeFor[jsondoc.AllocationToken](),
		"zone secondaries [].":       reflect.TypeFor[zonecmd.SecondaryDocument](),
		"zone status [].":            reflect.TypeFor[zonecmd.ZoneStatusDocument](),
	} {
		printed = append(printed, documentKeys(document, "json", verb)...)
	}
	released.Require(t, releasedDir+"json-documents.txt", printed)
}

// documentKeys lists the keys that a document has by the tags of its type, with their types.
func documentKeys(document reflect.Type, tag, prefix string) (lines []string) {
	for i := range document.NumField() {
		field := document.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get(tag), ",")
		if name == "-" || name == "" && !field.Anonymous {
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
			lines = append(lines, documentKeys(kind, tag, prefix)...)
		case kind.Kind() == reflect.Struct:
			lines = append(lines, documentKeys(kind, tag, key+".")...)
		case kind.Kind() >= reflect.Int && kind.Kind() <= reflect.Uint64:
			lines = append(lines, key+" integer")
		default:
			lines = append(lines, key+" "+strings.TrimSuffix(kind.Kind().String(), "64"))
		}
	}
	return lines
}
