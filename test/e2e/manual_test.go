package e2e

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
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
// and flags that do not exist.

var rewriteManual = flag.Bool("rewrite-manual", false, "replace the output that the manual shows where the program prints something else")

const (
	manualDir = "../../docs"
	// practicePage makes the cluster on which the commands of the other pages run.
	practicePage = "getting-started/practice-cluster.md"
	// The commands of productionPage and countryCodePage run on three machines instead.
	productionPage  = "getting-started/production.md"
	countryCodePage = "getting-started/country-code.md"
	// manualTimeout bounds all commands of one run together.
	manualTimeout = 5 * time.Minute
	// exampleEnd separates the output of one example from that of the next.
	exampleEnd = "--- end of the example ---"
)

// operatorPages, staffPages and migrationPages list pages in the order in which their commands run.
func operatorPages() []string {
	return pagesIn("operators", "configure", "nodes", "certificates", "dnssec", "secondaries", "maintenance",
		"upgrade", "check", "monitor", "automate", "escrow", "backup", "restore", "emergencies")
}

func staffPages() []string {
	return pagesIn("staff", "policy", "registrars", "prices", "launches", "direct-registration", "support", "abuse", "cases", "billing", "invoices", "bank",
		"verification", "data-requests", "erasure", "model-policies", "people", "approvals")
}

func migrationPages() []string { return pagesIn("migration", "data", "runbook") }

func pagesIn(dir string, names ...string) []string {
	pages := []string{practicePage}
	for _, name := range names {
		pages = append(pages, dir+"/"+name+".md")
	}
	return pages
}

// readManual returns the text of every page, by its path under docs.
func readManual(t *testing.T) map[string]string {
	t.Helper()
	pages, dir := map[string]string{}, os.DirFS(manualDir)
	err := fs.WalkDir(dir, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" {
			return err
		}
		text, err := fs.ReadFile(dir, path)
		pages[path] = string(text)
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
	for name, pages := range map[string][]string{"operators": operatorPages(), "staff": staffPages(), "migration": migrationPages()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runManual(t, manualRun{pages: pages})
		})
	}
}

// A manualRun is one shell script, made of the examples of some pages.
type manualRun struct {
	pages []string
	// before has further commands to run before a page.
	before map[string]string
	// skipOutput is for runs in which the commands print something else than the pages show.
	skipOutput bool
}

// A manualExample is a block of commands, and the block of output that follows it, if any.
type manualExample struct{ page, text, commands, shown string }

func examplesOf(page, text string) (examples []manualExample) {
	for _, m := range regexp.MustCompile("(?ms)^```sh\n(.*?)^```\n(?:\n```text output\n(.*?)^```\n)?").FindAllStringSubmatch(text, -1) {
		examples = append(examples, manualExample{page: page, text: m[0], commands: m[1], shown: m[2]})
	}
	return examples
}

// runManual runs the examples in order, in one shell, and returns all that they printed.
func runManual(t *testing.T, run manualRun) string {
	t.Helper()
	manual := readManual(t)
	var examples []manualExample
	var script strings.Builder
	for _, page := range run.pages {
		found := examplesOf(page, manual[page])
		if len(found) == 0 {
			t.Fatalf("%s has no commands to run", page)
		}
		script.WriteString(run.before[page] + "\n")
		for _, example := range found {
			script.WriteString(example.commands + "echo '" + exampleEnd + "'\n")
		}
		examples = append(examples, found...)
	}
	out, err := runOnOwnPorts(t, script.String())
	printed := strings.Split(out, exampleEnd+"\n")
	for i, example := range examples[:min(len(examples), len(printed)-1)] {
		t.Logf("%s:\n%s%s", example.page, example.commands, printed[i])
		if !run.skipOutput && !showsLinesOf(example.shown, printed[i]) {
			example.reportOutput(t, printed[i])
		}
	}
	if err != nil {
		failed := examples[min(len(examples), len(printed))-1]
		t.Fatalf("%s: %v\n%s%s", failed.page, err, failed.commands, printed[len(printed)-1])
	}
	return strings.Join(printed, "")
}

// reportOutput fails the test, or corrects the page if -rewrite-manual asks for that.
func (e manualExample) reportOutput(t *testing.T, printed string) {
	t.Helper()
	if !*rewriteManual {
		t.Errorf("%s: after\n%sthe page shows\n%sbut the program prints\n%s(-rewrite-manual corrects the page)", e.page, e.commands, e.shown, printed)
		return
	}
	corrected := "```sh\n" + e.commands + "```\n\n```text output\n" + printed + "```\n"
	text := strings.Replace(readManual(t)[e.page], e.text, corrected, 1)
	if err := os.WriteFile(filepath.Join(manualDir, e.page), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// runOnOwnPorts runs a script in an empty directory. The ports of the practice cluster, which begin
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
		for _, path := range logs {
			content, _ := os.ReadFile(path) // a log that cannot be read is shown as empty
			t.Logf("%s:\n%s", path, content)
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
		if len(words) == 0 || len(words) == 1 && words[0] == "…" {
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
	run := slices.Concat(operatorPages(), staffPages(), migrationPages(), []string{productionPage, countryCodePage})
	for page, text := range readManual(t) {
		if len(examplesOf(page, text)) > 0 && !slices.Contains(run, page) && !strings.HasPrefix(page, "registrars/epp-") {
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
