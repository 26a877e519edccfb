package archtest_test

import (
	"go/ast"
	"go/build"
	"go/types"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// notChecks are the targets of `make help-all` that neither .ci/run nor `make check-all` has to
// reach, beside the benchmarks.
var notChecks = []string{
	// They run other targets, or some of their tests.
	"check", "check-all", "test-full", "test-stories", "test-console", "demo",
	// They write files.
	"generate", "reference", "console-files", "freeze-level", "upgrade-data", "keep-released", "fill",
	// It needs the Internet.
	"vuln",
	"help", "help-all", "list-stories", "run",
}

// runMake returns what make prints, whatever the make that runs this test was told.
func runMake(t *testing.T, args ...string) string {
	t.Helper()
	command := exec.Command("make", args...)
	command.Dir = repository
	command.Env = slices.DeleteFunc(command.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "MAKE") || strings.HasPrefix(variable, "CADASTRE_TEST_DAYS_AHEAD=")
	})
	out, err := command.Output()
	if err != nil {
		t.Fatalf("make %q: %v", args, err)
	}
	return strings.ReplaceAll(string(out), "\\\n", " ")
}

// makefile has the rules and variables of the Makefile, with the files that it includes.
type makefile struct {
	prerequisites, recipes map[string]string
	parts                  []string
}

func readMakefile(t *testing.T) makefile {
	database := runMake(t, "--print-data-base", "--no-builtin-rules", "--dry-run", "help-all")
	m := makefile{prerequisites: map[string]string{}, recipes: map[string]string{}}
	for _, rule := range regexp.MustCompile(`(?m)^([a-z][\w./-]*):([^=\n]*)\n((?:[#\t].*\n)*)`).FindAllStringSubmatch(database, -1) {
		m.prerequisites[rule[1]], m.recipes[rule[1]] = rule[2], rule[3]
	}
	m.parts = strings.Fields(regexp.MustCompile(`(?m)^PARTS := (.*)`).FindStringSubmatch(database)[1])
	return m
}

func (m makefile) runsGoTest(target string) bool {
	return regexp.MustCompile(`call go-test|(\bgo|\)) test `).MatchString(m.recipes[target])
}

// calledIn returns the targets that a script or recipe passes to make.
func (m makefile) calledIn(script string) (targets []string) {
	script = regexp.MustCompile(`(?m)^\s*#.*`).ReplaceAllString(script, "")
	for _, call := range regexp.MustCompile(`(?:\bmake|\$\(MAKE\))((?: [a-z0-9-]+)+)`).FindAllStringSubmatch(script, -1) {
		targets = append(targets, slices.DeleteFunc(strings.Fields(call[1]), func(word string) bool { return word[0] == '-' })...)
	}
	return targets
}

// checked returns the targets that .ci/run and `make check-all` reach.
func (m makefile) checked(t *testing.T) []string {
	targets := slices.Concat(m.calledIn(readPage(t, ".ci/run")), m.parts, []string{"prepare-check-all"})
	for i := 0; i < len(targets); i++ {
		for _, next := range slices.Concat(strings.Fields(m.prerequisites[targets[i]]), m.calledIn(m.recipes[targets[i]])) {
			if !slices.Contains(targets, next) && next != "|" {
				targets = append(targets, next)
			}
		}
	}
	return targets
}

func TestEveryTargetIsRun(t *testing.T) {
	m := readMakefile(t)
	checked, help := m.checked(t), runMake(t, "help-all")
	for target, recipe := range m.recipes {
		isDescribed := strings.Contains("\n"+help, "\n  "+target+" ")
		runsTests := m.runsGoTest(target) || slices.Contains(strings.Split(target, "-"), "test") || strings.Contains(recipe, "$(BENCH)")
		if (isDescribed || runsTests) && !strings.HasPrefix(target, "bench") && !slices.Contains(checked, target) && !slices.Contains(notChecks, target) {
			t.Errorf("neither .ci/run nor `make check-all` runs `make %s`: add it to the parts in test/checks.mk", target)
		}
	}
	for _, target := range slices.Concat(notChecks, m.parts) {
		if _, found := m.recipes[target]; !found {
			t.Errorf("there is no target %s", target)
		}
	}
	local := m.calledIn(m.recipes["check"])
	for _, target := range m.calledIn(readPage(t, ".ci/run")) {
		if !slices.Contains(local, target) && target != "test-program" && !strings.Contains(m.recipes[target], "pip install") {
			t.Errorf("`make check` leaves out %s, which .ci/run runs", target)
		}
	}
}

