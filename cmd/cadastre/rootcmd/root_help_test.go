package rootcmd

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// runQuietly runs a command line in this process and returns its exit status and all it printed.
func runQuietly(t *testing.T, args ...string) (int, string) {
	t.Helper()
	var out bytes.Buffer
	return Run(t.Context(), args, strings.NewReader(""), &out, &out), out.String()
}

// commandsUnder returns the command and all commands under it that help shows.
func commandsUnder(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, child := range cmd.Commands() {
		if child.IsAvailableCommand() {
			all = append(all, commandsUnder(child)...)
		}
	}
	return all
}

func TestEveryCommandHasAGroup(t *testing.T) {
	for _, cmd := range New(&cli.App{}).Commands() {
		if cmd.GroupID == "" && !cmd.Hidden {
			t.Errorf("add %q to commandGroups", cmd.Name())
		}
	}
}

func TestHelpShowsOnlyFlagsThatAreUsed(t *testing.T) {
	var shown []string
	for _, cmd := range commandsUnder(New(&cli.App{})) {
		path := strings.Fields(cmd.CommandPath())[1:]
		if _, help := runQuietly(t, append(path, "--help")...); strings.Contains(help, cli.UrgentHelp) {
			shown = append(shown, strings.Join(path, " "))
		}
	}
	if want := slices.Sorted(slices.Values(urgentCommands)); !slices.Equal(slices.Sorted(slices.Values(shown)), want) {
		t.Errorf("--urgent is in the help of %q, want %q", shown, want)
	}
	for _, path := range slices.Sorted(maps.Keys(unusedFlags())) {
		_, help := runQuietly(t, append(strings.Fields(path), "--help")...)
		for _, name := range strings.Fields(unusedFlags()[path]) {
			if !strings.Contains(help, "cadastre "+path) || strings.Contains(help, "--"+name+" string") {
				t.Errorf("the help of %q shows --%s:\n%s", path, name, help)
			}
		}
	}
	for _, args := range [][]string{{"tld", "tables", "--urgent", "--addr", "unused"}, {"tld", "--urgent", "--addr", "unused", "tables"}} {
		if status, out := runQuietly(t, args...); status != cli.ExitOK {
			t.Errorf("%q is refused: %s", args, out)
		}
	}
}

func TestVersion(t *testing.T) {
	_, command := runQuietly(t, "version")
	_, flag := runQuietly(t, "--version")
	if command != flag || !strings.HasPrefix(command, "cadastre version "+node.Version) || !strings.Contains(command, "\nfeature levels 4 to ") {
		t.Errorf("version prints %q, and --version %q", command, flag)
	}
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	if _, sections, _ := strings.Cut(string(changelog), "\n## "); !strings.HasPrefix(sections, node.Version) {
		t.Errorf("the first section of CHANGELOG.md is not %s", node.Version)
	}
}
