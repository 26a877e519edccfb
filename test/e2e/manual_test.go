package e2e

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/internal/tomlfile"
	"cadastre/node"
	"cadastre/registry/policy/document"
	"cadastre/test/devtest"
)

// The manual's examples are tests. A block marked "sh" is run. A block marked "text output" after
// it shows lines that the commands must print. A block marked "bash" is only checked for commands
// and flags that do not exist. testdata/manual has the cluster on which the examples run, and the
// steps around them that a reader does not need.

var rewriteManual = flag.Bool("rewrite-manual", false, "replace the output that the manual shows where the program prints something else")

const (
	manualDir = "../../docs"
	stepsDir  = "testdata/manual"
	// The commands of productionPage and countryCodePage run on three machines instead.
	productionPage  = "getting-started/production.md"
	countryCodePage = "getting-started/country-code.md"
	// manualTimeout bounds all commands of one run together.
	manualTimeout = 5 * time.Minute
	// exampleEnd separates the output of one example from that of the next.
	exampleEnd = "--- end of the example ---"
)

// manualGroups lists the pages of each directory in the order in which their commands run.
func manualGroups() map[string][]string {
	return map[string][]string{
		"operators": {"nodes", "certificates", "dnssec", "dns", "upgrade", "monitor", "automate", "icann", "backup", "emergencies"},
		"staff": {
			"policy", "registrars", "prices", "launches", "direct-customers", "support", "cases", "payments", "invoices",
			"verification", "data-requests", "people",
		},
		"migration": {"data", "runbook"},
	}
}