// selection is the tests that one `go test` command runs.
type selection struct {
	packages  []string
	run, skip *regexp.Regexp
	isShort   bool
}

func (s selection) has(pkg, test string) bool {
	return ((slices.Contains(s.packages, "...") && isInModule(pkg)) || slices.Contains(s.packages, pkg)) && s.run.MatchString(test) && !s.skip.MatchString(test)
}

// isInModule reports whether the go command finds a package by the pattern ./...
func isInModule(pkg string) bool {
	for dir := pkg; dir != "."; dir = filepath.Dir(dir) {
		if exists(dir, "go.mod") || strings.HasPrefix(filepath.Base(dir), "_") {
			return false
		}
	}
	return true
}

// selectionsOf returns what the targets run. It leaves out those that call make: a dry run would execute these lines.
func (m makefile) selectionsOf(t *testing.T, targets []string, variables ...string) (all []selection) {
	targets = slices.DeleteFunc(slices.Clone(targets), func(target string) bool {
		return !m.runsGoTest(target) || strings.Contains(m.recipes[target], "$(MAKE)")
	})
	for _, command := range regexp.MustCompile(`go test [^\n;]*`).FindAllString(runMake(t, slices.Concat([]string{"--dry-run"}, targets, variables)...), -1) {
		command, _, _ = strings.Cut(command, " | ")
		pattern := func(flag string) *regexp.Regexp {
			if found := regexp.MustCompile(flag + ` '([^']*)'`).FindStringSubmatch(command); found != nil {
				return regexp.MustCompile(found[1])
			}
			return regexp.MustCompile("^$") // a command counts only for the tests that it asks for
		}
		s := selection{run: pattern("-run"), skip: pattern("-skip"), isShort: strings.Contains(command, " -short ")}
		for _, pkg := range regexp.MustCompile(` \./(\S+)`).FindAllStringSubmatch(command, -1) {
			s.packages = append(s.packages, pkg[1])
		}
		all = append(all, s)
	}
	return all
}

// packagesWithSizes returns the packages whose tests do less under -short.
func packagesWithSizes(t *testing.T) map[string]bool {
	found := map[string]bool{}
	for _, s := range sources(t) {
		if slices.Contains(s.imports, module+"/test/size") || slices.Contains(s.imports, "pgregory.net/rapid") {
			found[s.pkg] = true
		}
		for node := range ast.Preorder(s.file) {
			if selector, isSelector := node.(*ast.SelectorExpr); isSelector && types.ExprString(selector) == "testing.Short" {
				found[s.pkg] = true
			}
		}
	}
	return found
}

