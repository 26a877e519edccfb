package sweep

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
)

// readingHeading begins the commands that only read, in the list that a test keeps complete.
const readingHeading = "# They read"

// ownArguments are for the commands whose usage line does not say all that they need, or that cost
// differently with other arguments. An upper-case word is replaced by its sample.
var ownArguments = map[string][]string{
	"backup":              {"--out saved.backup"},
	"backup inspect":      {"saved.backup"},
	"backup verify":       {"saved.backup"},
	"billing customer":    {"NUMBER", "--contact " + largeCustomer},
	"billing export":      {"--month MONTH", "--month MONTH --what rows", "--month MONTH --what direct", "--month MONTH --what revenue"},
	"billing invoices":    {"", "NUMBER", "--month MONTH --out invoices"},
	"billing requests":    {"", "REFERENCE", "--contact " + largeCustomer, "--show overdue", "--show held", "--show credit"},
	"contact export":      {smallCustomer + " --reason request", largeCustomer + " --reason request", hosterContact + " --reason request"},
	"contact status":      {"ID", largeCustomer},
	"domain list":         {"", "--csv"},
	"domain status":       {"NAME"},
	"escrow verify":       {"nl_" + lastDay + "_full_S1_R0.xml"},
	"escrow write":        {"nl --out . --plain --all-registrars --date " + lastDay},
	"export":              {"--out export"},
	"history":             {"NAME", largeRegistrar},
	"host status":         {"NAME"},
	"launch applications": {"", "--status pendingValidation"},
	"mail show":           {"registrar:" + largeRegistrar},
	"mail templates":      {"templates"},
	"portal texts":        {"texts"},
	"rehearse":            {"--days 30"},
	"report show": {
		"transactions --tld nl --month MONTH", "activity --tld nl --month MONTH", "service-levels --tld nl --month MONTH",
		"abuse --tld nl --month MONTH", "statement --registrar REGISTRAR --currency CURRENCY --month MONTH",
	},
	"search":    {"fiets", "jansen", rareSurname, "single@mail.test"},
	"tld model": {"city example --server a.nic.test"},
}

// showingCommands show an object, unless their flags change it.
var showingCommands = []string{"domain status", "contact status", "host status", "org status"}

// fileMakers names, for the commands that read a file, the command that writes it.
var fileMakers = map[string]string{"backup inspect": "backup", "backup verify": "backup", "escrow verify": "escrow write"}

// unusedFlags do not change what a command reads.
var unusedFlags = []string{"help", "addr", "ca", "cert", "key", "context", "dev", "node", "json", "csv", "consistency", "reason"}

// isLongCommand reports whether the work of a command line is the whole registry, or a month of it.
func isLongCommand(line string) bool {
	return regexp.MustCompile(`^(backup|check|escrow (write|verify)|export|node verify|rehearse)\b| --out `).MatchString(line)
}

// readingCommands returns the commands that only read, and showingCommands.
func (s *sweep) readingCommands() ([]string, error) {
	content, err := os.ReadFile(s.commandList)
	if err != nil {
		return nil, err
	}
	_, rest, isFound := strings.Cut(string(content), readingHeading)
	if !isFound {
		return nil, fmt.Errorf("%s has no line that begins with %q", s.commandList, readingHeading)
	}
	paragraph, _, _ := strings.Cut(rest, "\n\n")
	return append(strings.Split(paragraph, "\n")[1:], showingCommands...), nil
}

// timeReadingCommands times each of them with sample arguments, and with each flag that has a sample.
func (s *sweep) timeReadingCommands(ctx context.Context) error {
	paths, err := s.readingCommands()
	if err != nil {
		return err
	}
	root := rootcmd.New(&cli.App{})
	for _, path := range paths {
		command, _, err := root.Find(strings.Fields(path))
		if err != nil {
			return err
		}
		if path == "node verify" {
			s.leaveOut("command "+path, "it needs a stopped node")
			continue
		}
		lines := slices.Clone(ownArguments[path])
		if lines == nil {
			optional := regexp.MustCompile(`\[.*?\]|…|\.\.\.`)
			lines = []string{optional.ReplaceAllString(strings.TrimPrefix(command.Use, command.Name()), "")}
		}
		if !slices.Contains(showingCommands, path) && !isLongCommand(path) {
			lines = append(lines, s.linesWithFlags(path, lines[0], command.LocalFlags())...)
		}
		for _, line := range lines {
			s.timeReading(ctx, path, line, command.Flag("dev") != nil && path != "backup verify") // it reads a file, and refuses a node
		}
	}
	return nil
}

func (s *sweep) linesWithFlags(path, line string, flags *pflag.FlagSet) (lines []string) {
	var lacking []string
	given := line + " " + strings.Join(ownArguments[path], " ")
	flags.VisitAll(func(f *pflag.Flag) {
		switch value := s.samples.filter(f.Name); {
		case f.Hidden || slices.Contains(unusedFlags, f.Name) || strings.Contains(given, "--"+f.Name+" "):
		case value == "":
			lacking = append(lacking, "--"+f.Name)
		default:
			lines = append(lines, line+" --"+f.Name+"="+value)
		}
	})
	if len(lacking) > 0 {
		s.leaveOut("command "+path, "there is no sample for "+strings.Join(lacking, ", "))
	}
	return lines
}

