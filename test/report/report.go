package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

const (
	// skipMark precedes the reason of a skip, also in the log of a test that skips only one of its checks.
	skipMark = "SKIPPED: "
	// toleratedSkip is the beginning of the only reasons for a skip that a strict run accepts, and
	// only in an incomplete checkout. Such a checkout lacks reference files that are not
	// distributed with the sources, or the history that a shallow clone leaves out.
	toleratedSkip = "this checkout lacks "
	// slowSeconds is the duration from which on a test gets a line of its own.
	slowSeconds = 20
	// lastLines is how many of the last lines of each failed test the summary repeats, since people
	// read a log from its end.
	lastLines = 12
	// namedTests is how many tests the summary names for each reason for a skip.
	namedTests = 3
	// slowestShown is how many of the slowest tests, and of the slowest packages, the summary names.
	slowestShown = 10
	// storyPrefix begins the name of a story. What follows it is unique among all packages.
	storyPrefix = "TestStory"
)

// event is a line of `go test -json`; see `go doc test2json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// result is what is known of a test with its subtests, or of a package.
type result struct {
	name   string
	lines  []event
	passed map[string]bool // subtests that passed or were skipped
	// explained has the tests and subtests that gave a reason for a skip.
	explained map[string]bool
	hasSkip   bool
	// subtestSeconds is the sum over the subtests. The time of a test leaves out those that run in parallel.
	subtestSeconds float64
}

// timing is how long a test or a package took.
type timing struct {
	name    string
	seconds float64
}

// failedOutput returns the lines of output, without those of the subtests that passed or were
// skipped.
func (r *result) failedOutput() (lines []string) {
	for _, e := range r.lines {
		if !r.passed[e.Test] {
			lines = append(lines, e.Output)
		}
	}
	return lines
}

type report struct {
	out                               io.Writer
	isStrict, isIncomplete, isVerbose bool
	// passedStories gets the name of each story that has passed without a skip, as soon as it has.
	passedStories io.Writer

	running  map[string]*result  // by name
	skips    map[string][]string // names of tests by reason
	failures []*result
	// hasTests has the packages in which a test ran, and hasFailure those in which one failed.
	hasTests, hasFailure map[string]bool
	passed, skipped      int
	tests, packages      []timing
}

func newReport(out io.Writer) *report {
	return &report{
		out: out, passedStories: io.Discard,
		running: map[string]*result{}, skips: map[string][]string{}, hasTests: map[string]bool{}, hasFailure: map[string]bool{},
	}
}

func (r *report) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(r.out, format, args...) // the exit status still tells the result
}

