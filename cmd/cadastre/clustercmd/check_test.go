package clustercmd

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/check"
	"cadastre/test/clitest"
)

func TestCheckOutput(t *testing.T) {
	problem := check.Problem{Kind: check.OrphanedHost, Object: "host ns.gone.example", Message: "its parent is gone", Fix: "Raise the level", IsRepairable: true}
	output := func(asJSON bool, ending error) (string, error) {
		var stdout bytes.Buffer
		printer := newCheckPrinter((&cli.App{Stdout: &stdout, Stderr: &stdout, JSON: asJSON}))
		printer.begin("node n1", 7, 5)
		printer.problem(problem)
		printer.problem(problem)
		err := printer.end(ending)
		return stdout.String(), err
	}
	text, err := output(false, nil)
	want := strings.Repeat("host ns.gone.example: its parent is gone (orphaned-host)\n  Raise the level.\n", 2) +
		"Checked node n1 at index 7. Problems: 2, of which raising the feature level repairs 2.\n"
	if status, _ := errors.AsType[*cli.ExitStatusError](err); text != want || status == nil || status.Status != cli.ExitError {
		t.Errorf("got %q, %v", text, err)
	}
	broken := errors.New("the answer broke off")
	text, err = output(true, broken)
	if document := clitest.ParseCheck(t, text); document.OK || document.Complete || len(document.Problems) != 2 || document.Problems[1] != problem || !errors.Is(err, broken) {
		t.Errorf("got %s, %v", text, err)
	}
}