// readManual returns the text of every page, by its path under docs.
func readManual(t *testing.T) map[string]string {
	t.Helper()
	pages, dir := map[string]string{}, os.DirFS(manualDir)
	err := fs.WalkDir(dir, ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" {
			return err
		}
		text, err := fs.ReadFile(dir, page)
		pages[page] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// TestStoryOperationsDocument runs the commands of the manual on real nodes, and compares what they
// print with what the pages show.
func TestStoryOperationsDocument(t *testing.T) {
	t.Parallel()
	for group := range manualGroups() {
		t.Run(group, func(t *testing.T) {
			t.Parallel()
			runManual(t, manualRun{group: group})
		})
	}
}

// A manualRun is one shell script, made of the examples of a group of pages.
type manualRun struct {
	group string
	// before has further commands to run before a page.
	before map[string]string
	// skipOutput is for runs in which the commands print something else than the pages show.
	skipOutput bool
}

// runManual runs the examples in order, in one shell, and returns all that they printed.
func runManual(t *testing.T, run manualRun) string {
	t.Helper()
	examples := examplesOfGroup(t, run.group)
	var script strings.Builder
	before := maps.Clone(run.before)
	for _, example := range examples {
		script.WriteString(before[example.file] + "\n" + onOneMachine(keepAhead(example.commands)) + "echo '" + exampleEnd + "'\n")
		delete(before, example.file)
	}
	out, err := runOnOwnPorts(t, script.String())
	printed := strings.Split(out, exampleEnd+"\n")
	for i, example := range examples[:min(len(examples), len(printed)-1)] {
		t.Logf("%s:\n%s%s", example.file, example.commands, printed[i])
		if !run.skipOutput && !showsLinesOf(keepAhead(example.shown), printed[i]) {
			example.reportOutput(t, printed[i])
		}
	}
	if err != nil {
		failed := examples[min(len(examples), len(printed))-1]
		t.Fatalf("%s: %v\n%s%s", failed.file, err, failed.commands, printed[len(printed)-1])
	}
	return strings.Join(printed, "")
}

// keepAhead moves the years from 2030 to 2040 in an example as far ahead of today as they were in 2027.
// An expiry must lie in the future, but a name can be registered for only ten years.
func keepAhead(example string) string {
	const writtenIn = 2027
	return regexp.MustCompile(`\b20(3\d|40)\b`).ReplaceAllStringFunc(example, func(digits string) string {
		year, _ := strconv.Atoi(digits) // the pattern has only digits
		return strconv.Itoa(year + time.Now().Year() - writtenIn)
	})
}

// onOneMachine turns commands for a production cluster into those for the test's. An example for one
// node begins with a comment such as "# On n1".
func onOneMachine(commands string) string {
	node, _, _ := strings.Cut(strings.TrimPrefix(commands, "# On "), "\n")
	return strings.NewReplacer(
		"~/.config/cadastre/ca", "ca", "/etc/cadastre/node.toml", node+".toml", "chown -R cadastre: /var/lib/cadastre", "",
		"systemctl stop cadastre", "stop_node "+node, "systemctl start cadastre", "start_node "+node,
	).Replace(commands)
}

// reportOutput fails the test, or corrects the page if -rewrite-manual asks for that.
func (e manualExample) reportOutput(t *testing.T, printed string) {
	t.Helper()
	if !*rewriteManual || !strings.Contains(e.text, e.shown) {
		t.Errorf("%s: after\n%swant\n%sbut the program prints\n%s(-rewrite-manual corrects the output below an example)", e.file, e.commands, e.shown, printed)
		return
	}
	corrected := "```sh\n" + e.commands + "```\n\n```text output\n" + printed + "```\n"
	if err := os.WriteFile(e.file, []byte(strings.Replace(textOf(t, e.file), e.text, corrected, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// runOnOwnPorts runs a script in an empty directory. The ports of the cluster, which begin
// at 7200, 7300 and 7400, are replaced with free ones, and put back in the output.
func runOnOwnPorts(t *testing.T, script string) (string, error) {
	t.Helper()
	binary := program(t)
	for _, tool := range []string{"bash", "grep"} {
		requireTool(t, tool, tool)
	}
	base := devtest.FreeBasePort(t)
	there := []string{"write_config n1 72", fmt.Sprintf("write_config n1 %d", base/100+1), " 7$((n + 1))", fmt.Sprintf(" $((%d + n))", base/100)}
	var back []string
	for n := 1; n <= 3; n++ {
		shown, free := fmt.Sprintf(":7%d0", n+1), fmt.Sprintf(":%d", (base+n*100)/10)
		there, back = append(there, shown, free), append(back, free, shown)
	}
	ctx, cancel := context.WithTimeout(context.Background(), manualTimeout)
	defer cancel()
	script = "set -euo pipefail\ntrap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n" + strings.NewReplacer(there...).Replace(script)
	command := exec.CommandContext(ctx, "bash", "-c", script)
	command.Dir = t.TempDir()
	command.Env = append(os.Environ(), "PATH="+filepath.Dir(binary)+":"+os.Getenv("PATH"))
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) } // runs the trap
	command.WaitDelay = 20 * time.Second
	out, err := command.CombinedOutput()
	if err != nil {
		logs, _ := filepath.Glob(filepath.Join(command.Dir, "n?.log")) // the pattern is valid
		for _, log := range logs {
			content, _ := os.ReadFile(log) // a log that cannot be read is shown as empty
			t.Logf("%s:\n%s", log, content)
		}
	}
	return strings.NewReplacer(append(back, command.Dir+"/", "")...).Replace(string(out)), err
}

// showsLinesOf reports whether each shown line was printed, in that order. Spacing does not count,
// and "…" stands for any text. Words with digits, such as dates, serials and ids, differ from run
// to run and match any word; amounts of money must be equal.
func showsLinesOf(shown, printed string) bool {
	amount := regexp.MustCompile(`^-?\d+\.\d\d[.,;]?$`)
	lines := strings.Split(printed, "\n")
	for line := range strings.Lines(shown) {
		words := strings.Fields(line)
		if len(words) == 0 || (len(words) == 1 && words[0] == "…") {
			continue
		}
		for i, word := range words {
			words[i] = strings.ReplaceAll(regexp.QuoteMeta(word), "…", ".*")
			if strings.ContainsAny(word, "0123456789") && !amount.MatchString(word) && !strings.Contains(word, "…") {
				words[i] = `\S+`
			}
		}
		at := slices.IndexFunc(lines, regexp.MustCompile(`^\s*`+strings.Join(words, `\s+`)+`\s*$`).MatchString)
		if at < 0 {
			return false
		}
		lines = lines[at+1:]
	}
	return true
}

func TestShowsLinesOf(t *testing.T) {
	const printed = "ID    BALANCE  SINCE\nacme  490.00   2027-03-01\nDone.\n"
	for shown, want := range map[string]bool{
		"acme 490.00 2026-12-24\n": true,
		"ID …\n…\nDone.\n":         true,
		"acme 500.00 2027-03-01\n": false,
		"acme 490.00\n":            false,
		"Done.\nID …\n":            false,
	} {
		if got := showsLinesOf(shown, printed); got != want {
			t.Errorf("showsLinesOf(%q) = %v, want %v", shown, got, want)
		}
	}
}

// TestEveryExampleIsRun fails for a page that has commands to run, but is on none of the lists. The
// path to production and the pages on EPP have tests of their own.
func TestEveryExampleIsRun(t *testing.T) {
	for page, text := range readManual(t) {
		group, name := path.Split(strings.TrimSuffix(page, ".md"))
		isRun := slices.Contains(manualGroups()[path.Clean(group)], name) || page == productionPage || page == countryCodePage
		if len(examplesIn(page, text)) > 0 && !isRun && !strings.HasPrefix(page, "reference/epp-") {
			t.Errorf("no test runs the sh blocks of %s: list the page, or mark its blocks as bash", page)
		}
	}
}

// TestSettingsExamples checks that each TOML example has only keys of a node's configuration, or
// only keys of a TLD's policy. Other kinds of file are marked, as in "toml contexts".
func TestSettingsExamples(t *testing.T) {
	examples := 0
	for page, text := range readManual(t) {
		for _, block := range regexp.MustCompile("(?s)```toml\n(.*?)```").FindAllStringSubmatch(text, -1) {
			examples++
			ofNode := tomlfile.Decode(strings.NewReader(block[1]), "configuration", &node.Config{})
			ofTLD := tomlfile.Decode(strings.NewReader(block[1]), "policy", reflect.New(document.Type()).Interface())
			if ofNode != nil && ofTLD != nil {
				t.Errorf("%s shows\n%s\n%v\n%v", page, block[1], ofNode, ofTLD)
			}
		}
	}
	if examples < 5 {
		t.Errorf("only %d examples were found", examples)
	}
}