// arguments returns the words of a command with samples for its placeholders.
func (s samples) arguments(path, line string) ([]string, error) {
	words := strings.Fields(line)
	for i, word := range words {
		if word != strings.ToUpper(word) || word == strings.ToLower(word) {
			continue
		}
		if words[i] = s.object(strings.ToLower(word), strings.Fields(path)...); words[i] == "" {
			return nil, fmt.Errorf("there is no sample for %s", word)
		}
	}
	return append(strings.Fields(path), words...), nil
}

func (s *sweep) timeReading(ctx context.Context, path, line string, talksToNode bool) {
	whole := strings.Join(strings.Fields(path+" "+line), " ")
	feature := "command " + whole
	if !s.wants(feature) {
		return
	}
	args, err := s.samples.arguments(path, line)
	if maker := fileMakers[path]; maker != "" {
		if _, missing := os.Stat(s.path(line)); missing != nil {
			err = errors.Join(err, s.do(ctx, maker+" "+ownArguments[maker][0]))
		}
	}
	if err != nil {
		s.fail(feature, err)
		return
	}
	if talksToNode {
		args = append(args, "--dev", s.devDir())
	}
	s.record(s.measure(ctx, feature, func(ctx context.Context, f *figure) error {
		f.isJob = isLongCommand(whole)
		return errors.Join(s.removeWritten(path), s.runAtTerminal(ctx, f, args))
	}))
}

// removeWritten removes what an earlier run of the command has written, since commands replace no files.
func (s *sweep) removeWritten(path string) error {
	pattern := map[string]string{"escrow write": "nl_*", "mail templates": "templates", "portal texts": "texts"}[path]
	if pattern == "" {
		return nil
	}
	files, err := filepath.Glob(s.path(pattern))
	for _, file := range files {
		err = errors.Join(err, os.RemoveAll(file))
	}
	return err
}

// timeChanges times the commands that change many objects, with what the node does after each. They
// are chosen by hand, since each needs a file or a state of its own.
func (s *sweep) timeChanges(ctx context.Context) error {
	s.leaveOut("change", "all other commands that change something, and the sending of forms")
	requests, err := s.dueRequests(ctx)
	if err != nil {
		return err
	}
	statement, err := s.writeStatement(dayBeforeLast(), requests[:min(len(requests), paymentsPerStatement)])
	var reserved, premium, names strings.Builder
	for i := range s.size / 10 {
		fmt.Fprintf(&reserved, "place%dx\n", i)
		fmt.Fprintf(&premium, "gold%dx,tier-1,500.00,500.00,80.00\n", i)
		if i > 4 && sponsorOf(i) == largeRegistrar { // the first names are samples of cases, plans and transfers
			fmt.Fprintln(&names, nameOf(i))
		}
	}
	err = errors.Join(err, s.write("reserved.txt", reserved.String()), s.write("premium.csv", premium.String()), s.write("names.txt", names.String()))
	if err = errors.Join(err, s.do(ctx, "outbox hold --reason timing")); err != nil {
		return err
	}
	for _, change := range []struct{ name, line string }{
		{"reserved load, a label for each ten names", "reserved load -f reserved.txt --tld nl"},
		{"premium load, a label for each ten names", "premium load -f premium.csv --tld nl"},
		{"billing import --dry-run, all open requests", statement + " --dry-run"},
		{"billing import, all open requests", statement},
		{"billing close --dry-run", "billing close --dry-run --month " + openMonth},
		{"billing close", "billing close --month " + openMonth},
		{"domain set --names, 6% of the names", "domain set --names names.txt --ns ns1.hoster1.test,ns2.hoster2.test --keep-ds --reason moved --yes"},
		{"undo of domain set --names", "undo --actor plan:2 --reason mistake --yes"},
		{"registrar move --dry-run, 60% of the names", "registrar move " + largeRegistrar + " --to " + secondRegistrar + " --reason sold --dry-run"},
		{"registrar move, 1% of the names", "registrar move " + smallRegistrar + " --to " + secondRegistrar + " --reason sold --yes"},
		{"tld set, a price", "tld set nl renew_price=13.00 --yes"},
		{"tld set, the TTL of all names", "tld set nl delegation_ttl_seconds=7200 --yes"},
		{"clock advance, a day", "clock advance 1d"},
	} {
		if feature := "change " + change.name; s.wants(feature) {
			s.record(s.measure(ctx, feature, func(ctx context.Context, f *figure) error {
				f.isJob = true
				return errors.Join(s.runAtTerminal(ctx, f, append(strings.Fields(change.line), "--dev", s.devDir())), s.settle(ctx))
			}))
		}
	}
	return nil
}
