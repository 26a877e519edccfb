package clustercmd

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/export"
)

func TestAnExportForSpreadsheetsHasNoFormulas(t *testing.T) {
	const table = "id,name,amount\n=1+1,\"@a,b\",-1.50\n"
	for isForSheets, want := range map[bool]string{false: table, true: "id,name,amount\n'=1+1,\"'@a,b\",-1.50\n"} {
		dir := filepath.Join(t.TempDir(), "out")
		_, err := saveExport(&cli.App{Stdout: io.Discard, Stderr: io.Discard}, dir, isForSheets, func(out export.Output) error {
			return errors.Join(out("contacts.csv", []byte(table), 1), out("schema.sql", nil, 0), out(export.ManifestFile, []byte("{}"), 0))
		})
		got, _ := os.ReadFile(filepath.Join(dir, "contacts.csv"))
		if _, noScript := os.Stat(filepath.Join(dir, "schema.sql")); err != nil || string(got) != want || (noScript != nil) != isForSheets {
			t.Errorf("for spreadsheets: %t: %q, want %q; the script: %v; %v", isForSheets, got, want, noScript, err)
		}
	}
}

func TestAnExportForSpreadsheetsHasNoFormulasBetweenSemicolons(t *testing.T) {
	line := spreadsheetLine([]string{"-12", "a;=1+1;@b", `c;"+1`, "d\n-e", "f\t=1", "plain; text"})
	for _, cell := range strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(";\t\n", c) }) {
		if strings.IndexAny(strings.TrimLeft(cell, `"`), "=+-@") == 0 {
			t.Errorf("%q has the formula %q", line, cell)
		}
	}
	if !strings.HasSuffix(line, `,"plain; text"`+"\n") {
		t.Errorf("a spreadsheet that splits at both would divide the last cell of %q", line)
	}
}