func (r *report) read(in io.Reader) error {
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil {
			r.add(e)
		} else {
			r.printf("%s", line)
		}
		if errors.Is(err, io.EOF) {
			r.failUnfinished("")
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) add(e event) {
	if e.Package == "" { // the compiler's messages
		r.printf("%s", e.Output)
		return
	}
	pkg := strings.TrimPrefix(e.Package, "cadastre/")
	top, subtest, isSubtest := strings.Cut(e.Test, "/")
	name := strings.TrimSpace(pkg + " " + top)
	res := r.running[name]
	if res == nil {
		res = &result{name: name, passed: map[string]bool{}, explained: map[string]bool{}}
		r.running[name] = res
	}
	if e.Action == "skip" && e.Test != "" && !res.explained[e.Test] {
		r.noteSkip("no reason was given", res)
	}
	switch {
	case e.Action == "output":
		r.addOutput(res, e)
	case e.Action != "pass" && e.Action != "fail" && e.Action != "skip":
	case isSubtest:
		res.passed[e.Test] = e.Action != "fail"
		if !strings.Contains(subtest, "/") {
			res.subtestSeconds += e.Elapsed
		}
	case e.Test != "":
		r.endTest(pkg, res, e)
	default:
		r.endPackage(pkg, res, e)
	}
}

func (r *report) addOutput(res *result, e event) {
	if _, reason, found := strings.Cut(e.Output, skipMark); found {
		r.noteSkip(strings.TrimSpace(reason), res)
		res.explained[e.Test] = true
	}
	if !strings.HasPrefix(e.Output, "=== ") {
		res.lines = append(res.lines, e)
	}
}

func (r *report) noteSkip(reason string, res *result) {
	res.hasSkip = true
	if !slices.Contains(r.skips[reason], res.name) {
		r.skips[reason] = append(r.skips[reason], res.name)
	}
}

func (r *report) endTest(pkg string, res *result, e event) {
	delete(r.running, res.name)
	r.hasTests[pkg] = true
	seconds := max(e.Elapsed, res.subtestSeconds)
	r.tests = append(r.tests, timing{res.name, seconds})
	switch e.Action {
	case "fail":
		r.hasFailure[pkg] = true
		r.fail(res)
		return
	case "skip":
		r.skipped++
	default:
		r.passed++
		r.keepIfStory(res, e.Test)
	}
	if r.isVerbose {
		for _, line := range res.lines {
			r.printf("%s", line.Output)
		}
	} else if seconds >= slowSeconds {
		r.printf("     %6.1f s  %s\n", seconds, res.name)
	}
}

// keepIfStory adds a test that has passed to passedStories, if it is a story and has left nothing out.
func (r *report) keepIfStory(res *result, test string) {
	if story, isStory := strings.CutPrefix(test, storyPrefix); isStory && !res.hasSkip {
		_, _ = fmt.Fprintln(r.passedStories, story) // or else the next run repeats it
	}
}

func (r *report) endPackage(pkg string, res *result, e event) {
	delete(r.running, res.name)
	r.failUnfinished(pkg + " ")
	if r.hasTests[pkg] {
		r.packages = append(r.packages, timing{pkg, e.Elapsed})
	}
	switch {
	case e.Action == "fail" && r.hasFailure[pkg]:
		r.printf("%s", strings.Join(res.failedOutput(), ""))
	case e.Action == "fail": // it did not build, or failed outside its tests
		r.fail(res)
	case r.hasTests[pkg]:
		r.printf("ok   %6.1f s  %s\n", e.Elapsed, pkg)
	}
}

// failUnfinished fails what began and never ended, as after a timeout or a crash.
func (r *report) failUnfinished(prefix string) {
	for _, name := range slices.Sorted(maps.Keys(r.running)) {
		if strings.HasPrefix(name, prefix) {
			res := r.running[name]
			delete(r.running, name)
			res.lines = append(res.lines, event{Output: "    it did not finish\n"})
			r.fail(res)
		}
	}
}

func (r *report) fail(res *result) {
	r.failures = append(r.failures, res)
	r.printf("FAIL %s\n%s", res.name, strings.Join(res.failedOutput(), ""))
}

// printSlowest lists the slowest of the timings.
func (r *report) printSlowest(heading string, all []timing) {
	if len(all) == 0 {
		return
	}
	slices.SortStableFunc(all, func(a, b timing) int { return cmp.Compare(b.seconds, a.seconds) })
	r.printf("\n%s:\n", heading)
	for _, one := range all[:min(len(all), slowestShown)] {
		r.printf("     %6.1f s  %s\n", one.seconds, one.name)
	}
}

// summarise prints what was slowest, the skips, the failures and the totals, and reports whether
// the run passed.
func (r *report) summarise() bool {
	r.printSlowest("Slowest packages", r.packages)
	r.printSlowest("Slowest tests", r.tests)
	refused := 0
	for _, reason := range slices.Sorted(maps.Keys(r.skips)) {
		heading := "Skipped"
		names := slices.Sorted(slices.Values(r.skips[reason]))
		if r.isStrict && !(r.isIncomplete && strings.HasPrefix(reason, toleratedSkip)) {
			heading = "FAIL, because this run allows no skip"
			refused++
		}
		if more := len(names) - namedTests; more > 0 {
			names = append(names[:namedTests], fmt.Sprintf("and %d more", more))
		}
		r.printf("\n%s: %s\n    %s\n", heading, reason, strings.Join(names, ", "))
	}
	slices.SortStableFunc(r.failures, func(a, b *result) int { return cmp.Compare(a.name, b.name) })
	for _, res := range r.failures {
		lines := res.failedOutput()
		r.printf("\nFAIL %s\n%s", res.name, strings.Join(lines[max(0, len(lines)-lastLines):], ""))
	}
	if r.passed+r.skipped+len(r.failures) == 0 {
		r.printf("\nFAIL: no test ran\n")
		return false
	}
	r.printf("\n%d passed, %d failed, %d skipped\n", r.passed, len(r.failures)+refused, r.skipped)
	return len(r.failures)+refused == 0
}
