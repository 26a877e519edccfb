package cli

import (
	"strings"
	"testing"
)

func TestListsAsCSVLeaveEmptyCellsEmpty(t *testing.T) {
	var out strings.Builder
	a := &App{Stdout: &out, CSV: true}
	err := a.PrintList(nil, [][]string{{"NAME", "REASON", "SUM"}, {"a", "-", "-1.00"}}, "")
	if want := "name,reason,sum\na,,-1.00\n"; err != nil || out.String() != want {
		t.Errorf("got %q and %v, want %q", out.String(), err, want)
	}
}
