package cli

import (
	"errors"
	"strings"
	"testing"
)

func TestPrintList(t *testing.T) {
	rows := [][]string{{"NAME", "DUE NOW"}, {"=1+1", "-5.00"}, {`Ann, "A"`, "@x"}}
	for name, tt := range map[string]struct {
		app  App
		rows [][]string
		want string
	}{
		"text":      {rows: rows, want: "words\n"},
		"CSV":       {app: App{CSV: true}, rows: rows, want: "name,due_now\n'=1+1,-5.00\n\"Ann, \"\"A\"\"\",'@x\n"},
		"empty CSV": {app: App{CSV: true}, rows: rows[:1], want: "name,due_now\n"},
		"also JSON": {app: App{CSV: true, JSON: true}, rows: rows, want: "7\n"},
	} {
		var out strings.Builder
		tt.app.Stdout = &out
		if err := tt.app.PrintList(7, tt.rows, "words"); err != nil || out.String() != tt.want {
			t.Errorf("%s: got %q and %v, want %q", name, out.String(), err, tt.want)
		}
	}
}

func TestTextIsNotPrintedInPlaceOfCSV(t *testing.T) {
	var out strings.Builder
	a := &App{CSV: true, Stdout: &out}
	if err := a.PrintResult(7, "words"); !errors.As(err, new(*UsageError)) || out.Len() > 0 {
		t.Errorf("got %q and %v", out.String(), err)
	}
}
