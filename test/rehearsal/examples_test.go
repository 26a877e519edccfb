package rehearsal_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cadastre/admin/rehearsal"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
)

// TestStoryExamplesInAScript rehearses all examples of the help that a script accepts. The registry may
// refuse them, but none may need a part that the stand-in node lacks, or leave a file.
func TestStoryExamplesInAScript(t *testing.T) {
	t.Chdir(t.TempDir())
	var script []string
	for commands := []*cobra.Command{rootcmd.New(&cli.App{})}; len(commands) > 0; commands = commands[1:] {
		commands = append(commands, commands[0].Commands()...)
		for example := range strings.SplitSeq(commands[0].Example, "\n") {
			// Absolute paths lead into the test's directory too.
			example = regexp.MustCompile(` /\S+`).ReplaceAllString(example, " .")
			_, err := rehearsal.ParseScript(t.Context(), "script", "+0d "+example, rootcmd.ScriptCommands(""))
			if err == nil && !strings.Contains(example, "webhook test") { // which waits for a delivery
				script = append(script, "+0d "+example)
			}
		}
	}
	if len(script) < 100 {
		t.Fatalf("only %d examples are accepted", len(script))
	}
	report := newWorld(t, setup{}).rehearse(rehearsal.Job{Days: 2}, strings.Join(script, "\n"), nil)
	for _, f := range report.Findings {
		if strings.Contains(strings.ToLower(f.Text), "internal") {
			t.Error(f.Text)
		}
	}
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("the commands have written %v", files)
	}
}
