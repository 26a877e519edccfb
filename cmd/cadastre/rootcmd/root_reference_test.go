package rootcmd

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/reference"
)

var rewriteReference = flag.Bool("rewrite", false, "write the command reference anew")

// TestCommandReference checks that the reference lists every top-level command in its group.
func TestCommandReference(t *testing.T) {
	root := New(&cli.App{})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	contents := "\n| Area | Command | Purpose |\n|---|---|---|\n"
	for _, group := range commandGroups {
		title := group.title
		for name := range strings.FieldsSeq(group.commands) {
			cmd, _, err := root.Find([]string{name})
			if err != nil || cmd == root {
				t.Fatalf("commandGroups names %q, which is not a command", name)
			}
			contents += fmt.Sprintf("| %s | `%s` | %s |\n", title, name, reference.Markdown(cmd.Short))
			title = ""
		}
	}
	if err := reference.Section("../../../docs/reference/commands.md", "contents", contents+"\n", *rewriteReference); err != nil {
		t.Error(err)
	}
}
