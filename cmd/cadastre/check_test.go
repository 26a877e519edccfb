package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/query/check"
	"cadastre/test/devtest"
)

type checkDocument struct {
	Checked  string          `json:"checked"`
	Problems []check.Problem `json:"problems"`
	Complete bool            `json:"complete"`
	OK       bool            `json:"ok"`
}

func parseCheck(t *testing.T, text string) (document checkDocument) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &document); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return document
}

func TestCheckOfANodeAndItsBackup(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	if out := c.MustCLI("check"); !strings.HasPrefix(out, "Checked node n1 at index ") || !strings.HasSuffix(out, ": no problems.\n") {
		t.Errorf("got %q", out)
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "registry.backup")
	c.MustCLI("backup", "--out", file)
	result := devtest.Run(t, program(t), "check", "--backup", file, "--json")
	if document := parseCheck(t, result.Stdout); result.Code != exitOK || !document.OK || !document.Complete || document.Checked != "backup "+file {
		t.Errorf("got %+v", result)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("beside the backup: %v, %v", left, err)
	}
	if result := c.CLI("check", "--backup", file); result.Code != exitUsage {
		t.Errorf("with both a backup and a node: %+v", result)
	}
}

// What a released program has written has no problems but those that a raise of the level repairs.
func TestCheckOfReleasedBackups(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(upgradeDir, "*", keptBackup))
	if err != nil || len(files) == 0 {
		t.Fatalf("no backups are kept: %v", err)
	}
	for _, file := range files {
		var stdout, stderr bytes.Buffer
		status := run(t.Context(), []string{"check", "--backup", file, "--temp-dir", t.TempDir(), "--json"}, nil, &stdout, &stderr)
		document := parseCheck(t, stdout.String())
		if !document.Complete || (status == exitOK) != (len(document.Problems) == 0) {
			t.Errorf("%s: status %d, %+v, %s", file, status, document, &stderr)
		}
		for _, p := range document.Problems {
			if !p.IsRepairable {
				t.Errorf("%s: %s", file, p)
			}
		}
	}
}

func TestCheckOutput(t *testing.T) {
	problem := check.Problem{Kind: check.OrphanedHost, Object: "host ns.gone.example", Message: "its parent is gone", Fix: "Raise the level", IsRepairable: true}
	output := func(asJSON bool, ending error) (string, error) {
		var stdout bytes.Buffer
		printer := (&app{stdout: &stdout, stderr: &stdout, json: asJSON}).newCheckPrinter()
		printer.begin("node n1", 7, 5)
		printer.problem(problem)
		printer.problem(problem)
		err := printer.end(ending)
		return stdout.String(), err
	}
	text, err := output(false, nil)
	want := strings.Repeat("host ns.gone.example: its parent is gone (orphaned-host)\n  Raise the level.\n", 2) +
		"Checked node n1 at index 7. Problems: 2, of which raising the feature level repairs 2.\n"
	if status, _ := errors.AsType[*exitStatusError](err); text != want || status == nil || status.status != exitError {
		t.Errorf("got %q, %v", text, err)
	}
	broken := errors.New("the answer broke off")
	text, err = output(true, broken)
	if document := parseCheck(t, text); document.OK || document.Complete || len(document.Problems) != 2 || document.Problems[1] != problem || !errors.Is(err, broken) {
		t.Errorf("got %s, %v", text, err)
	}
}
