package eppcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/query/listing"
)

// previewNames is the number of names in a preview.
const previewNames = 10

// eppMany holds the flags for sending a command for many domains.
type eppMany struct {
	file, results string
	yes, dryRun   bool
}

const manyHelp = `

With -f, the command is sent for every domain of a file: a name a line, or the CSV of "cadastre domain list". It shows first what it
would do. The file of --results gets a line for each name: name,code,message. If you run it again with the same files,
it skips the names that are done and retries those that were refused.`

func (m *eppMany) register(a *cli.App, f *pflag.FlagSet) {
	a.AddEncodingFlag(f)
	f.StringVarP(&m.file, "file", "f", "", "file with the names of many domains, - for standard input")
	f.StringVar(&m.results, "results", "", "with -f: file for the results; a rerun skips the names that it lists as done")
	f.BoolVar(&m.yes, "yes", false, "with -f: do not ask for confirmation")
	f.BoolVar(&m.dryRun, "dry-run", false, "show what would happen, and change nothing")
}

// args validates the arguments and flags: the command takes either one name, or -f and no name.
func (m *eppMany) args(cmd *cobra.Command, args []string) error {
	switch {
	case m.file == "" && m.results != "":
		return &cli.UsageError{Reason: "--results goes with -f"}
	case m.file == "" && len(args) == 0:
		return &cli.UsageError{Reason: "give the name of a domain, or -f FILE with many"}
	case m.file == "":
		return cobra.ExactArgs(1)(cmd, args)
	case len(args) > 0:
		return &cli.UsageError{Reason: "give a name or -f, not both"}
	case m.results == "" && !m.dryRun:
		return &cli.UsageError{Reason: "--results is missing: name a file to record the result for each domain"}
	case m.file == "-" && !m.yes && !m.dryRun:
		return &cli.UsageError{Reason: "--yes is missing: the names come from standard input, so that nobody can be asked"}
	default:
		return nil
	}
}

// manyCommand is a command for many domains.
type manyCommand struct {
	verb, done string // such as "renew" and "renewed"
	// body makes the command for a domain; expires is the date that a renewal needs.
	body       func(name string, expires time.Time) eppxml.Body
	extensions [][]byte
	// expires is the current expiry date to assume for domains whose date is not in the file. If it
	// is zero, the date of each such domain is looked up.
	expires time.Time
}

// manyItem is a domain of the file.
type manyItem struct {
	name    string
	expires time.Time // zero if the file does not say
}

// eppSendMany sends the command for every domain of the file.
func eppSendMany(a *cli.App, cmd *cobra.Command, flags *eppFlags, many *eppMany, command manyCommand) error {
	items, err := readManyFile(a, many.file)
	if err != nil {
		return err
	}
	results, err := readManyResults(many.results, command.done)
	if err != nil {
		return err
	}
	open := slices.DeleteFunc(slices.Clone(items), func(i manyItem) bool { return results.isDone(i.name) })
	a.Printf("%s", manyPreview(cmd, command.verb, open, len(items)-len(open)))
	if many.dryRun || len(open) == 0 {
		return nil
	}
	if !many.yes {
		if err := a.Confirm("Go on?"); err != nil {
			return err
		}
	}
	sender := &manySender{app: a, flags: flags, command: command, results: results}
	if sender.extensions, err = extensionElements(command.extensions); err != nil {
		return err
	}
	if err := results.open(items); err != nil {
		return err
	}
	err = sender.sendAll(cmd.Context(), open)
	if failed := errors.Join(err, results.close(items)); failed != nil {
		return fmt.Errorf("%d of %d domains are %s; start it again and it goes on: %w", results.count(items), len(items), command.done, failed)
	}
	done := results.count(items)
	document := map[string]any{"domains": len(items), "done": done, "refused": len(items) - done, "results": many.results}
	if err := a.PrintResult(document, fmt.Sprintf("%d of %d domains are %s. See %s.", done, len(items), command.done, many.results)); err != nil {
		return err
	}
	if done < len(items) {
		return &cli.ExitStatusError{Status: cli.ExitError}
	}
	return nil
}

// manyPreview describes what will be done, without secrets.
func manyPreview(cmd *cobra.Command, verb string, open []manyItem, done int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %d domains", verb, len(open))
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		switch {
		case !f.Changed || slices.Contains([]string{"file", "encoding", "results", "yes", "dry-run"}, f.Name):
		case f.Name == "auth" || f.Name == "token":
			b.WriteString(" --" + f.Name + " …")
		default:
			b.WriteString(" --" + f.Name + " " + strings.Trim(f.Value.String(), "[]"))
		}
	})
	b.WriteString("\n")
	for _, i := range open[:min(len(open), previewNames)] {
		b.WriteString("  " + i.name + "\n")
	}
	if more := len(open) - previewNames; more > 0 {
		fmt.Fprintf(&b, "  and %d more\n", more)
	}
	if done > 0 {
		fmt.Fprintf(&b, "%d others are done already.\n", done)
	}
	return b.String()
}

// readManyFile reads domain names, one per line or from the column "name" of a CSV file. A CSV file
// may also give their expiry dates.
func readManyFile(a *cli.App, file string) ([]manyItem, error) {
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	names, notes, err := listing.ReadNames(in, file, cli.MaxListNames)
	a.PrintNotes(notes)
	items := make([]manyItem, len(names))
	for i, n := range names {
		items[i] = manyItem{name: string(n.Name), expires: n.ExpiresAt}
	}
	return items, err
}