// TestEveryTestIsRun finds each test in a command of .ci/run or of `make check-all`. Those fail if a
// test that they select skips itself. A run with -short does not count in a package that has sizes.
// Tests that measure or write data need a target of any kind.
func TestEveryTestIsRun(t *testing.T) {
	m := readMakefile(t)
	checked := m.selectionsOf(t, m.checked(t), "WITH_STORIES=1")
	others := m.selectionsOf(t, slices.DeleteFunc(slices.Sorted(maps.Keys(m.recipes)), func(target string) bool {
		return !strings.HasPrefix(target, "bench-") && target != "upgrade-data"
	}), "RELEASE=next")
	fuzzed := strings.Fields(strings.ReplaceAll(regexp.MustCompile(`for pkg in ([^;]*)`).FindStringSubmatch(runMake(t, "--dry-run", "fuzz-short"))[1], "./", ""))
	linux := build.Default
	linux.GOOS, linux.GOARCH, linux.CgoEnabled = "linux", runtime.GOARCH, true
	count, hasSizes := 0, packagesWithSizes(t)
	for _, s := range sources(t) {
		if !s.test {
			continue
		}
		if isBuilt, err := linux.MatchFile(filepath.Join(repository, s.pkg), filepath.Base(s.path)); err != nil || !isBuilt {
			t.Errorf("%s is not built on Linux without tags, so nothing runs its tests: %v", s.path, err)
		}
		for _, declaration := range s.file.Decls {
			function, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || function.Recv != nil || !regexp.MustCompile(`^(Test|Fuzz)`).MatchString(function.Name.Name) || function.Name.Name == "TestMain" {
				continue
			}
			count++
			name, selections := function.Name.Name, checked
			if strings.HasPrefix(name, "TestBench") || strings.HasPrefix(name, "TestMake") {
				selections = others
			}
			if !slices.ContainsFunc(selections, func(one selection) bool { return one.has(s.pkg, name) && !(one.isShort && hasSizes[s.pkg]) }) {
				t.Errorf("%s: no target runs %s at its full size; see OWN_TARGET_TESTS in test/checks.mk", s.path, name)
			}
			if strings.HasPrefix(name, "Fuzz") && !slices.Contains(fuzzed, s.pkg) {
				t.Errorf("%s: `make fuzz-short` leaves out %s", s.path, name)
			}
		}
	}
	if count < 1000 {
		t.Errorf("only %d tests were found", count)
	}
}

// listStories returns the names of all stories without their prefix. A name that two packages have is there twice.
func listStories(t *testing.T) (names []string) {
	for line := range strings.Lines(runMake(t, "--no-print-directory", "list-stories")) {
		_, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		names = append(names, name)
	}
	if len(names) < 100 {
		t.Fatalf("only these stories were found: %q", names)
	}
	return names
}

// TestStoriesHaveUniqueNames lets lists name a story without its package. Otherwise the release check
// would skip a story because its namesake has passed.
func TestStoriesHaveUniqueNames(t *testing.T) {
	isTaken := map[string]bool{}
	for _, name := range listStories(t) {
		if isTaken[name] {
			t.Errorf("two packages have a TestStory%s", name)
		}
		isTaken[name] = true
	}
}

// TestQuickStoriesCoverPromisesAndInterfaces reads the list of the stories that .ci/run runs. Each group in it
// begins with a line such as "# Promise 3: ..." or "# Interface: EPP".
func TestQuickStoriesCoverPromisesAndInterfaces(t *testing.T) {
	list := readPage(t, "test/quick-stories.txt")
	stories := listStories(t)
	for _, name := range strings.Fields(regexp.MustCompile(`#.*`).ReplaceAllString(list, "")) {
		if !slices.Contains(stories, name) {
			t.Errorf("test/quick-stories.txt names %s, which is no story", name)
		}
	}
	var headings []string
	for _, promise := range regexp.MustCompile(`(?m)^## (\d+)\. `).FindAllStringSubmatch(readPage(t, "docs/promises.md"), -1) {
		headings = append(headings, "Promise "+promise[1]+":")
	}
	if len(headings) != 10 {
		t.Errorf("docs/promises.md has these promises: %q", headings)
	}
	for _, name := range []string{"EPP", "DNS", "WHOIS", "RDAP", "command line", "HTTP API", "console", "site", "mail", "webhooks", "deposits", "metrics"} {
		headings = append(headings, "Interface: "+name)
	}
	for _, heading := range headings {
		if !regexp.MustCompile(`(?m)^# ` + heading + `.*\n\w`).MatchString(list) {
			t.Errorf("test/quick-stories.txt has no story under %q", heading)
		}
	}
}
