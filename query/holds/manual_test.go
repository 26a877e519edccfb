package holds_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"cadastre/query/holds"
)

func TestManualHasTheTable(t *testing.T) {
	const page = "../../docs/operators/restore.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want := "| Hold | Meanwhile | First | Resume with |\n|---|---|---|---|\n"
	for _, h := range holds.All() {
		want += fmt.Sprintf("| %s | %s | %s | `%s` |\n", h.Name, h.Effect, h.Advice, h.Command)
	}
	if !strings.Contains(string(text), want+"\n") {
		t.Errorf("%s must have this table:\n%s", page, want)
	}
}
