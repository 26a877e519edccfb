package archtest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sampleMakefile has parts that note in bin/ran that they have run. The part "second" fails while bin/broken exists.
// The part "editing" passes a story on a changed file, and undoes the change.
const sampleMakefile = `waiting first last:
	@echo $@ >>bin/ran
second:
	@echo $@ >>bin/ran; test ! -e bin/broken
editing:
	@echo Story >>$(PASSED_STORIES); echo "# edited" >>Makefile; git checkout Makefile
`

// sampleRepository has the scripts of .ci and sampleMakefile.
type sampleRepository struct {
	t   *testing.T
	dir string
}

func newSampleRepository(t *testing.T) sampleRepository {
	r := sampleRepository{t, t.TempDir()}
	if err := os.CopyFS(filepath.Join(r.dir, ".ci"), os.DirFS(filepath.Join(repository, ".ci"))); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(r.dir, "Makefile"), []byte(sampleMakefile), 0o600); err != nil {
		t.Fatal(err)
	}
	r.mustRun("git init --quiet && mkdir bin && echo /bin/ >.gitignore")
	r.commit()
	return r
}

func (r sampleRepository) run(script string) (output string, hasPassed bool) {
	command := exec.CommandContext(r.t.Context(), "bash", "-c", script)
	command.Dir = r.dir
	out, err := command.CombinedOutput()
	return string(out), err == nil
}

func (r sampleRepository) mustRun(script string) string {
	r.t.Helper()
	output, hasPassed := r.run(script)
	if !hasPassed {
		r.t.Fatalf("%s: %s", script, output)
	}
	return output
}

func (r sampleRepository) commit() {
	r.mustRun("git add . && git -c user.name=Test -c user.email=test@host.invalid -c commit.gpgsign=false commit --quiet --allow-empty -m next")
}

// requireRun runs the release check, and compares its verdict and the parts that it has run.
func (r sampleRepository) requireRun(wantPass bool, wantParts ...string) (output string) {
	r.t.Helper()
	output, hasPassed := r.run(`: >bin/ran; WAITING=waiting QUEUED="first second" ALONE=last WORKERS=2 .ci/check-all`)
	ran := strings.Fields(r.mustRun("sort bin/ran"))
	if hasPassed != wantPass || !slices.Equal(ran, wantParts) {
		r.t.Fatalf("it has passed: %t, and has run %q; want %t and %q:\n%s", hasPassed, ran, wantPass, wantParts, output)
	}
	return output
}

func TestReleaseCheckRepeatsOnlyWhatHasNotPassed(t *testing.T) {
	r := newSampleRepository(t)
	r.mustRun("touch bin/broken")
	r.requireRun(false, "first", "last", "second", "waiting")
	r.requireRun(false, "second")
	r.mustRun("rm bin/broken")
	r.requireRun(true, "second")
	output := r.requireRun(true)
	if !regexp.MustCompile(`(?m)^ok +\d+ s, processor +\d+ s, idle +\d+%, +0 tests  last$`).MatchString(output) {
		t.Errorf("the summary lacks a part of an earlier run:\n%s", output)
	}

	r.commit()
	r.requireRun(true, "first", "last", "second", "waiting")
}

func TestReleaseCheckKeepsNoResultOfChangedFiles(t *testing.T) {
	r := newSampleRepository(t)
	for range 2 {
		output, hasPassed := r.run(`WAITING= QUEUED=editing ALONE= WORKERS=1 .ci/check-all`)
		if hasPassed || !strings.Contains(output, "FAIL editing has no result") {
			t.Errorf("a file has changed during a part, and the check says:\n%s", output)
		}
		if passed := r.mustRun("cat bin/check-all/*/editing.passed"); passed != "Story\n" {
			t.Errorf("the stories of an earlier run are kept: %q", passed)
		}
	}

	r.mustRun("touch uncommitted")
	if output := r.requireRun(false); !strings.Contains(output, "commit your changes first") {
		t.Errorf("the refusal is:\n%s", output)
	}
}
