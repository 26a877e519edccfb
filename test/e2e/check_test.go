package e2e

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func TestStoryCheckOfANodeAndItsBackup(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	if out := c.MustCLI("check"); !strings.HasPrefix(out, "Checked node n1 at index ") || !strings.HasSuffix(out, ": no problems.\n") {
		t.Errorf("got %q", out)
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "registry.backup")
	c.MustCLI("backup", "--out", file)
	result := devtest.Run(t, program(t), "check", "--backup", file, "--json")
	if document := clitest.ParseCheck(t, result.Stdout); result.Code != cli.ExitOK || !document.OK || !document.Complete || document.Checked != "backup "+file {
		t.Errorf("got %+v", result)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 2 { // the backup and the list of erasures
		t.Errorf("beside the backup: %v, %v", left, err)
	}
	if result := c.CLI("check", "--backup", file); result.Code != cli.ExitUsage {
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
		status := rootcmd.Run(t.Context(), []string{"check", "--backup", file, "--temp-dir", t.TempDir(), "--json"}, nil, &stdout, &stderr)
		document := clitest.ParseCheck(t, stdout.String())
		if !document.Complete || (status == cli.ExitOK) != (len(document.Problems) == 0) {
			t.Errorf("%s: status %d, %+v, %s", file, status, document, &stderr)
		}
		for _, p := range document.Problems {
			if !p.IsRepairable {
				t.Errorf("%s: %s", file, p)
			}
		}
	}
}
