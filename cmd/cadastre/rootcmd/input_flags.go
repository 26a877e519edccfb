package rootcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
)

// inputKind says what the file of a flag holds, and so what a second file means.
type inputKind int

const (
	noInput inputKind = iota
	// dataInput is work to do. Whoever gives two such files wants both done.
	dataInput
	// choiceInput is a login, settings or the source of a command. A second one replaces the first,
	// as when a wrapper's caller overrides its default.
	choiceInput
)

// dataFlags and choiceFlags name one file to read, in every command that has them.
var (
	dataFlags   = []string{"compare-zone", "contacts", "domains", "erasures", "evidence", "file", "hosts", "registrars", "script"}
	choiceFlags = []string{
		"ca", "cert", "config", "crl", "dnl", "key", "map", "password-file", "pgp-key", "recover", "requester-cert", "sign-key", "signer",
		"smd", "smdrl", "storage-login", "surl", "tld-file", "token-file",
	}
)

// inputFlagsOf has the flags whose kind depends on their command or group.
var inputFlagsOf = map[string]inputKind{
	"approval rules --file":   choiceInput,
	"billing resume --from":   dataInput,
	"billing settings --file": choiceInput,
	"check --backup":          choiceInput,
	"dev --file":              choiceInput,
	"domain --names":          dataInput,
	"escrow verify --policy":  choiceInput,
	"export --backup":         choiceInput,
	"rehearse --backup":       choiceInput,
	"restore --from":          choiceInput,
	"setup --file":            choiceInput,
	"setup --from":            choiceInput,
	"tld apply --file":        choiceInput,
}

// noticeSecondFiles keeps a second input file from replacing the first without a word. In all other
// flags the last value counts.
func noticeSecondFiles(a *cli.App, cmd *cobra.Command) {
	guard := func(flag *pflag.Flag) {
		_, isGuarded := flag.Value.(*oneFile)
		kind := inputKindOf(cmd, flag.Name)
		if !isGuarded && flag.Value.Type() == "string" && kind != noInput {
			flag.Value = &oneFile{Value: flag.Value, app: a, flag: flag.Name, kind: kind}
		}
	}
	cmd.Flags().VisitAll(guard)
	cmd.PersistentFlags().VisitAll(guard)
	for _, child := range cmd.Commands() {
		noticeSecondFiles(a, child)
	}
}

func inputKindOf(cmd *cobra.Command, flag string) inputKind {
	for ; cmd.HasParent(); cmd = cmd.Parent() {
		path := strings.TrimPrefix(cmd.CommandPath(), "cadastre ")
		if kind, isListed := inputFlagsOf[path+" --"+flag]; isListed {
			return kind
		}
	}
	switch {
	case slices.Contains(dataFlags, flag):
		return dataInput
	case slices.Contains(choiceFlags, flag):
		return choiceInput
	default:
		return noInput
	}
}

// oneFile is the value of a flag that names a file.
type oneFile struct {
	pflag.Value
	app   *cli.App
	flag  string
	kind  inputKind
	given string
}

// Set implements pflag.Value.
func (f *oneFile) Set(file string) error {
	if f.given != "" && file != f.given {
		if f.kind == dataInput {
			return fmt.Errorf("it takes one file, and already has %q: leave one out, or join them", f.given)
		}
		f.app.Printf("Warning: --%s is given twice, so %q replaces %q.\n", f.flag, file, f.given)
	}
	f.given = file
	return f.Value.Set(file)
}
