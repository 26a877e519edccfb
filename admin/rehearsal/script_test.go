package rehearsal

import (
	"context"
	"slices"
	"testing"
)

// anyCommand accepts every command without running it.
type anyCommand struct{ Commands }

func (anyCommand) Check(context.Context, []string) (string, error) { return "", nil }

func TestQuotesInScripts(t *testing.T) {
	const command = `note add "Ann's #1" --reason='a  b' ''`
	changes, err := ParseScript(t.Context(), "script", " # it's a comment\r\n+1d\tcadastre "+command+" # it's another\r\n", anyCommand{})
	want := []string{"note", "add", "Ann's #1", "--reason=a  b", ""}
	if err != nil || len(changes) != 1 || !slices.Equal(changes[0].Args, want) || changes[0].Text != command {
		t.Errorf("got %+v, %v", changes, err)
	}
}

func FuzzParseScript(f *testing.F) {
	f.Add("+30d key roll example --algorithm 15\n2027-03-01 registrar set acme --deposit 1.00 --reason 'a b'\n+1d parent stop example")
	f.Fuzz(func(t *testing.T, script string) {
		changes, err := ParseScript(t.Context(), "script", script, anyCommand{})
		if (err == nil) == (len(changes) == 0) {
			t.Errorf("%d changes and the error %v", len(changes), err)
		}
	})
}
