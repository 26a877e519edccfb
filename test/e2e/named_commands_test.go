package e2e

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
)

// TestNamedCommands: every command that the manual, an alert or a help text names is there, with
// its flags.
func TestNamedCommands(t *testing.T) {
	root := rootcmd.New(&cli.App{})
	root.InitDefaultCompletionCmd()
	texts := readManual(t)
	for _, path := range []string{"../../README.md", "../../CHANGELOG.md", "../../deploy/prometheus/cadastre.rules.yml"} {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[path] = string(data)
	}
	addHelp(texts, root)
	named := 0
	for place, text := range texts {
		// Commands in bash blocks are not run by any test, so they are checked like quoted ones.
		for _, block := range regexp.MustCompile("(?s)```bash\n(.*?)```").FindAllStringSubmatch(text, -1) {
			for _, line := range regexp.MustCompile(`(?m)^ *(cadastre [^#|"\n]*)`).FindAllStringSubmatch(block[1], -1) {
				text += "\n`" + line[1] + "`"
			}
		}
		for _, found := range regexp.MustCompile("[`\"]cadastre ([a-z][^`\"]*)[`\"]").FindAllStringSubmatch(text, -1) {
			named++
			words := strings.Fields(found[1])
			command, rest, err := root.Find(words)
			if err != nil || command == root || (command.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-")) {
				t.Errorf("%s names the command %q, which is not there", place, found[1])
				continue
			}
			for _, flag := range regexp.MustCompile(`--([a-z0-9-]+)`).FindAllStringSubmatch(found[1], -1) {
				if command.Flags().Lookup(flag[1]) == nil && command.InheritedFlags().Lookup(flag[1]) == nil {
					t.Errorf("%s names %q, and the command has no --%s", place, found[1], flag[1])
				}
			}
		}
	}
	if named < 50 {
		t.Errorf("only %d commands were found", named)
	}
}

// addHelp takes quotes for flags' texts, because cobra takes what stands in backquotes there for
// the name of the value.
func addHelp(texts map[string]string, command *cobra.Command) {
	texts["the help of "+command.CommandPath()] = command.Short + "\n" + command.Long + "\n" + command.Flags().FlagUsages()
	for _, sub := range command.Commands() {
		addHelp(texts, sub)
	}
}
