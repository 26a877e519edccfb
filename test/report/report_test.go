package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// sampleTests are the bodies of test files, by package.
var sampleTests = map[string]string{
	"good": `
		func TestQuiet(t *testing.T) { t.Log("chatter") }
		func TestA(t *testing.T) { t.Skip("SKIPPED: dig is not installed") }
		func TestB(t *testing.T) { t.Run("part", func(t *testing.T) { t.Log("SKIPPED: dig is not installed") }) }
		func TestFiles(t *testing.T) { t.Skip("SKIPPED: this checkout lacks the schemas") }
		func TestSilent(t *testing.T) { t.Run("part", func(t *testing.T) { t.SkipNow() }) }`,
	"bad": `
		func TestWrong(t *testing.T) {
			t.Run("fine", func(t *testing.T) { t.Log("chatter") })
			t.Run("wrong", func(t *testing.T) { t.Error("got 1, want 2") })
		}`,
	"crash":  `func TestCrash(t *testing.T) { go panic("boom"); select {} }`,
	"broken": `func TestBroken(t *testing.T) { undefinedName() }`,
	"empty":  `var _ testing.T`,
}

// TestReport reads what the real go command prints of the sample tests.
func TestReport(t *testing.T) {
	dir := t.TempDir()
	files := map[string]string{"go.mod": "module cadastre\n", "none/none.go": "package none\n"}
	for pkg, body := range sampleTests {
		files[pkg+"/sample_test.go"] = "package " + pkg + "\nimport \"testing\"\n" + body
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct {
		name, args, flags string
		passes            bool
		want              []string
	}{
		{"skips are grouped", "./good ./none ./empty", "", true, []string{
			"Skipped: dig is not installed\n    good TestA, good TestB\n", "Skipped: no reason was given\n    good TestSilent\n", "\n3 passed, 0 failed, 2 skipped\n"}},
		{"a missing program fails a strict run", "-run TestA ./good", "strict incomplete", false, []string{"allows no skip: dig is not installed"}},
		{"so does a check that is left out", "-run TestB ./good", "strict incomplete", false, []string{"allows no skip: dig is not installed"}},
		{"and a skip without a reason", "-run TestSilent ./good", "strict incomplete", false, []string{"allows no skip: no reason was given"}},
		{"missing reference files do not", "-run TestFiles|TestQuiet ./good", "strict incomplete", true, []string{"Skipped: this checkout lacks the schemas"}},
		{"unless the checkout should have them", "-run TestFiles|TestQuiet ./good", "strict", false, []string{"allows no skip: this checkout lacks"}},
		{"a failure", "./bad", "", false, []string{"FAIL bad TestWrong\n", "got 1, want 2", "\n0 passed, 1 failed, 0 skipped\n"}},
		{"a crash", "./crash", "", false, []string{"FAIL crash TestCrash\n", "boom"}},
		{"a package that does not build", "./broken ./good", "", false, []string{"undefinedName", "FAIL broken\n"}},
		{"a pattern that matches nothing", "-run Mistyped ./good", "", false, []string{"no test ran"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			command := exec.Command("go", append([]string{"test", "-json", "-vet=off"}, strings.Fields(test.args)...)...)
			command.Dir = dir
			events, _ := command.Output() // some are meant to fail
			var out strings.Builder
			r := newReport(&out)
			r.isStrict, r.isIncomplete = strings.Contains(test.flags, "strict"), strings.Contains(test.flags, "incomplete")
			if err := r.read(bytes.NewReader(events)); err != nil {
				t.Fatal(err)
			}
			if passes := r.summarise(); passes != test.passes {
				t.Errorf("the run passes: %t, want %t\n%s", passes, test.passes, &out)
			}
			for _, part := range test.want {
				if !strings.Contains(out.String(), part) {
					t.Errorf("the report lacks %q:\n%s", part, &out)
				}
			}
			for _, noise := range []string{"chatter", "none", "empty", "=== RUN"} {
				if strings.Contains(out.String(), noise) {
					t.Errorf("the report has %q:\n%s", noise, &out)
				}
			}
		})
	}
}

func TestSummaryNamesTheSlowest(t *testing.T) {
	const events = `{"Action":"pass","Package":"cadastre/a","Test":"TestQuick","Elapsed":1}
{"Action":"pass","Package":"cadastre/a","Test":"TestParallel/one/inner","Elapsed":2}
{"Action":"pass","Package":"cadastre/a","Test":"TestParallel/one","Elapsed":2}
{"Action":"pass","Package":"cadastre/a","Test":"TestParallel/two","Elapsed":3}
{"Action":"pass","Package":"cadastre/a","Test":"TestParallel","Elapsed":0}
{"Action":"pass","Package":"cadastre/a","Elapsed":4}
{"Action":"pass","Package":"cadastre/b","Test":"TestSlow","Elapsed":7}
{"Action":"pass","Package":"cadastre/b","Elapsed":7.5}
{"Action":"skip","Package":"cadastre/without","Elapsed":9}
`
	const want = `
Slowest packages:
        7.5 s  b
        4.0 s  a

Slowest tests:
        7.0 s  b TestSlow
        5.0 s  a TestParallel
        1.0 s  a TestQuick

3 passed, 0 failed, 0 skipped
`
	var out strings.Builder
	r := newReport(&out)
	if err := r.read(strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	if !r.summarise() || !strings.HasSuffix(out.String(), want) {
		t.Errorf("the report is:\n%s\nwant it to end with:\n%s", &out, want)
	}
}

// TestOnlyWholeStoriesAreKept shows which stories a second run of the release check may leave out.
func TestOnlyWholeStoriesAreKept(t *testing.T) {
	const events = `{"Action":"pass","Package":"cadastre/a","Test":"TestStoryWhole/part"}
{"Action":"pass","Package":"cadastre/a","Test":"TestStoryWhole"}
{"Action":"pass","Package":"cadastre/a","Test":"TestNoStory"}
{"Action":"fail","Package":"cadastre/a","Test":"TestStoryFailed"}
{"Action":"skip","Package":"cadastre/a","Test":"TestStorySkipped"}
{"Action":"skip","Package":"cadastre/a","Test":"TestStoryWithSkippedPart/part"}
{"Action":"pass","Package":"cadastre/a","Test":"TestStoryWithSkippedPart"}
{"Action":"output","Package":"cadastre/a","Test":"TestStoryWithoutACheck","Output":"SKIPPED: dig is not installed"}
{"Action":"pass","Package":"cadastre/a","Test":"TestStoryWithoutACheck"}
{"Action":"pass","Package":"cadastre/a","Test":"TestStoryInterrupted/part"}
`
	var out, kept strings.Builder
	r := newReport(&out)
	r.passedStories = &kept
	if err := r.read(strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	if kept.String() != "Whole\n" {
		t.Errorf("kept as passed: %q", &kept)
	}
}
